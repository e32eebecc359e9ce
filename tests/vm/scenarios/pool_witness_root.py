# SPDX-License-Identifier: GPL-2.0
"""A witness loses its root.  The tool says so, and its advice removes only the logs."""

import re

import _lost_root
import _pool
from _common import expect, refused
from _page import type_on
from _pool import POOL
from _shards import GROUP, logical_volumes
from pool_witness import await_witnesses

LAB = {'nodes': 3, 'disk': '128M', 'slow': 2}
TIMEOUT = 600
LONG = True

VOLUMES = ['a', 'b']


def run(lab):
    n1, _, n3 = lab
    lab.allow(*_lost_root.SAYS)
    _pool.add_witness(n3, _pool.form(lab, [1, 2]))
    for name in VOLUMES:
        _pool.create(n1, name)
    await_witnesses(lab, VOLUMES, [3])
    tag = f'--addtag raftblk_pool={n1.status(POOL)["uuid"]}'
    _pool.down(n3)
    _lost_root.zero(n3, _lost_root.SUPERBLOCKS)
    for words in f'up {POOL}', 'up', 'status':
        refused(n3, words, 'gives this machine a new root')
    refused(n3, 'up other', 'no member')
    join = _lost_root.invite(n1, n3, _lost_root.status_advice(lab, n1))

    lab.say("a thin pool with a copy has the pool's tag too, and so has another logical volume")
    _pool.load(n3)
    logs = set(logical_volumes(n3)) - _pool.OWN
    for how in (f'--size 8M --thinpool {POOL}-thin', '--size 1M --name other',
                f'--virtualsize 8M --thinpool {POOL}-thin --name copy '
                f'--addtag raftblk_copy={n1.status(f"{POOL}/a")["uuid"]}'):
        type_on(n3, f'lvm lvcreate {tag} {how} {GROUP}')
    before = set(logical_volumes(n3))
    advice = re.search("run '(lvremove .*?)' here", type_on(n3, join, check=False).err)[1]
    type_on(n3, f'lvm {advice} --yes')
    expect('what the advice has removed', before - set(logical_volumes(n3)), logs)

    type_on(n3, f'lvm lvremove --yes {GROUP}/{POOL}-thin {GROUP}/other')
    type_on(n3, join)
    _pool.start_tend(n3)
    await_witnesses(lab, VOLUMES, [4])
