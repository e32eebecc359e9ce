# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL starts in another pool, from the backups of one snapshot of its two volumes."""

import _pool
from _page import type_on
from _pool import POOL
from snapshots_postgresql import check_rows, install, mount, snapshot_under_load, stop

LAB = {'nodes': 1, 'disk': '1G', 'extra_disks': {'b': '1G'}, 'systemd': [1], 'slow': 4, 'mem': 512,
       'packages': ['postgresql-15', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot']}
TIMEOUT = 1800
LONG = True

VOLUMES = 'db', 'wal'


def back_up(node):
    for name in VOLUMES:
        type_on(node, f'mkdir -p /backup/{name} && '
                f'raftblk backup {POOL}/{name}@busy /backup/{name}')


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
    before, after = snapshot_under_load(lab, n1)
    back_up(n1)
    stop(n1)
    restore_elsewhere(n1)
    mount(n1, *VOLUMES)
    check_rows(lab, n1, before, after)
