# SPDX-License-Identifier: GPL-2.0
"""A volume larger than any disk: while it is written, a machine joins, and another one dies.

MACHINES and SHARDS in the environment make it smaller.
"""

import os

from rblab.oracle import Oracle

import _shards
from _common import DEVICE, VOLUME, each, expect, refused, voters
from _shards import await_copies, balance, places, shares

LAB = {'nodes': 6, 'disk': '512M', 'mem': 256}
TIMEOUT = 2400
LONG = True

MIB = 1 << 20
DISK = 512 * MIB
COPIES = 3
SHARDS = int(os.environ.get('SHARDS', '12'))
MACHINES = int(os.environ.get('MACHINES', '6'))


def expect_even(node, machines):
    counts = shares(node)
    expect('machines with copies', set(counts), {other.number for other in machines})
    expect(f'shares that differ by one at most ({counts})',
           max(counts.values()) - min(counts.values()) <= 1)


def balance_all(machines):
    each(machines, balance)


def grow(machines):
    """As large as the fullest machine allows, with room for one more copy."""
    most = max(shares(machines[0]).values()) + 1
    size = (((DISK - 16 * MIB) // most - 8 * MIB) // MIB - 1) * MIB * SHARDS
    codes = [node.raftblk('resize', VOLUME, str(size), check=False, timeout=900).rc
             for node in machines]
    expect('exit codes of resize', codes, [1] * (len(machines) - 1) + [0])
    return size


def join(lab, node, machines):
    first = machines[0]
    before = places(first)
    _shards.join(node, first)
    await_copies(lab, first)
    after = places(first)
    expect('copies that others got', {shard: after[shard] - before[shard] - {node.number}
                                      for shard in after}, {shard: set() for shard in after})
    expect_even(first, [*machines, node])
    expect('its share', shares(first)[node.number], SHARDS * COPIES // (len(machines) + 1))


def lose(lab, dead, others):
    dead.kill()
    for node in others:
        _shards.await_away(lab, node, dead)
    refused(others[0], f'member remove {VOLUME} {dead.name}', 'still has copies')
    balance_all(others)
    await_copies(lab, others[0])
    balance_all(others)         # a fast machine may have made more than its part
    await_copies(lab, others[0])
    expect_even(others[0], others)
    others[0].raftblk('member', 'remove', VOLUME, dead.name, '--yes')


def run(lab):
    lab.allow(*_shards.REMOVED_SAYS)
    *machines, newcomer = list(lab)[:MACHINES]
    first = machines[0]
    _shards.make_groups([*machines, newcomer])
    _shards.create(first, shards=SHARDS, size=f'{4 * SHARDS}M')
    for node in machines[1:]:
        _shards.join(node, first, '--no-wait')
    lab.wait(lambda: len(voters(first)) == len(machines), 60, 'all machines to vote')
    lab.say('all take their shares at the same time')
    balance_all(machines)
    lab.say('space is freed, and the volume grows')
    balance_all(machines)
    await_copies(lab, first)
    expect_even(first, machines)
    size = grow(machines)
    lab.wait(lambda: first.status(VOLUME)['size'] == size, 60, 'the new size')
    lab.say(f'the volume has {size // MIB} MiB, and each disk {DISK // MIB} MiB')
    if MACHINES == len(lab.nodes):
        expect('it is larger than a disk', size > DISK)

    # The last stripes, which did not exist at first; one of each shard.
    oracle = Oracle(DEVICE, blocks=SHARDS * 16, bs=MIB // 16, offset=size - SHARDS * MIB, qd=1)
    writer = oracle.write(first, pause=50000)
    writer.wait_acks(100, 300)
    lab.say(f'{newcomer.name} joins')
    join(lab, newcomer, machines)
    machines.append(newcomer)

    dead = machines.pop(1)
    lab.say(f'{dead.name} dies')
    lose(lab, dead, machines)
    writer.wait_acks(writer.acks + 100, 300)
    expect('errors', writer.stop().errors, 0)
    seen = oracle.verify(newcomer, timeout=600)
    lab.say(f'{oracle.writes} writes, and {seen} blocks are right on {newcomer.name}')
