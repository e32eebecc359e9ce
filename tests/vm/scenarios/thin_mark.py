# SPDX-License-Identifier: GPL-2.0
"""A member on a thin volume stops within a discard, and then catches up.  No mark is left."""

from _common import DEVICE, VOLUME, caught_up, expect, up

LAB = {'nodes': 2, 'disk': '160M'}
TIMEOUT = 400
LONG = True

THIN = '/dev/mapper/thin'
MIB = 1 << 20
POOL_BLOCK = 64 << 10
INCARNATION_AT = 48


def make_thin(node):
    node.run(f'''set -e; modprobe dm_thin_pool
        dmsetup create meta --table '0 8192 linear {node.device} 0'
        dmsetup create data --table '0 294912 linear {node.device} 8192'; dmsetup mknodes
        dmsetup create pool --table '0 294912 thin-pool /dev/mapper/meta /dev/mapper/data 128 0'
        dmsetup mknodes; dmsetup message pool 0 'create_thin 0'
        dmsetup create thin --table '0 294912 thin /dev/mapper/pool 0'; dmsetup mknodes''')


def run(lab):
    n1, n2 = lab
    lab.allow(r'^device-mapper: ', r'apply on /dev/mapper/thin failed', r'this member has stopped',
              r'starts on /dev/mapper/thin', r'go on without its disk')
    lab.load()
    make_thin(n2)
    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, '--size', '96M',
               '--log-size', '4M')
    token = n1.raftblk('token', VOLUME).out.strip()
    n2.raftblk('join', n1.address, THIN, '--addr', n2.address, '--role', 'learner',
               '--token', token)
    caught_up(lab)

    lab.say('the discard has come as far as its mark')
    n2.run(f'echo 1 > /sys/kernel/debug/raftblk/{VOLUME}/inject/apply')
    n1.run(f'blkdiscard -f -o {54 * MIB} -l {8 * MIB} {DEVICE}')
    lab.wait(lambda: n2.status(VOLUME).get('fault'), 60, 'n2 to stop')
    n2.raftblk('down', VOLUME)
    start = int(n2.run(f"raftblk dump {THIN} --json | grep -m1 data_start | tr -dc 0-9").out) * 512
    # From Linux 6.4 on, a piece also ends after each 1,024 blocks.  Either kernel may have run.
    ends = (1024 * POOL_BLOCK, start + 62 * MIB)
    expect('the discard has two pieces there', start + 55 * MIB <= ends[0] < ends[1])
    n2.run(f'''set -e; dd if={THIN} of=/tmp/uuid bs=16 skip={INCARNATION_AT // 16} count=1
        for i in $(seq 256); do cat /tmp/uuid; done > /tmp/mark''')
    for end in ends:
        n2.run(f'dd if=/tmp/mark of={THIN} bs=4096 seek={(end - POOL_BLOCK) // 4096} oflag=direct')

    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=256k count=64 oflag=direct', timeout=120)
    up(n2, THIN)
    lab.wait(lambda: n2.status(VOLUME)['stats']['fetches'], 60, 'n2 to begin catching up')
    lab.wait(lambda: not n2.status(VOLUME).get('catchup'), 120, 'n2 to be complete')
    left = n2.run(f"dd if={DEVICE} bs=1M skip=54 count=8 iflag=direct | tr -d '\\0' | wc -c")
    expect('bytes that are not zero', int(left.out), 0)
