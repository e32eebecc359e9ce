# SPDX-License-Identifier: GPL-2.0
"""The commands of pool.md, with smaller sizes."""

import _pool
from _common import expect
from _page import follow, scaled
from _pool import POOL, copies
from _shards import logical_volumes

LAB = {'nodes': 4, 'disk': '512M', 'mem': 320}
TIMEOUT = 1200
LONG = True


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*_pool.SAYS)
    for node in lab:
        _pool.load(node)
    follow(lab, _pool.PAGE, 'Form the pool', 'Make and use a volume', after=_pool.stand_in,
           adapt=scaled)
    expect('copies', [copies(node) for node in lab], [[]] * 4)
    follow(lab, _pool.PAGE, 'When a machine is lost')
    expect('replace-after', _pool.catalog(n3)['replace_after'], 2 * 3600 * 1000)
    _pool.create(n1, 'logs', '--size', '16M')
    follow(lab, _pool.PAGE, 'Remove a machine')
    expect('logical volumes of n2', logical_volumes(n2), {})
    expect('copies', [copies(node) for node in (n1, n3, n4)], [['logs']] * 3)
    lab.wait(lambda: not n1.raftblk('status', POOL, check=False).rc, 60, 'the pool to be well',
             every=2)
