# SPDX-License-Identifier: GPL-2.0
"""A damaged copy is not built again where a snapshot leaves no room for it.

Then the snapshot goes on that machine alone.  And `resize` names only the machine that is away.
"""

import re

import _pool
from _common import expect, refused
from _page import obey, type_on
from _pool import POOL, attach, await_said
from _pool_rescue import copy_of
from _room import await_status
from _shards import REMOVED_SAYS
from _snapshots import listed, snapshot

LAB = {'nodes': 3, 'disk': '128M', 'mem': 384, 'slow': 2}
TIMEOUT = 1200
LONG = True

DAMAGED_SAYS = r'^raftblk.*: .*(votes?|checkpoints?) '


def percent_full(node):
    return next(machine['used_percent'] for machine in _pool.catalog(node)['machines']
                if machine['id'] == node.number)


def damage(n3):
    _pool.down(n3)
    n3.run(f'dd if=/dev/zero of={copy_of(n3, "db")} bs=4k seek=2 count=30 oflag=direct conv=fsync')
    n3.raftblk('up', POOL, check=False, timeout=300)
    _pool.start_tend(n3)


def run(lab):
    n1, _, n3 = lab
    lab.allow(*REMOVED_SAYS, DAMAGED_SAYS)
    _pool.form(lab, size='80M')
    _pool.create(n1, 'db', '--size', '20M', '--log-size', '4M')
    device = attach(n1, 'db')
    n1.run(f'dd if=/dev/urandom of={device} bs=1M count=20 iflag=fullblock oflag=direct',
           timeout=300)
    written = n1.run(f'md5sum <{device}', timeout=120).out
    snapshot(n1, 'create', 'db@monday')
    lab.wait(lambda: percent_full(n3) > 50 and _pool.catalog(n3)['volumes'][0]['used'] > 20 << 20,
             60, 'n3 and the leader to report their room', every=3)

    lab.say('the copy on n3 is damaged, and the snapshot has its blocks')
    old = copy_of(n3, 'db')
    damage(n3)
    await_said(lab, n1, 'the thin pool of n3 has no room to build this copy again')
    lab.sleep(20)
    expect('n3 has made a new copy', 'in place of the old one' in _pool.tend_log(n3), False)
    expect('n3 keeps the old copy', copy_of(n3, 'db'), old)

    said = ' '.join(await_status(n1, '--on').split())
    obey(n1, said.replace('@SNAP', '@monday'), 'snapshot delete')
    expect('the machines that have the snapshot', sorted(listed(n1)['db@monday']), [1, 2])
    lab.wait(lambda: n1.status(POOL)['state'] == 'ok', 300, 'the new copy', every=5)
    expect('what n3 reads', n3.run(f'md5sum <{attach(n3, "db")}', timeout=120).out, written)
    snapshot(n1, 'delete', 'db@monday')

    lab.say('n3 is away')
    snapshot(n1, 'create', 'db@last')
    n3.kill()
    await_said(lab, n1, 'n3 has been away')
    type_on(n1, f'raftblk snapshot delete {POOL}/db@last --on n2')
    refused(n1, f'snapshot delete {POOL}/db@last --on n1', 'no machine that answers', 1)
    said = type_on(n1, f'raftblk resize {POOL}/db 24M', check=False)
    expect('the machines that resize blames', re.findall(r'^  (n\d)', said.err, re.M), ['n3'])
