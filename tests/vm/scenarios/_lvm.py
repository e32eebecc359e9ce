# SPDX-License-Identifier: GPL-2.0
"""Damaging LVM's metadata, and repairing it as the manual says."""

import re
import struct

from _common import expect
from _page import commands, follow, scaled
from _pool import POOL

PAGE = 'recovery-lvm.md'
HEADING = 'Repair the metadata'
DAMAGED = "LVM's metadata on /dev/vda is damaged"
LABEL, HEADER = 1, 8        # sectors of a physical volume


def read_sector(node, sector, device='/dev/vda'):
    return node.run(f'dd if={device} bs=512 skip={sector} count=1 iflag=direct').raw


def write_sector(node, sector, data, device='/dev/vda'):
    node.run(f'dd of={device} bs=512 seek={sector} iflag=fullblock oflag=direct conv=fsync',
             input=data)


def text_sectors(node, device='/dev/vda'):
    """Where the current text of the volume group is"""
    size, at, length = struct.unpack_from('<3Q', read_sector(node, HEADER, device), 32)
    ring = size // 512 - 1
    return [HEADER + 1 + (at // 512 - 1 + n) % ring for n in range((length + 511) // 512)]


def tear(node, device='/dev/vda'):
    """Leave the text as a power cut can: the header is stored, and one of its sectors is not."""
    sectors = text_sectors(node, device)
    write_sector(node, sectors[len(sectors) // 2], bytes(512), device)


def advice(node, *words):
    """`raftblk up` has to name the damage.  Return what it says, and the command in that."""
    said = node.raftblk('up', *words, check=False, timeout=300)
    command = re.search(r'^ +(lvm pvck .*)', said.err, re.M)
    expect(f'{node.name}: up names the damage ({said.out}{said.err})',
           bool(said.rc and DAMAGED in said.err and command))
    expect('up advises a new member', "'raftblk join'" in said.out + said.err, False)
    return said.err, command[1]


def repair_group(lab, node):
    """Follow recovery-lvm.md, which brings the pool up.  The caller starts tend."""
    said, command = advice(node, POOL)
    if '--settings' in command:     # the label is damaged, so the command names the disk's UUID
        node.run(command, timeout=300)
        node.raftblk('up', POOL, timeout=900)
    else:
        expect('the command of the page', scaled(commands(HEADING, PAGE)[0][1]), command)
        follow(lab, PAGE, HEADING, on=node, adapt=scaled)
    return said
