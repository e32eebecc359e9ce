# SPDX-License-Identifier: GPL-2.0
"""Members on thin volumes of 100 TiB form a cluster without reading them."""

from _common import DEVICE, VOLUME, caught_up, expect, voters

LAB = {'nodes': 2, 'disk': '256M', 'extra_disks': {'meta': '32M'}, 'mem': 512, 'slow': 2}
LONG = True
THIN = '/dev/mapper/thin'
LITTLE = 128        # MiB; `up` reads the version map and the log


def mib_read(node):
    return int(node.run('cat /sys/block/dm-1/stat').out.split()[2]) >> 11


def measured(lab, node, what, *words):
    begun = lab.clock()
    node.raftblk(what, *words, THIN, '--addr', node.address, timeout=120)
    lab.say(f'{what}: {lab.clock() - begun:.1f} s, {mib_read(node)} MiB read')
    expect(f'{what} reads little', mib_read(node) < LITTLE)


def run(lab):
    first, second = lab
    lab.load()
    for node in lab:
        node.run(f'''set -e; modprobe dm_thin_pool
            dmsetup create pool --table "0 {256 << 11} thin-pool /dev/vdb /dev/vda 128 0"
            dmsetup mknodes
            dmsetup message pool 0 "create_thin 0"
            dmsetup create thin --table "0 {100 << 31} thin /dev/mapper/pool 0"
            dmsetup mknodes''')
    measured(lab, first, 'create', VOLUME, '--log-size', '8M')
    last = (first.status(VOLUME)['size'] >> 20) - 1
    first.run(f'yes | dd of={DEVICE} bs=1M count=1 seek={last} iflag=fullblock oflag=direct')
    token = first.raftblk('token', VOLUME).out.strip()
    measured(lab, second, 'join', first.address, '--token', token)
    lab.wait(lambda: len(voters(first)) == 2, 120, 'both to vote')
    caught_up(lab)
    expect('the last MiB on the new member',
           second.run(f'dd if={DEVICE} bs=1M skip={last} iflag=direct | md5sum').out,
           second.run('yes | head -c 1048576 | md5sum').out)
    lab.kill()
