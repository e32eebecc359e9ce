# SPDX-License-Identifier: GPL-2.0
"""What the scenarios for snapshots.md share."""

import copy

import _pool
from _common import expect
from _pool import POOL, attach
from _shards import logical_volumes

PAGE = 'snapshots.md'


def snapshot(node, action, *names, check=True):
    words = [f'{POOL}/{name}' if '@' in name else name for name in names]
    return node.raftblk('snapshot', action, *words, check=check, timeout=600)


def listed(node):
    """{NAME@SNAP: the machines that have it}, the oldest of each volume first"""
    return {f'{one["volume"]}@{one["name"]}': sorted(one['machines'])
            for one in snapshot(node, 'list', POOL, '--json')}


def thin_snapshots(node):
    return [name for name in logical_volumes(node) if '+snap' in name]


def frozen(oracle, acked=None):
    """An oracle for what the volume has now, or for a moment since these writes had completed."""
    moment = copy.copy(oracle)
    moment.acked = dict(oracle.acked if acked is None else acked)
    moment.issued = dict(oracle.issued)
    return moment


def holds(node, name, oracle):
    """The volume has what the oracle knows."""
    moment = frozen(oracle)
    moment.device = attach(node, name)
    expect(f'{name}: blocks that were written', moment.verify(node) > 0)


def clone(node, name, origin, *options):
    return _pool.create(node, name, '--from', f'{POOL}/{origin}', *options)


def clone_holds(node, origin, oracle):
    clone(node, 'look', origin, '--copies', '1')
    holds(node, 'look', oracle)
    node.raftblk('delete', f'{POOL}/look', '--yes', timeout=300)


def write(node, name, oracle, count=40):
    """Return what the volume has afterwards."""
    oracle.device = attach(node, name)
    expect('writes that failed', oracle.write(node, count=count).wait(300).errors, 0)
    return frozen(oracle)
