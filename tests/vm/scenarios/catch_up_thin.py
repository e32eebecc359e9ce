# SPDX-License-Identifier: GPL-2.0
"""A member on a thin volume catches up on discards.  That takes no room, and gives room back."""

from _common import DEVICE, VOLUME, caught_up, expect, up
from _page import commands, type_on
from thin_mark import THIN, make_thin

LAB = {'nodes': 2, 'disk': '160M'}
TIMEOUT = 400
LONG = True

KIB = 1 << 10
MIB = 1 << 20
BLOCKS_PER_MIB = 16     # of the thin pool
RANGE = 4               # MiB; the next four are the starts of such ranges
DATA = 8
ZEROS = 12
SHARED = 16
RAGGED = 20
SLACK = 4               # blocks, for the probe and for metadata


def write(node, mib, size=RANGE, source='/dev/urandom'):
    node.run(f'dd if={source} of={DEVICE} bs=256k seek={4 * mib} count={4 * size} oflag=direct',
             timeout=120)


def discard(node, mib, margin=0):
    node.run(f'blkdiscard -f -o {mib * MIB + margin} -l {RANGE * MIB - 2 * margin} {DEVICE}')


def applied(lab, node):
    caught_up(lab)
    lab.wait(lambda: node.status(VOLUME)['checkpoint'] == node.status(VOLUME)['last'], 60,
             'a checkpoint')


def mapped(node):
    return int(node.run('dmsetup status thin').out.split()[3]) // 128


def allocated(node):
    return int(node.run('dmsetup status pool').out.split()[5].partition('/')[0])


def miss(lab, *discards):
    """n2 is away for longer than the log reaches.  Return how many blocks it has given back."""
    n1, n2 = lab
    n2.raftblk('down', VOLUME)
    before = mapped(n2)
    for mib, margin in discards:
        discard(n1, mib, margin)
    for _ in range(10):
        write(n1, 0, 1, '/dev/zero')
    up(n2, THIN)
    lab.wait(lambda: not n2.status(VOLUME).get('catchup')
             and n2.status(VOLUME)['last'] == n1.status(VOLUME)['last'], 120, 'n2 to be complete')
    applied(lab, n2)
    expect('the log has reached n2', n2.status(VOLUME)['stats']['fetches'] == 0, False)
    n1.raftblk('verify', VOLUME, timeout=120)
    return before - mapped(n2)


def gives_back(what, blocks, wanted):
    expect(f'{what}: {blocks} blocks are given back, of {wanted}', blocks >= wanted - SLACK)


def without_snapshot(lab):
    freed = miss(lab, (DATA, 0), (ZEROS, 0), (RAGGED, 4 * KIB))
    gives_back('data, zeros, and a range with ragged ends', freed, 3 * RANGE * BLOCKS_PER_MIB - 2)


def with_snapshot(lab):
    """The log and the first MiB get their own blocks again before the measurement."""
    n1, n2 = lab
    n2.raftblk('down', VOLUME)
    n2.run('dmsetup suspend thin; dmsetup message pool 0 "create_snap 1 0"; dmsetup resume thin')
    up(n2, THIN)
    for _ in range(6):
        write(n1, 0, 1)
        caught_up(lab)
    applied(lab, n2)
    before = allocated(n2)
    gives_back('shared data', miss(lab, (SHARED, 0)), RANGE * BLOCKS_PER_MIB)
    expect(f'{allocated(n2) - before} blocks are taken', allocated(n2) - before <= SLACK)


def shrinks(lab):
    """Release 0.4 has left blocks of zeros where the filesystem has trimmed already."""
    n1, n2 = lab
    n1.run(f'mkdir -p /mnt && mkfs.ext4 -q -F -b 4096 -O ^has_journal {DEVICE} && '
           f'mount {DEVICE} /mnt && fstrim /mnt', timeout=120)
    applied(lab, n2)
    n2.raftblk('down', VOLUME)
    start = int(n2.run(f"raftblk dump {THIN} --json | grep -m1 data_start | tr -dc 0-9").out) * 512
    n2.run(f'dd if=/dev/zero of={THIN} bs=64k seek={(start + RAGGED * MIB) // (64 * KIB)} '
           f'count={RANGE * BLOCKS_PER_MIB} oflag=direct')
    up(n2, THIN)
    before = mapped(n2)
    n1.run('fstrim /mnt')
    applied(lab, n2)
    expect('one fstrim is enough', before - mapped(n2) > SLACK, False)
    for _, command in commands('A copy that is too large', 'recovery-thin.md'):
        type_on(n1, command)
    applied(lab, n2)
    gives_back('zeros of 0.4', before - mapped(n2), RANGE * BLOCKS_PER_MIB)
    n1.run('umount /mnt')


def run(lab):
    n1, n2 = lab
    lab.allow(r'^device-mapper: ', r'starts on /dev/mapper/thin',
              r'verify has ended: 0 blocks differed')
    lab.load()
    make_thin(n2)
    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, '--size', '24M',
               '--log-size', '4M')
    token = n1.raftblk('token', VOLUME).out.strip()
    n2.raftblk('join', n1.address, THIN, '--addr', n2.address, '--role', 'learner',
               '--token', token)
    caught_up(lab)
    for mib in 0, DATA, ZEROS, SHARED, RAGGED:
        for part in range(RANGE):
            write(n1, mib + part, 1, '/dev/zero' if mib == ZEROS else '/dev/urandom')
            caught_up(lab)
    applied(lab, n2)
    for step in without_snapshot, with_snapshot, shrinks:
        lab.say(step.__name__.replace('_', ' '))
        step(lab)
