# SPDX-License-Identifier: GPL-2.0
"""Commands that could harm a pool's volumes: a second join, a removal, a delete, and a rescue."""

from rblab.oracle import Oracle

import _pool
from _common import expect, refused
from _pool import POOL, SMALL, attach, copies, create, voters
from _pool_rescue import check, copy_of
from _shards import logical_volumes

LAB = {'nodes': 3, 'disk': '256M', 'extra_disks': {'b': '128M'}, 'mem': 320}
TIMEOUT = 900
LONG = True


def down_beside_reader(node):
    """Status and the mail have the root open for a while, and that must not refuse `down`."""
    node.run(f'exec 3<{node.status(POOL)["device"]}; sleep 10 & exec 3<&-; raftblk down {POOL}',
             timeout=120)


def join_again(n1, n2):
    """A join that fails takes back what has the pool's tags."""
    before = logical_volumes(n2)
    down_beside_reader(n2)
    n2.run('lvm vgcreate other /dev/vdb', timeout=120)
    token = n1.raftblk('token', POOL).out.strip()
    refused(n2, f'join n1 --vg other --addr {n2.address}:7451 --token {token}',
            'belongs to this pool already')
    expect('logical volumes', logical_volumes(n2), before)
    _pool.up(n2)


def spare_silent_writer(lab, oracle):
    """n1 does not hear n3, but n3 reaches the only copy, which is on n2."""
    n1, n2, n3 = lab
    n1.raftblk('transfer', POOL, 'n1')
    writer = oracle.write(n3, pause=100000)
    writer.wait_acks(20)
    lab.cut(1, 3)
    lab.wait(lambda: 'n3 has been away' in n1.raftblk('status', POOL, check=False).out, 120,
             'the pool to miss n3', every=2)
    refused(n1, f'member remove {POOL} n3 --yes', 'is in use on n3')
    refused(n1, f'delete {POOL}/one --yes', 'is in use on n3')
    writer.wait_acks(writer.acks + 20)
    writer.stop()
    lab.heal()
    attach(n2, 'one')
    check(n2, 'one', oracle)


def rescue_by_force(lab):
    n1 = lab.node(1)
    create(n1, 'db')
    oracle = Oracle(attach(n1, 'db'), blocks=256)
    oracle.write(n1, count=50).wait(120)
    old = {node: copy_of(node, 'db') for node in lab}
    n1.raftblk('rescue', old[n1], '--force', '--yes', timeout=300)
    check(n1, 'db', oracle)
    lab.wait(lambda: voters(n1, 'db') == [1, 2, 3], 300, 'the other copies', every=2)
    for node in lab.node(2), lab.node(3):
        lab.wait(lambda: copies(node).count('db') == 1, 120, 'the old copy to be freed', every=2)
        expect('the copy is a new one', copy_of(node, 'db') != old[node])
        attach(node, 'db')
        check(node, 'db', oracle)


def run(lab):
    n1, n2, n3 = lab
    _pool.form(lab)
    create(n2, 'one', *SMALL, '--copies', '1')
    lab.say('a machine joins a second time')
    join_again(n1, n2)
    lab.say('a machine writes, but does not answer the pool')
    spare_silent_writer(lab, Oracle(attach(n3, 'one'), blocks=256))
    lab.say('rescue --force')
    rescue_by_force(lab)
