# SPDX-License-Identifier: GPL-2.0
"""A member on a software RAID comes up when the array is assembled after the boot."""

import subprocess

from _common import DEVICE, VOLUME, expect

LAB = {'nodes': 1, 'extra_disks': {'b': '64M'}, 'systemd': [1], 'packages': ['mdadm']}
TIMEOUT = 600
LONG = True


def load_raid(node):
    """The system's disk has no kernel modules, so they come from the host."""
    kernel = node.lab.kernel
    needed = subprocess.check_output(
        ['modprobe', '-d', kernel.folder, '-S', kernel.release, '--show-depends', 'raid1'],
        text=True)
    for line in needed.splitlines():
        with open(line.split()[1], 'rb') as module:
            node.run('cat >/tmp/module.ko && insmod /tmp/module.ko', input=module.read())


def run(lab):
    node = lab.node(1)
    lab.load()
    load_raid(node)
    node.run('mdadm --create /dev/md0 --run --level 1 --metadata 1.2 --assume-clean '
             '--raid-devices 2 /dev/vda /dev/vdb && udevadm settle')
    node.raftblk('create', VOLUME, '/dev/md0', '--addr', '10.0.0.1', '--size', '8M')
    node.run(f'echo kept | dd of={DEVICE} conv=fsync')
    node.raftblk('down', VOLUME)
    node.run('udevadm trigger --settle /dev/md0')
    expect('up after a change event', node.status(), [])

    node.run('mdadm --stop /dev/md0 && udevadm settle && '
             'mdadm --assemble /dev/md0 /dev/vda /dev/vdb')
    lab.wait(node.status, 60, 'the member to come up')
    expect('its data', node.run(f'head -c 5 {DEVICE}').out, 'kept\n')
    node.raftblk('down', VOLUME)
