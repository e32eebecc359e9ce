# SPDX-License-Identifier: GPL-2.0
"""An XFS from a disk with small sectors is copied to a volume, as adopt.md says."""

from _common import DEVICE, VOLUME, expect

LAB = {'nodes': 1, 'disk': '360M', 'extra_disks': {'old': '300M'}, 'mem': 512, 'systemd': [1],
       'packages': ['xfsprogs'], 'modules': ['xfs']}
TIMEOUT = 600
LONG = True

TOO_LARGE = 'device supports 4096 byte sectors (not 512)'


def copy(node, size, *options):
    node.raftblk('create', VOLUME, '/dev/vda', '--addr', node.address, '--force', *options,
                 timeout=300)
    node.run(f'dd if=/dev/vdb of={DEVICE} bs=1M {size} conv=sparse,fsync', timeout=300)
    got = node.run(f'mount -t xfs {DEVICE} /mnt && cat /mnt/file && umount /mnt', check=False)
    node.raftblk('down', VOLUME)
    return got.out


def run(lab):
    node = lab.node(1)
    lab.allow(r'^XFS \(raftblk0\): device supports 4096 byte sectors')
    lab.load()
    node.run('mkfs.xfs -q /dev/vdb && mount /dev/vdb /mnt && '
             'echo kept >/mnt/file && umount /mnt', timeout=120)
    expect('on the default sectors', copy(node, 'count=1'), '')
    expect('the kernel says why', TOO_LARGE in node.run('dmesg').out)
    expect('on small sectors', copy(node, '', '--block-size', '512'), 'kept\n')
