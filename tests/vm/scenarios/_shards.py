# SPDX-License-Identifier: GPL-2.0
"""Volumes with shards.  Each machine's disks are one volume group."""

import json
import re
from collections import Counter

from _common import VOLUME, each, expect
from _page import type_on

GROUP = 'vg'
ROOT = f'/dev/{GROUP}/{VOLUME}-root'
# What the kernel says when a copy has moved, or a machine was removed.
REMOVED_SAYS = (r'^raftblk.*: this copy is no longer needed; ',
                r'^raftblk\d+ \(\w+\): refused node \d+: it was removed from the volume; ',
                r'^raftblk.*: this member was removed from the volume; ')


def make_groups(nodes, disks=(), size=None):
    """Load the module, and make the volume group: of the first disk, or of those given.

    size: use only so much of the first of them
    """
    def make(node):
        node.load()
        if size:
            node.run(['lvm', 'pvcreate', '--yes', '--setphysicalvolumesize', size,
                      disks[0] if disks else node.device], timeout=120)
        node.run(['lvm', 'vgcreate', '--physicalextentsize', '1M', GROUP,
                  *(disks or [node.device])], timeout=120)
    each(nodes, make)


def create(node, *options, shards=3, size='24M', copies=3, log='4M'):
    """The root takes 11 MiB of the group, and each shard 3 MiB more than its data and its log."""
    return node.raftblk('create', VOLUME, '--vg', GROUP, '--shards', str(shards), '--copies',
                        str(copies), '--size', size, '--log-size', log, '--addr', node.address,
                        *options, timeout=600)


def join(node, member, *options):
    """Join the volume of that member, and take a share."""
    token = member.raftblk('token', VOLUME).out.strip()
    return node.raftblk('join', member.name, '--vg', GROUP, '--addr', node.address,
                        '--token', token, *options, timeout=900)


def form(lab, *options, members=None, **sizes):
    """Form a volume on all machines (or those with these numbers); create() has the sizes."""
    first, *others = [lab.node(number) for number in members] if members else lab
    make_groups([first, *others])
    create(first, *options, **sizes)
    for node in others:
        join(node, first)
    return first


def balance(node, *options):
    return node.raftblk('balance', VOLUME, *options, timeout=900).out


def copy_path(shard):
    return f'/dev/{GROUP}/{VOLUME}-shard-{shard}'


def own_copy(node):
    """The state of this machine's copy of shard 1, or None."""
    return node.status(VOLUME)['groups'][0].get('copy')


def logical_volumes(node):
    """{name: bytes}"""
    said = node.run('lvm lvs --reportformat json --units b --nosuffix -o lv_name,lv_size '
                    '--config \'devices{filter=["r|raftblk|"]}\'', timeout=120).out
    return {lv['lv_name']: int(lv['lv_size']) for lv in json.loads(said)['report'][0]['lv']}


def give_up_copy(node, warning):
    """Type the commands with which `balance` says to give up the copy of shard 1."""
    copy = f'{VOLUME}-shard-1'
    expect('the copy is kept', copy in logical_volumes(node))
    for command in re.findall("'(.*?)'", re.search('To give it up.*', warning)[0]):
        type_on(node, re.sub('^lv', 'lvm lv', command), input='y\n')
    expect('the copy is kept after the advice', copy in logical_volumes(node), False)


def await_removal(lab, node):
    lab.wait(lambda: own_copy(node)['removed'], 60, 'the copy to hear of its removal', every=1)


def give_up_newer_copy(lab, node):
    """Shard 1 was rescued without this machine's copy.  `balance` keeps that copy, and says why."""
    lab.say(node.raftblk('status', VOLUME, check=False).out)
    said = type_on(node, f'raftblk balance {VOLUME}', check=False)
    expect('balance frees the newer copy', 'freeing' in said.out, False)
    expect('balance warns', 'it may have newer data' in said.err)
    expect('balance calls the copy broken', 'does not work' in said.err, False)
    give_up_copy(node, said.err)


def up(node):
    """Bring the volume up on a machine that was just started."""
    node.load()
    node.raftblk('up', VOLUME, timeout=300)


def places(node):
    """{shard: the node ids of the machines with a copy}"""
    return {group['shard']: {holder['machine'] for holder in group['holders']}
            for group in node.status(VOLUME)['groups']}


def shares(node):
    """{node id: how many copies that machine has}"""
    return Counter(machine for machines in places(node).values() for machine in machines)


def await_copies(lab, node, copies=3):
    """Wait until this machine knows that each shard has that many good copies, and no other."""
    lab.wait(lambda: all(group['good_copies'] == len(group['holders']) == copies
                         for group in node.status(VOLUME)['groups']),
             120, f'{copies} good copies of each shard', every=0.5)


def await_away(lab, node, dead):
    lab.wait(lambda: any(member['host'] == dead.name and 'away' in member
                         for member in node.status(VOLUME)['members']),
             60, f'{node.name} to miss {dead.name}', every=0.5)


def wakes(nodes, worker):
    """How often the workers with this name have slept."""
    script = f'grep -l "^Name:.{worker}$" /proc/[0-9]*/status 2>/dev/null | xargs grep ^voluntary'
    return sum(int(node.run(script).out.split()[-1]) for node in nodes)


def await_quiet(lab, nodes):
    """A root is never quiet, so it serves as the clock."""
    def ratio():
        workers = ('raftblk0', 'raftblk0s1')
        before = [wakes(nodes, worker) for worker in workers]
        lab.sleep(10)
        root, shard = (wakes(nodes, worker) - was for worker, was in zip(workers, before))
        return shard / root
    lab.wait(lambda: ratio() <= 1 / 8, 120, 'a shard to go quiet')
