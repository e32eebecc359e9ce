# SPDX-License-Identifier: GPL-2.0
"""Twelve claims through one CSI driver are even on five machines, and after balance on six."""

import _csi
import _pool
from _common import expect
from _page import type_on
from _pool import POOL
from client import RAW, our_files

LAB = {'nodes': 6, 'disk': '256M', 'extra_disks': {'debian': 'system'}, 'slow': 4}
TIMEOUT = 1500
LONG = True


def claims(lab):
    return lab.times(12, 4)


def start_driver(node):
    _csi.lend_debian(node)
    _csi.install(node)
    _csi.start_bare(node)
    node.lab.wait(lambda: 'no unused volume' in node.run('cat /tmp/csi.log', check=False).out, 120,
                  'the driver', every=2)
    return _csi.connect(node, our_files())


def expect_even(lab, nodes):
    _pool.await_whole(lab, nodes[0], claims(lab))
    counts = [len(_pool.copies(node)) for node in nodes]
    lab.say(f'copies on each machine: {counts}')
    expect('copies in all', sum(counts), 3 * claims(lab))
    expect('they differ by 2 at most', max(counts) - min(counts) <= 2)


def run(lab):
    *five, sixth = lab
    n1 = _pool.form(lab, range(1, 6))
    driver = start_driver(n1)
    for number in range(claims(lab)):
        lab.say(driver.create(f'claim{number}', capability=RAW)['volume_id'])
    expect_even(lab, five)
    _pool.prepare(lab, [sixth])
    _pool.join(sixth, n1)
    type_on(n1, f'raftblk balance {POOL}')
    expect_even(lab, list(lab))
    expect('a second run', 'nothing to move' in type_on(n1, f'raftblk balance {POOL}').out)
