# SPDX-License-Identifier: GPL-2.0
"""A shard loses its second copy while the first one is being replaced, and is rescued in place.

The rescue is interrupted three times.  The new copy has data from before the rescue, so `balance`
keeps it.
"""

import _shards
from _common import DEVICE, VOLUME, expect
from _shards import await_away, await_copies, balance, copy_path, own_copy, places

LAB = {'nodes': 5, 'disk': '48M', 'mem': 256, 'slow': 2}
TIMEOUT = 900
LONG = True

READ = f'dd if={DEVICE} bs=1M iflag=direct status=none | md5sum'


def run(lab):
    lab.allow(*_shards.REMOVED_SAYS)
    n1 = _shards.form(lab, shards=1, size='8M')
    await_copies(lab, n1)
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M count=8 oflag=direct', timeout=120)
    data = n1.run(READ, timeout=120).out
    keeper, first, second = holders = [lab.node(number) for number in sorted(places(n1)[1])]
    taker, other = (node for node in lab if node not in holders)

    first.kill()
    await_away(lab, taker, first)
    for node in keeper, second:
        lab.slow(node.number, taker.number, rate=1)
    filling = taker.spawn(['raftblk', 'balance', VOLUME])
    lab.wait(lambda: (own_copy(taker) or {}).get('catchup'), 120, 'the catch-up', every=0.5)
    second.kill()
    filling.kill()
    lab.slow(keeper.number, taker.number)
    await_away(lab, keeper, second)
    expect('the new copy is unfinished', len(places(keeper)[1]), 4)

    rescue = ['rescue', copy_path(1), '--force', '--yes']
    for write in 1, 2, 3:
        cut = keeper.run(['strace', '-qq', '-o/dev/null',
                          f'-einject=pwrite64:signal=KILL:when={write}', 'raftblk', *rescue],
                         check=False, timeout=300)
        expect(f'the rescue is killed at write {write} ({cut.err.strip()})', cut.rc, 137)
    keeper.raftblk(*rescue, timeout=300)
    _shards.await_removal(lab, taker)
    _shards.give_up_newer_copy(lab, taker)
    for node in taker, other:
        balance(node)
    await_copies(lab, keeper)
    expect('the data', taker.run(READ, timeout=120).out, data)
