# SPDX-License-Identifier: GPL-2.0
"""A block of a volume that one machine's disk cannot read."""

import os

BLOCK = 4096


def write_marked(node, device, block):
    """Write a block that stands nowhere else on the disks, and return its bytes."""
    data = os.urandom(BLOCK)
    node.run(f'dd of={device} bs={BLOCK} seek={block} count=1 iflag=fullblock oflag=direct',
             input=data)
    return data


def read(node, device, block):
    """Return None if the read fails."""
    said = node.run(f'dd if={device} bs={BLOCK} skip={block} count=1 iflag=direct', check=False,
                    timeout=120)
    return None if said.rc else said.raw


def find(node, data):
    """Return where the disk has the block, once the log has gone round and has it no longer."""
    found = []

    def only_once():
        with open(node.disk_path, 'rb') as file:
            image = file.read()
        found[:] = [image.find(data)]
        return image.count(data) == 1
    node.lab.wait(only_once, 30, f'{node.name} to have the block in its data area alone', every=2)
    return found[0]


def fail_reads(node, data):
    node.disks[0].ask(f'fail {find(node, data)} {BLOCK} r')
