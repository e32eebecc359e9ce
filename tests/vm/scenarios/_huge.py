# SPDX-License-Identifier: GPL-2.0
"""A volume on disks that are too large to be zeroed or compared as a whole."""

from _common import VOLUME, settled, voters


def form_huge(lab, *create):
    first, *others = lab
    lab.load()
    first.raftblk('create', VOLUME, first.device, '--addr', first.address, '--assume-zero',
                  *create, timeout=300)
    token = first.raftblk('token', VOLUME).out.strip()
    for node in others:
        node.raftblk('join', first.address, node.device, '--addr', node.address, '--token', token,
                     '--assume-zero', timeout=300)
    lab.wait(lambda: len(voters(first)) == 1 + len(others) and settled(first), 60, 'all to vote')
