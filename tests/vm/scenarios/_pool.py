# SPDX-License-Identifier: GPL-2.0
"""Pools.  Each machine's disk is one volume group, and the scenario runs tend in place of systemd."""

import re
import subprocess

from rblab.lab import Together

import _shards
from _shards import GROUP, logical_volumes

POOL = 'tank'
OWN = {f'{POOL}-root', f'{POOL}-thin'}
THIN_TOOLS = '/usr/sbin/pdata_tools'
SMALL = ('--size', '8M', '--log-size', '4M')
# What the kernel says when a copy has moved or a machine was removed, and after a verify.
SAYS = (*_shards.REMOVED_SAYS, r'^raftblk.*: verify has ended: 0 blocks differed')


def start_tend(node):
    node.detach(f'exec raftblk tend {POOL} >>/tmp/tend.log 2>&1')


def kill_tend(node):
    node.run(f'pkill -9 -f "^raftblk tend {POOL}"')


def tend_log(node):
    return node.run('cat /tmp/tend.log', check=False).out


def install_thin_tools(node):
    """The lab's image lacks them, because it has to fit into small machines."""
    if not node.run('test -e /usr/sbin/thin_check', check=False).rc:
        return
    needs = subprocess.run(['ldd', THIN_TOOLS], check=True, capture_output=True, text=True).stdout
    for library in re.findall(r'=> (/\S+)', needs):
        if node.run(['test', '-e', library], check=False).rc:
            node.push(library, library)
    node.run('mkdir -p /usr/sbin')
    node.push(THIN_TOOLS, THIN_TOOLS, 0o755)
    node.run('for name in check repair dump; do ln -s pdata_tools /usr/sbin/thin_$name; done')


def load(node):
    node.load()
    install_thin_tools(node)
    node.run('modprobe dm_thin_pool')


def join(node, member):
    token = member.raftblk('token', POOL).out.strip()
    node.raftblk('join', member.name, '--vg', GROUP, '--addr', node.address, '--token', token,
                 timeout=300)
    start_tend(node)


def form(lab, members=None):
    """Form a pool on all machines, or on those with these numbers."""
    nodes = [lab.node(number) for number in members] if members else list(lab)
    first, *others = nodes
    lab.allow(*SAYS)
    _shards.make_groups(nodes)
    Together([lambda node=node: load(node) for node in nodes]).join()
    first.raftblk('create', POOL, '--pool', '--vg', GROUP, '--addr', first.address, timeout=300)
    start_tend(first)
    for node in others:
        join(node, first)
    return first


def add_client(node, member):
    node.load()
    token = member.raftblk('client', 'add', POOL, node.name).out.split()[-1]
    node.raftblk('attach', member.name, '--token', token, timeout=120)
    start_tend(node)


def up(node):
    """Bring the pool up on a machine that was just started."""
    load(node)
    node.raftblk('up', POOL, timeout=900)
    start_tend(node)


def create(node, name, *options):
    return node.raftblk('create', f'{POOL}/{name}', *(options or SMALL), timeout=300)


def attach(node, name):
    """Return the device."""
    node.raftblk('attach', f'{POOL}/{name}', timeout=120)
    return node.status(name)['device']


def copies(node):
    """The names of the volumes of which LVM has a copy on this machine"""
    return sorted(name.split('-')[1] for name in logical_volumes(node) if name not in OWN)


def voters(node, name):
    """The machines whose copies vote, as a machine with a copy or the device knows them"""
    return sorted(member['machine'] for member in node.status(name)['members']
                  if member['part'] == 'voter')
