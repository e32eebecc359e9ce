# SPDX-License-Identifier: GPL-2.0
"""A clone and a rollback copy no data, so the volume's size makes no difference to them."""

import statistics

from rblab.oracle import Oracle

import _pool
from _common import bytes_written, expect
from _pool import POOL, create
from _snapshots import clone, holds, listed, snapshot, write

LAB = {'nodes': 1, 'disk': '256M', 'mem': 384}
TIMEOUT = 900
LONG = True

ONE = ('--copies', '1')
ROUNDS = 3


def traffic(node):
    """KiB that the disk has written"""
    return bytes_written(node) >> 10


def cost(lab, node, act):
    """Seconds, and KiB that are written"""
    before, begun = traffic(node), lab.clock()
    act()
    took, wrote = lab.clock() - begun, traffic(node) - before
    expect(f'{wrote} KiB are no data', wrote < 4096)
    return took, wrote


def one_round(lab, node, name, moment):
    cloned = cost(lab, node, lambda: clone(node, 'look', f'{name}@one', *ONE))
    rolled = cost(lab, node, lambda: snapshot(node, 'rollback', f'{name}@one'))
    for volume in name, 'look':
        holds(node, volume, moment)
    snapshot(node, 'delete', *(one for one in listed(node) if not one.endswith('@one')))
    node.raftblk('delete', f'{POOL}/look', '--yes', timeout=300)
    return cloned, rolled


def run(lab):
    n1 = _pool.form(lab)
    sizes = {'small': '1G', 'large': '100G'}
    moments, rounds = {}, {name: [] for name in sizes}
    for name, size in sizes.items():
        create(n1, name, '--size', size, *ONE)
        moments[name] = write(n1, name, Oracle(None, blocks=256))
        snapshot(n1, 'create', f'{name}@one')
    # The sizes take turns, so that other load on the host hits both.
    for _ in range(ROUNDS):
        for name in sizes:
            rounds[name].append(one_round(lab, n1, name, moments[name]))
    for name, size in sizes.items():
        for what, costs in zip(('clone', 'rollback'), zip(*rounds[name])):
            times, wrote = zip(*costs)
            lab.say(f'a {what} of {size}: ' + ', '.join(f'{took:.1f}' for took in times) +
                    f' s; {statistics.median(wrote)} KiB are written')
