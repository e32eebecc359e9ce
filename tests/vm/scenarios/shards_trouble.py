# SPDX-License-Identifier: GPL-2.0
"""Shards when things go wrong: interrupts, a full group, a lost copy, and a new address."""

import re

from rblab.oracle import Oracle

import _shards
from _common import DEVICE, VOLUME, expect, refused
from _shards import GROUP, ROOT, await_copies, balance, copy_path, logical_volumes, shares

LAB = {'nodes': 4, 'disk': '64M', 'extra_disks': {'b': '64M'}, 'mem': 256}
TIMEOUT = 1500
LONG = True

SHARDS = 4
LVM = 'DM_DISABLE_UDEV=1 lvm'
CREATE = f'create {VOLUME} --vg {GROUP} --shards {SHARDS} --size 16M --log-size 4M --addr 10.0.0.1'
UNPLUG = 'basename $(readlink -f /sys/block/vdb/device) >/sys/bus/virtio/drivers/virtio_blk/unbind'
DISK_SAYS = (r'on /dev/mapper/\S+ failed: error \d+', r'this member has stopped: error \d+',
             r'^(Buffer )?I/O error.* dev (vdb|dm-)', r'attempt to access beyond end of device$',
             r'^vdb: rw=', r'go on without its disk, through the other members$')


def interrupt(node, command, when, signal):
    """Send the signal as soon as the shell's test is true.  Return what the command has said."""
    started = node.spawn(['raftblk', *command.split()])
    node.run(f'until {when}; do sleep 0.02; done', timeout=120)
    started.kill(signal)
    return started.wait(120 * node.lab.patience(), False)


def disks_of_copies(node):
    """{shard: disk}"""
    said = node.run(f'{LVM} lvs --noheadings -o lv_name,devices').out
    return {int(name.split('-')[-1]): disk.split('(')[0]
            for name, disk in map(str.split, said.splitlines()) if 'shard' in name}


def undo_fails(node):
    """The volume cannot be made, and LVM removes nothing.  Type the advice."""
    node.run('mkdir /hook && cat >/hook/lvm && chmod +x /hook/lvm',
             input='#!/bin/sh\n[ $1 != lvremove ] && exec /sbin/lvm "$@"\n')
    said = node.run(f'PATH=/hook:$PATH raftblk {CREATE}', check=False, timeout=300)
    advice = re.search("'(lvremove @.*)'", said.err)[1]
    node.run(f'yes | {LVM} {advice}', timeout=120)
    expect('after the advice', set(logical_volumes(node)), {f'{VOLUME}-shard-3'})


def creating(n1):
    said = n1.run(f'PATH=/none $(command -v raftblk) {CREATE}', check=False)
    expect('without LVM', 'install the package lvm2' in said.err)
    n1.run(f'{LVM} lvcreate --size 1M --name {VOLUME}-shard-3 {GROUP}')
    refused(n1, CREATE, 'already exists')
    expect('after a failure halfway', set(logical_volumes(n1)), {f'{VOLUME}-shard-3'})
    undo_fails(n1)
    n1.run(f'{LVM} lvremove --yes {copy_path(3)}')
    said = interrupt(n1, CREATE, f'test -e {copy_path(1)}', 2)
    expect('after Ctrl-C', (said.rc, logical_volumes(n1), n1.status()), (1, {}, []))
    n1.raftblk(*CREATE.split(), timeout=300)
    expect('disks', sorted(disks_of_copies(n1).values()), ['/dev/vda'] * 2 + ['/dev/vdb'] * 2)
    refused(n1, CREATE, 'is already up')
    expect('too few machines', 'but only 1 machine is up' in balance(n1))


def joining(lab):
    n1, n2, n3, n4 = lab
    join = f'join n1 --token {n1.raftblk("token", VOLUME).out.strip()} --addr'
    refused(n2, f'{join} {n2.address} --vg other', "no volume group 'other'")
    refused(n2, f'{join} {n2.address} --vg {GROUP} --replace 1', 'does not go with --vg', 2)
    n2.run('modprobe brd rd_nr=1 rd_size=32768')
    refused(n2, f'{join} {n2.address} /dev/ram0', 'give --vg VG instead')
    expect('logical volumes', logical_volumes(n2), {})
    _shards.join(n2, n1)

    lab.say('n3 has no room at first')
    _shards.join(n3, n1, '--no-wait')
    n3.run(f'{LVM} lvcreate --extents 100%FREE --name full {GROUP}')
    refused(n3, f'balance {VOLUME}', 'are needed for the next shard')
    n3.run(f'{LVM} lvremove --yes {GROUP}/full')
    lab.say('n3 is interrupted: with a blank logical volume, and then with a learner')
    interrupt(n3, f'balance {VOLUME}', f'test -e {copy_path(1)}', 9)
    interrupt(n3, f'balance {VOLUME}', 'dmesg | grep -q "shard 2): node . starts"', 9)
    balance(n3)
    await_copies(lab, n1)

    lab.say('n4 loses power while it takes its share')
    _shards.join(n4, n1, '--no-wait')
    n4.detach(['raftblk', 'balance', VOLUME])
    n4.run('until dmesg | grep -q "shard .): node . starts"; do sleep 0.02; done', timeout=120)
    n4.kill()
    n4.start()
    _shards.up(n4)
    for node in n4, n1, n2, n3:
        balance(node)
    await_copies(lab, n1)
    expect('shares', shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})
    expect('logical volumes', [len(logical_volumes(node)) for node in lab], [4] * 4)


def moving(lab):
    n1, _, n3, _ = lab
    n3.raftblk('down', VOLUME)
    refused(n1, f'member set {VOLUME} 3 --addr 10.0.0.2', 'another member has that address')
    n1.raftblk('member', 'set', VOLUME, '3', '--addr', f'{n3.address}:7451', timeout=120)
    n3.raftblk('up', ROOT, '--addr', f'{n3.address}:7451', timeout=120)
    await_copies(lab, n1)


def losing_a_disk(lab):
    n1, n2, n3, n4 = lab
    # The root must not be on the disk that goes.
    n2.run(f'{LVM} lvs --noheadings -o devices {ROOT} | grep vda')
    lost = [shard for shard, disk in disks_of_copies(n2).items() if disk == '/dev/vdb']
    n2.run(UNPLUG)
    lab.wait(lambda: all(n1.status(VOLUME)['groups'][shard - 1]['good_copies'] == 2
                         for shard in lost), 120, 'the copies to fail', every=0.5)
    for node in n1, n3, n4:
        balance(node)
    await_copies(lab, n1)
    n2.raftblk('down', VOLUME)
    n2.run(f'{LVM} vgreduce --removemissing --force {GROUP}')
    n2.raftblk('up', VOLUME, timeout=120)
    balance(n2)
    await_copies(lab, n1)
    expect('shares', shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})


def run(lab):
    n1 = lab.node(1)
    lab.allow(*_shards.REMOVED_SAYS, *DISK_SAYS)
    _shards.make_groups(lab, ['/dev/vda', '/dev/vdb'])
    creating(n1)
    oracle = Oracle(DEVICE, blocks=SHARDS * 256, qd=1)
    writer = oracle.write(n1, pause=20000)
    joining(lab)
    lab.say('n3 gets another address')
    moving(lab)
    lab.say('n2 loses one of its disks')
    losing_a_disk(lab)
    expect('errors', writer.stop().errors, 0)
    oracle.verify(lab.node(2), timeout=300)
