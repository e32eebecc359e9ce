# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL starts in another pool, from the backups of one snapshot of its two volumes."""

import _pool
from _common import expect
from _page import type_on
from _pool import POOL
from _snapshots import snapshot
from postgresql import sql
from snapshots_postgresql import (AS_POSTGRES, CHECKPOINTS, COUNT, START, committed, install, mount,
                                  stop)

LAB = {'nodes': 1, 'disk': '1G', 'extra_disks': {'b': '1G'}, 'systemd': [1], 'slow': 4, 'mem': 512,
       'packages': ['postgresql-15', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot']}
TIMEOUT = 1800
LONG = True

VOLUMES = 'db', 'wal'


def back_up(lab, node):
    """Return how many transactions had committed before the snapshot, and after it."""
    counter = node.spawn(COUNT)
    node.spawn(CHECKPOINTS)
    lab.wait(lambda: committed(counter) > 50, 300, 'some transactions', every=1)
    before = committed(counter)
    snapshot(node, 'create', 'db@monday', 'wal@monday')
    after = committed(counter)
    lab.wait(lambda: committed(counter) > after + 10, 120, 'later transactions', every=1)
    for name in VOLUMES:
        type_on(node, f'mkdir -p /backup/{name} && '
                f'raftblk backup {POOL}/{name}@monday /backup/{name}')
    return before, after


def restore_elsewhere(node):
    """Only the files are left of the first pool."""
    for name in VOLUMES:
        node.raftblk('detach', f'{POOL}/{name}', timeout=120)
    node.raftblk('down', POOL, timeout=300)
    type_on(node, 'vgcreate other /dev/vdb && '
            f'raftblk create spare --pool --vg other --addr {node.address}')
    for name in VOLUMES:
        type_on(node, f'raftblk restore /backup/{name} spare/{name} --copies 1 && '
                f'raftblk attach spare/{name}')


def run(lab):
    n1 = lab.node(1)
    n1.push_program('/usr/bin/qemu-img')
    _pool.form_with_systemd(lab, n1)
    install(n1)
    before, after = back_up(lab, n1)
    stop(n1)
    restore_elsewhere(n1)
    mount(n1, *VOLUMES)
    n1.run(AS_POSTGRES + START, timeout=600)
    count, highest = map(int, sql(n1, 'SELECT count(*), max(n) FROM noted').split('|'))
    lab.say(f'{before} transactions had committed before the snapshot, and the restore has {count}')
    expect('rows without a gap', count, highest)
    expect('it is of the time of the snapshot', before <= count <= after + 10)
    stop(n1)
