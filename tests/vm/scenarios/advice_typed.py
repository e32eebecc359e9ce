# SPDX-License-Identifier: GPL-2.0
"""Each kind of volume gets each fault.  The advice of status is typed, and must mend it.

KINDS in the environment chooses some kinds.
"""

import os
import re

import _shards
from _clients import add, attach
from _common import DEVICE, VOLUME, await_ok, expect, join_words, leader, settled
from rblab.lab import Together

LAB = {'nodes': 4, 'disk': '64M', 'mem': 256, 'slow': 2}
TIMEOUT = 1800
LONG = True

DRIVER = '/sys/bus/virtio/drivers/virtio_blk'
WRITE = f'dd if=/dev/zero of={DEVICE} bs=4k count=1 oflag=direct status=none'
MACHINES = r' on (n\d(?:(?:, | and | or )n\d)*)'


# ---- reading and typing ----

def advice(lab, node, words, never=('start ', 'rescue')):
    """Wait until the advice has these words, and none of the others."""
    said = set()

    def has_them():
        state = node.status(VOLUME)
        if state['next'] not in said:
            said.add(state['next'])
            lab.say(f'{node.name}: {state["state"]}: {state["why"]}. Next: {state["next"]}')
        return words in state['next'] and state['next']
    text = lab.wait(has_them, 60, f'{node.name} to advise {words!r}', every=1)
    expect(f'wrong words in {text!r}', [word for word in never if word in text], [])
    return text


def obey_command(node, command):
    """A command that prints one for a new machine has it typed on n4."""
    lab = node.lab
    lab.say(f'{node.name}# raftblk {command}')
    printed = node.raftblk(*command.split(), timeout=300).out
    if printed.startswith('raftblk join'):
        n4 = lab.node(4)
        blanks = {'DEVICE': n4.device, 'GROUP': _shards.GROUP, 'ADDRESS': n4.address}
        n4.raftblk(*(blanks.get(word, word) for word in join_words(printed)), timeout=600)


def obey_all(lab, node, text):
    """Type each command: on the machines that its clause names, or else where it was printed."""
    for clause in text.split('; '):
        named = re.search(MACHINES, clause)
        numbers = re.findall(r'\d', named[1]) if named else [node.number]
        for command in re.findall(r"'raftblk ([^']*)'", clause):
            Together([lambda n=n, c=command: obey_command(lab.node(int(n)), c)
                      for n in numbers]).join()


def first_way(text):
    return text.split('; if ')[0]


def well(nodes):
    for node in nodes:
        await_ok(node, 90)
    nodes[-1].run(WRITE, timeout=120)


# ---- faults; n4 is a client ----

def one_is_down(lab):
    n1, n2, n3, n4 = lab
    n2.raftblk('down', VOLUME, '--force')
    said = [advice(lab, node, f"up {VOLUME}' on n2") for node in (n1, n3, n4)]
    obey_all(lab, n4, first_way(said[-1]))


def two_are_down(lab):
    n1, n2, n3, n4 = lab
    for node in n2, n3:
        node.raftblk('down', VOLUME, '--force')
    said = [advice(lab, node, "' on n2 and n3", never=['start ']) for node in (n4, n1)]
    obey_all(lab, n1, first_way(said[-1]))


def disk_fails(lab):
    n1, n2, _, _ = lab
    slot = n2.run('basename $(readlink -f /sys/block/vda/device)').out.strip()
    n2.run(f'echo {slot} >{DRIVER}/unbind')
    n1.run(WRITE, timeout=120)
    advice(lab, n1, 'on n2 says more')
    said = advice(lab, n2, f"'raftblk down {VOLUME}'")
    n2.run(f'echo {slot} >{DRIVER}/bind; until [ -b /dev/vdb ]; do sleep 0.1; done')
    obey_all(lab, n2, first_way(said))


def is_fenced(lab):
    n1, n2, _, _ = lab
    n1.raftblk('fence', VOLUME, n2.name, timeout=120)
    obey_all(lab, n2, advice(lab, n2, 'unfence'))


def link_is_cut(lab):
    leads = leader(lab)
    others = lab.node(leads.number % 3 + 1), lab.node(4)
    for node in others:
        lab.cut(leads.number, node.number)
    for node in others:
        advice(lab, node, f'routes from here to {leads.name}')
    lab.heal()


def one_is_gone(lab):
    """n4 takes its place."""
    n1, n2, n3, n4 = lab
    n1.raftblk('client', 'remove', VOLUME, n4.name, timeout=120)
    obey_all(lab, n4, advice(lab, n4, 'detach'))
    n2.kill()
    said = advice(lab, n1, 'gone for good', never=['rescue'])
    obey_all(lab, n1, said.split('gone for good')[1])
    well([n1, n3, n4])


FAULTS = one_is_down, two_are_down, disk_fails, is_fenced, link_is_cut


# ---- kinds ----

def plain(lab, *options, third=()):
    n1, _, n3, _ = lab
    lab.form(create=['--log-size', '8M', '--size', '8M', *options], members=[1, 2])
    lab.wait(lambda: settled(n1), 60, 'n2 to vote')
    words = join_words(n1.raftblk('member', 'add', VOLUME, *third).out)
    n3.raftblk(*({'DEVICE': n3.device, 'ADDRESS': n3.address}.get(word, word)
                 for word in words), timeout=300)
    return n1


def with_shards(lab):
    _shards.make_groups([lab.node(4)])
    return _shards.form(lab, members=[1, 2, 3], shards=1, size='4M')


KINDS = {
    'plain': plain,
    'witness': lambda lab: plain(lab, third=['--role', 'witness']),
    'shared': lambda lab: plain(lab, '--shared'),
    'shards': with_shards,
}


def begin_anew(lab):
    for node in lab:
        node.kill()
        node.start()
        node.run(f'blkdiscard --force --zeroout {node.device}')


def run(lab):
    # The faults leave lines in the kernel log, which other scenarios check.
    lab.allow(r'^raftblk', r'I/O error', r'beyond end of device$', r'^(vd\w|dm-\d+): rw=')
    for turn, kind in enumerate(os.environ.get('KINDS', ' '.join(KINDS)).split()):
        if turn:
            begin_anew(lab)
        attach(lab.node(4), *add(KINDS[kind](lab), 'n4'))
        well(lab.nodes)
        for fault in FAULTS:
            lab.say(f'{kind}: {fault.__name__}')
            fault(lab)
            well(lab.nodes)
        lab.say(f'{kind}: one_is_gone')
        one_is_gone(lab)
