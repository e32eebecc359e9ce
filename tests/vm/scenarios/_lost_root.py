# SPDX-License-Identifier: GPL-2.0
"""Damaging the root of a machine, and following the advice that brings the machine back."""

import _pool
from _page import obey, type_on
from _pool import POOL
from _shards import GROUP

ROOT = f'/dev/{GROUP}/{POOL}-root'
SUPERBLOCKS, SLOTS = (0, 2), (2, 4)     # in blocks of 4 KiB; the votes and checkpoints
SAYS = (r'^raftblk.*node \d+ at 10\.0\.0\.\d', r'waiting for another raftblk command')


def zero(node, blocks):
    node.run('dd if=/dev/zero of={} bs=4k seek={} count={} oflag=direct conv=fsync'.format(
        ROOT, *blocks))


def invite(member, node, advice, group=GROUP):
    """Type the `member replace` of the advice on member.  Return the command for node."""
    command, token = obey(member, advice, 'member replace', '--yes').splitlines()
    node.run('mkdir -p /root && cat >/root/token', input=token)
    return f'{command.replace("GROUP", group)} --token-file /root/token'


def status_advice(lab, member):
    _pool.await_said(lab, member, 'member replace')
    return ' '.join(type_on(member, f'raftblk status {POOL}', check=False).out.split())
