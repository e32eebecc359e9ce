# SPDX-License-Identifier: GPL-2.0
"""snapshots.md, word for word; what is refused; an LVM that hangs; a machine that is away."""

from rblab.oracle import Oracle

import _pool
from _common import expect, refused
from _page import follow
from _pool import POOL, attach, copies, create, link
from _pool_rescue import cut_power, start
from _snapshots import (PAGE, clone, clone_holds, frozen, holds, listed, snapshot, thin_snapshots,
                        write)

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320, 'slow': 4}
TIMEOUT = 900
LONG = True
DEBUG = True

# It stands in for LVM, and takes longer for a snapshot than any pause.
SLOW = """#!/bin/sh
case "$*" in *--snapshot*) sleep 4;; esac
exec /lvm "$@"
"""


def put_file(node, name):
    node.run(f'mount /dev/raftblk/db /mnt && touch /mnt/{name} && umount /mnt', timeout=120)


def files(node):
    return node.run('mount /dev/raftblk/db /mnt && ls /mnt && umount /mnt', timeout=120).out.split()


def follow_page(lab):
    n1, n2, _ = lab

    def after(node, command):
        if command.startswith('raftblk attach'):
            link(node, 'old')

    link(n1, 'db')
    n1.run('modprobe ext4; mke2fs -q -t ext4 -O ^has_journal /dev/raftblk/db', timeout=120)
    put_file(n1, 'early')
    follow(lab, PAGE, 'Take one')
    expect('snapshots', listed(n1),
           {name: [1, 2, 3] for name in ('db@monday', 'db@tuesday', 'wal@tuesday')})
    put_file(n1, 'late')
    follow(lab, PAGE, 'Look at it, or work with a clone', after=after)
    attach(n2, 'db')
    follow(lab, PAGE, 'Go back to it')
    link(n2, 'db')
    expect('files after the rollback', files(n2), ['early', 'lost+found'])
    expect('n2 reads its own disk', n2.status('db')['diskless'], False)
    follow(lab, PAGE, 'Delete one')
    before, = (name for name in listed(n1) if 'before-rollback' in name)
    snapshot(n2, 'rollback', before)
    link(n1, 'db')
    expect('files after the way back', files(n1), ['early', 'late', 'lost+found'])


def check_refusals(lab):
    n1, n2, _ = lab
    refused(n1, f'snapshot create {POOL}/db@monday', "has a snapshot 'monday' already")
    refused(n1, f'snapshot create {POOL}/wal@x {POOL}/none@x', "has no volume 'none'")
    refused(n1, f'snapshot delete {POOL}/db@monday {POOL}/db@none', 'there is no snapshot')
    refused(n1, f'create {POOL}/wal --from {POOL}/db@monday', "has a volume 'wal' already")
    refused(n1, f'delete {POOL}/db --yes', 'has snapshots')
    holder = n2.spawn(f'exec 3<>{attach(n2, "db")}; echo open; sleep 600')
    next(holder.lines(60))
    refused(n2, f'snapshot rollback {POOL}/db@monday', 'in use on this machine')
    refused(n1, f'snapshot rollback {POOL}/db@monday', 'in use on n2')
    holder.kill()
    expect('n1 afterwards', n1.raftblk('fence', '--status', 'db', 'n1').out, 'not fenced\n')
    expect('snapshots', len(listed(n1)), 3)
    snapshot(n1, 'delete', *listed(n1))
    expect('logical volumes', [thin_snapshots(node) for node in lab], [[], [], []])


def keep_two(lab):
    """The commands run at the same time."""
    commands = [node.spawn(['raftblk', 'snapshot', 'create', f'{POOL}/db@auto', '--keep', '2'])
                for node in lab]
    made = {command.wait(900, check=True).out.split("'")[1] for command in commands}
    kept = {f'{POOL}/{name}' for name in listed(lab.node(1))}
    expect('what was made, what is kept', (len(made), len(kept), kept < made), (3, 2, True))
    snapshot(lab.node(1), 'delete', *listed(lab.node(1)))


def outlast_slow_lvm(lab, oracle):
    n1 = lab.node(1)
    for node in lab:
        node.run('mv /sbin/lvm /lvm && cat >/sbin/lvm && chmod +x /sbin/lvm', input=SLOW)
    oracle.device = attach(n1, 'wal')
    writer = oracle.write(n1, pause=200000)
    refused(n1, f'snapshot create {POOL}/wal@slow', 'before the writes went on')
    expect('logical volumes', [thin_snapshots(node) for node in lab], [[], [], []])
    for node in n1, lab.node(2):
        node.run('mv /lvm /sbin/lvm')
    acked = dict(oracle.acked)
    snapshot(n1, 'create', 'wal@two')
    writer.stop()
    lab.say(f'the longest write has taken {writer.longest_us / 1e6:.1f} s')
    expect('writes that failed', writer.errors, 0)
    expect('who has it', listed(n1), {'wal@two': [1, 2]})
    lab.node(3).run('mv /lvm /sbin/lvm')
    return frozen(oracle, acked)


def clone_from_two(lab, moment):
    n1, _, n3 = lab
    clone(n3, 'twin', 'wal@two')
    _pool.await_whole(lab, n1, 3)
    fetched = [node.status(f'{POOL}/twin')['stats']['fetch_bytes'] for node in lab]
    expect('data that was copied to n1 and n2', fetched[:2], [0, 0])
    holds(n3, 'twin', moment)


def roll_back_without(lab, oracle, moment):
    """n3 loses its power while it writes."""
    n1, _, n3 = lab
    oracle.device = attach(n3, 'wal')
    writer = oracle.write(n3, pause=200000)
    writer.wait_acks(20)
    kept = cut_power(n3)
    writer.died()
    lab.wait(lambda: 'n3 has been away' in n1.raftblk('status', POOL, check=False).out, 120,
             'the pool to miss n3', every=2)
    refused(n1, f'snapshot rollback {POOL}/wal@two', 'only 2 of its 3 copies')
    snapshot(n1, 'rollback', 'wal@two', '--force')
    holds(n1, 'wal', moment)
    before, = (name for name in listed(n1) if 'before-rollback' in name)
    clone_holds(n1, before, oracle)
    later = write(n1, 'wal', Oracle(None, blocks=64, offset=4 << 20))
    start(n3, kept)
    uuid = n1.status('wal')['uuid']
    lab.wait(lambda: any(volume['uuid'] == uuid for volume in n3.status()), 300,
             'n3 to get the new device', every=2)
    holds(n3, 'wal', later)
    holds(n3, 'twin', moment)
    _pool.await_whole(lab, n1, 3)
    expect('copies on n3', copies(n3), ['db', 'twin', 'wal'])


def run(lab):
    n1 = _pool.form(lab)
    for name in 'db', 'wal':
        create(n1, name)
    follow_page(lab)
    lab.say('what is refused')
    check_refusals(lab)
    lab.say('--keep')
    keep_two(lab)
    lab.say('LVM is too slow')
    oracle = Oracle(None, blocks=256)
    moment = outlast_slow_lvm(lab, oracle)
    lab.say('a clone gets its third copy')
    clone_from_two(lab, moment)
    lab.say('a rollback while a machine is away')
    roll_back_without(lab, oracle, moment)
    for node in lab:
        node.raftblk('down', POOL, timeout=300)
    lab.unload_all()
    for node in lab:
        expect(f'{node.name}: leaks', node.check_kmemleak().strip(), '')
