# SPDX-License-Identifier: GPL-2.0
"""A member on a partition is brought up at boot, too."""

from _common import DEVICE, expect, opens

LAB = {'nodes': 1, 'disk': '64M', 'systemd': [1], 'packages': ['fdisk']}
TIMEOUT = 300
LONG = True

NAME = 'first-look'     # like the volumes of `rescue --look`, which udev passes over


def run(lab):
    n1 = lab.node(1)
    lab.load()
    n1.run('echo 2048 | sfdisk -q /dev/vda; udevadm settle')
    n1.raftblk('create', NAME, '/dev/vda1', '--addr', n1.address, '--log-size', '8M')
    n1.run(f'mke2fs -q -t ext4 -L kept {DEVICE}')
    n1.reboot()
    lab.wait(lambda: n1.loaded() and n1.status(), 60, 'the volume to be up')
    expect('it can be opened', opens(n1).rc, 0)
    lab.wait(lambda: not n1.run('test -b /dev/disk/by-label/kept', check=False).rc, 60, 'the link')
