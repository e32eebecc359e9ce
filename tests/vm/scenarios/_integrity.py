# SPDX-License-Identifier: GPL-2.0
"""dm-integrity below a volume group, and bytes that change below it."""

import re

from _lvm import read_sector, write_sector
from _page import commands, type_on

PAGE = 'checksums.md'
CHECKED = '/dev/mapper/checked'
SAYS = (r'^device-mapper: integrity: ', r'^integrity_metadata: \d+ callbacks',
        r'^raftblk\d+ \((?!.*(inconsistent|error 117))', r'I/O error,? (on )?dev ',
        r'^device-mapper: (thin|btree|block manager|space map)')


def without_systemd(node, command):
    """Return what does the work of the page's command on a machine without systemd and udev."""
    if 'systemctl' in command:
        command = 'integritysetup open $(cut -d" " -f2 /etc/integritytab) checked'
    return f'export DM_DISABLE_UDEV=1; {command}' if not node.system else command


def install(node):
    node.push_program('/usr/sbin/integritysetup')
    node.run('modprobe dm_integrity && modprobe dm_mirror')


def begin_blank(node, disk):
    """Type the page on a machine without systemd.  Its volume group comes last."""
    for _, command in commands('From a blank disk', PAGE)[1:]:
        type_on(node, without_systemd(node, command.replace('/dev/vdb', disk)))


def settle(node):
    """The journal is written to its places."""
    if not node.run(f'test -e {CHECKED}', check=False).rc:
        node.run('sync /dev/mapper/*; export DM_DISABLE_UDEV=1; '
                 'dmsetup suspend checked && dmsetup resume checked', timeout=120)


def sectors_with(node, disk, data):
    """Where the disk with this number has the first sector of data"""
    with open(node.disks[disk].image, 'rb') as file:
        return [found.start() // 512 for found in re.finditer(re.escape(data[:512]), file.read())]


def flip(node, disk, sector):
    """Change one bit, past dm-integrity."""
    device = f'/dev/vd{"ab"[disk]}'
    data = bytearray(read_sector(node, sector, device))
    data[100] ^= 4
    write_sector(node, sector, bytes(data), device)
