# SPDX-License-Identifier: GPL-2.0
"""A shard replaces a copy that cannot start, so that copy never hears of it.

`balance` keeps the copy, and says how to give it up.
"""

import _shards
from _common import DEVICE, VOLUME, expect
from _page import type_on
from _shards import balance, copy_path, places
from _thin_faults import holds, write

LAB = {'nodes': 4, 'disk': '64M'}
TIMEOUT = 600
LONG = True


def run(lab):
    n1, _, n3, n4 = lab
    lab.allow(*_shards.REMOVED_SAYS)
    _shards.form(lab, shards=1, size='8M')
    _shards.await_copies(lab, n1)
    expect('the places', places(n1), {1: {1, 2, 3}})
    write(n1, DEVICE, 0, 'a')

    n3.raftblk('down', VOLUME, timeout=120)
    type_on(n3, f'lvm lvchange --permission r {copy_path(1)}')
    _shards.await_away(lab, n4, n3)
    balance(n4)
    _shards.await_copies(lab, n1)
    n3.raftblk('up', VOLUME, check=False, timeout=300)
    lab.wait(lambda: places(n3) == {1: {1, 2, 4}}, 60, 'n3 to see the new places', every=1)

    said = type_on(n3, f'raftblk balance {VOLUME}').err
    expect('balance warns', 'it may have newer data' in said)
    _shards.give_up_copy(n3, said)
    expect('the data', holds(n3, DEVICE, 0, 'a', timeout=120))
