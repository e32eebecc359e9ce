# SPDX-License-Identifier: GPL-2.0
"""Pools.  Each disk is one volume group.  On a machine without systemd, the scenario runs tend."""

from rblab import thin

import _shards
import _thin_faults
from _common import each
from _page import commands, type_on
from _shards import GROUP, logical_volumes

POOL = 'tank'
OWN = {f'{POOL}-root', f'{POOL}-thin'}
PAGE = 'pool.md'
THIN_PAGE = 'recovery-thin.md'
MACHINE_IDS = 2000000       # a device that is a client has this node id, plus its machine's
SMALL = ('--size', '8M', '--log-size', '4M')
# What the kernel says when a copy has moved or a machine was removed, and after a verify.
SAYS = (*_shards.REMOVED_SAYS, r'^raftblk.*: verify has ended: 0 blocks differed',
        r"^raftblk.*: the device goes on without this machine's copy$")


def start_tend(node):
    node.detach(f'echo $$ >/tmp/tend.pid; exec raftblk tend {POOL} >>/tmp/tend.log 2>&1')


def kill_tend(node):
    node.run('kill -9 $(cat /tmp/tend.pid)')


def tend_log(node):
    return node.run('cat /tmp/tend.log', check=False).out


def load(node):
    node.load()
    thin.install(node)


def _found(node, *options):
    node.raftblk('create', POOL, '--pool', '--vg', GROUP, '--addr', node.address, *options,
                 timeout=300)


def _join(node, member, *options):
    token = member.raftblk('token', POOL).out.strip()
    node.raftblk('join', member.name, '--vg', GROUP, '--addr', node.address, '--token', token,
                 *options, timeout=300)


def join(node, member, *options):
    _join(node, member, *options)
    start_tend(node)


def prepare(lab, nodes, size=None, disks=()):
    lab.allow(*SAYS)
    _shards.make_groups(nodes, disks, size)
    each(nodes, load)


def form(lab, members=None, size=None, disks=(), options=()):
    """Form a pool on all machines, or on those with these numbers.  size: of the volume groups"""
    nodes = [lab.node(number) for number in members] if members else list(lab)
    first, *others = nodes
    prepare(lab, nodes, size, disks)
    _found(first, *options)
    start_tend(first)
    for node in others:
        join(node, first)
    return first


def add_witness(node, member):
    """It gets no tools for thin pools."""
    _shards.make_groups([node])
    join(node, member, '--role', 'witness')


def _prepare_with_systemd(node):
    node.load()
    node.run(f'vgcreate {GROUP} {node.device}', timeout=120)


def join_with_systemd(node, member, *options):
    _prepare_with_systemd(node)
    _join(node, member, *options)


def form_with_systemd(lab, first, *others):
    """Form a pool on machines whose systemd runs tend."""
    lab.allow(*SAYS)
    _prepare_with_systemd(first)
    _found(first)
    for node in others:
        join_with_systemd(node, first)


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


def down(node):
    kill_tend(node)
    node.raftblk('down', POOL, timeout=300)


def await_said(lab, node, text):
    """Wait until the status of the pool has this text, and is not OK."""
    def said():
        result = node.raftblk('status', POOL, check=False, timeout=120)
        return result.rc and text in ' '.join(result.out.split())
    lab.wait(said, 180, f'status to say "{text}"', every=3)


def await_ok(lab, node):
    try:
        lab.wait(lambda: node.status(POOL)['state'] == 'ok', 120, 'the pool to be OK', every=3)
    finally:
        type_on(node, f'raftblk status {POOL}', check=False)


def create(node, name, *options):
    return node.raftblk('create', f'{POOL}/{name}', *(options or SMALL), timeout=300)


def attach(node, name):
    """Return the device."""
    node.raftblk('attach', f'{POOL}/{name}', timeout=120)
    return node.status(name)['device']


def copies(node):
    """The names of the volumes of which LVM has a copy on this machine"""
    return sorted(name.split('-')[1] for name in logical_volumes(node)
                  if name.startswith(f'{POOL}-') and name not in OWN
                  and '+snap' not in name and '-thin_meta' not in name)


def voters(node, name, parts=('voter',)):
    """The machines whose copies vote, as a machine with a copy or the device knows them"""
    return sorted(member['machine'] for member in node.status(f'{POOL}/{name}')['members']
                  if member['part'] in parts)


def sectors_read(node, name):
    """From this machine's copy"""
    return int(node.run(f'cat /sys/dev/block/$(dmsetup info -c --noheadings -o major,minor '
                        f'/dev/mapper/{GROUP}-{POOL}--{name}--*)/stat').out.split()[2])


def catalog(node):
    """The pool's machines and volumes, or None while this machine cannot read them"""
    return node.status(POOL).get('catalog')


def places(node):
    """{name: the machines that have a copy, or are to have one}"""
    return {volume['name']: {place['machine'] for place in volume['places']}
            for volume in catalog(node)['volumes']}


def await_whole(lab, node, count, without=(), timeout=600, every=5):
    """Wait until that many volumes have all their copies, and none on these machines."""
    def whole():
        volumes = (catalog(node) or {}).get('volumes', [])
        return len(volumes) == count and all(
            volume['good_copies'] == volume['copies']
            and not any(place['wanted'] and place['machine'] in without
                        for place in volume['places'])
            for volume in volumes)
    lab.wait(whole, timeout, f'{count} volumes with all their copies', every=every)


def create_many(lab, node, count):
    """Return their names."""
    names = [f'v{number}' for number in range(count)]
    node.run(f'set -e; for name in {" ".join(names)}; do '
             f'raftblk create {POOL}/$name {" ".join(SMALL)} --no-wait; done', timeout=20 * count)
    await_whole(lab, node, count, timeout=30 * count)
    return names


def hold_lock(node, name):
    """Return the command.  It ends when /tmp/held is removed."""
    command = node.spawn(f'raftblk lock {POOL}/{name} job --grace 30s -- sh -c '
                         '"touch /tmp/held; while [ -e /tmp/held ]; do sleep 2; done"')
    node.lab.wait(lambda: not node.run('test -e /tmp/held', check=False).rc, 60, 'the lock',
                  every=1)
    return command


def release_lock(node, command):
    node.run('rm /tmp/held')
    command.wait(60, check=True)


def udev_link(node, name):
    """Make the link to an attached volume, as udev would, and return it."""
    path = f'/dev/raftblk/{name}'
    node.run(f'mkdir -p /mnt /dev/raftblk && ln -sf {node.status(name)["device"]} {path}')
    return path


def link(node, name):
    attach(node, name)
    return udev_link(node, name)


def stand_in(node, command):
    """Do what systemd and udev would after a command of a page."""
    if '--vg' in command or command.startswith('raftblk up'):
        start_tend(node)
    elif command.startswith('raftblk attach'):
        udev_link(node, command.partition('/')[2])


def type_repair(node, lines, **how):
    """Type a repair.  If thin_repair crashes, follow the manual, and return False."""
    remedy = [command for _, command in commands('If the repair fails', THIN_PAGE)]
    return _thin_faults.type_repair(node, lines, remedy, **how)


def repair_thin_pool(node, up_fails=False):
    """Type the manual's repair.  The volume group needs room for two more metadata volumes.

    up_fails: the thin pool has the only copy of a volume, which is suspect now
    Return False if thin_repair has crashed.
    """
    repaired = type_repair(node, (
        f'! {command}' if up_fails and command == f'raftblk up {POOL}' else command
        for _, command in commands('A thin pool that has failed', THIN_PAGE)))
    if not node.system:
        start_tend(node)
    return repaired
