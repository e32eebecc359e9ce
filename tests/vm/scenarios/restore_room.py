# SPDX-License-Identifier: GPL-2.0
"""The manual's restore, one that nearly fills the thin pool, and one that overfills it."""

import _pool
import _room
from _common import expect, refused
from _page import follow, type_on
from _pool import POOL, attach, create
from restore import fails, has_only

LAB = {'nodes': 1, 'disk': '128M', 'mem': 384, 'slow': 2}
TIMEOUT = 600
LONG = True

DIR = f'/backup/{POOL}/db'
LONGEST = 'x' * 31
ONE = '--copies 1 --log-size 4M'
SLOW_QEMU_IMG = '#!/bin/sh\ntouch /tmp/converts\nexec sleep 9999\n'


def write(node, megabytes):
    node.run(f'yes $(seq {megabytes} 999) | dd of={attach(node, "db")} bs=1M count={megabytes} '
             'iflag=fullblock oflag=direct', timeout=120)


def equals_db(node, name):
    sums = node.run(f'md5sum {attach(node, "db")} {attach(node, name)}', timeout=120).out.split()
    expect(f'the data of {name}', sums[2], sums[0])


def await_percent(node, lowest, highest):
    node.lab.wait(lambda: lowest <= _pool.catalog(node)['machines'][0]['used_percent'] <= highest,
                  60, f'a thin pool that is {lowest} to {highest} % full', every=2)


def manual(lab, node):
    for name in 'db', 'wal':
        create(node, name, '--size', '34M', *ONE.split())
        node.run(f'mkdir -p /backup/{POOL}/{name}')
    write(node, 1)
    follow(lab, 'backup.md', 'Back up a snapshot', 'List and check', 'Restore',
           adapt=lambda command: f'{command} {ONE}' if 'restore' in command else command)
    equals_db(node, 'db2')
    node.run(f'raftblk snapshot delete {POOL}/db@monday {POOL}/wal@monday && '
             f'raftblk delete {POOL}/wal', timeout=300)
    restored = node.run(f'md5sum <{attach(node, "db2")}', timeout=120).out
    write(node, 2)
    follow(lab, 'backup.md', 'Take the old name',
           adapt=lambda command: command.replace('--from', '--copies 1 --from'))
    has_only(node, 'db')
    expect('the data of db', node.run(f'md5sum <{attach(node, "db")}', timeout=120).out, restored)


def last_step(_, node):
    """This is what a power cut leaves after the snapshot."""
    create(node, 'restoring-db2', '--size', '8M', *ONE.split())
    node.raftblk('snapshot', 'create', f'{POOL}/restoring-db2@complete', timeout=300)
    said = refused(node, f'restore {DIR} {POOL}/db2 {ONE}', 'in its last step', 1)
    type_on(node, said.err.partition('To finish the restore:\n')[2])
    has_only(node, 'db', 'db2')
    node.raftblk('delete', f'{POOL}/db2', timeout=300)


def nearly_full(_, node):
    """From 80 % on, a thin pool takes no ordinary snapshot."""
    type_on(node, f'raftblk backup {POOL}/db {DIR}')
    write(node, 34)
    type_on(node, f'raftblk backup {POOL}/db {DIR} --full --keep 1')
    expect("the files, with the old volume's", node.run(f'cd {DIR}; ls *.qcow2').out.split(),
           ['0001.qcow2', '0003.qcow2'])
    refused(node, f'restore {DIR} {POOL}/db2 {ONE}', 'Name the file that you want', 1)
    node.run(f'rm {DIR}/0001.*')
    type_on(node, f'raftblk restore {DIR} {POOL}/{LONGEST} {ONE}')
    equals_db(node, LONGEST)
    type_on(node, f'raftblk status {POOL}', check=False)
    await_percent(node, 80, 99)
    node.raftblk('delete', f'{POOL}/{LONGEST}', timeout=300)
    await_percent(node, 0, 60)


def room_is_taken(_, node):
    """qemu-img stands still, and others write."""
    node.run('mkdir -p /tmp/bin && cat >/tmp/bin/qemu-img && chmod +x /tmp/bin/qemu-img',
             input=SLOW_QEMU_IMG)
    command = node.spawn(f'PATH=/tmp/bin:$PATH raftblk restore {DIR} {POOL}/db2 {ONE}')
    node.run('until [ -e /tmp/converts ]; do sleep 1; done', timeout=300)
    _room.add_thin(node, 'filler')
    node.run(f'dd if=/dev/zero of=/dev/{_pool.GROUP}/filler bs=1M count=24 oflag=direct')
    fails(command, 'needs up to')
    has_only(node, 'db')


def overfull(lab, node):
    """The writes wait for room, and a signal still ends the restore."""
    lab.allow(*_room.SAYS, r'^raftblk.*restoring-db2')
    _room.wait_less(node)
    await_percent(node, 65, 79)
    words = f'restore {DIR} {POOL}/db2 {ONE}'
    refused(node, words, 'needs up to', 1)
    command = node.spawn(f'echo $$ >/tmp/pid; exec raftblk {words} --force')
    lab.wait(lambda: 'this copy has stopped' in node.run('dmesg').out, 120, 'a full thin pool',
             every=2)
    node.run('kill $(cat /tmp/pid)')
    fails(command, 'nothing is left')
    has_only(node, 'db')
    await_percent(node, 65, 79)


def run(lab):
    node = _pool.form(lab)
    node.push_program('/usr/bin/qemu-img')
    for part in manual, last_step, nearly_full, room_is_taken, overfull:
        lab.say(part.__name__.replace('_', ' '))
        part(lab, node)
