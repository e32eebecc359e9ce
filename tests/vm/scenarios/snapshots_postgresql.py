# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL starts from the clones of its data and its journal.  The timer takes a snapshot."""

import _pool
from _common import expect
from _page import follow
from _pool import POOL, attach, create
from _snapshots import PAGE, clone, listed, snapshot
from postgresql import INSTALL, sql

LAB = {'nodes': 1, 'disk': '1G', 'systemd': [1], 'slow': 4, 'mem': 512,
       'packages': ['postgresql-15', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot']}
TIMEOUT = 1800
LONG = True

AS_POSTGRES = ('cd / && PATH=$PATH:/usr/lib/postgresql/15/bin '
               'setpriv --reuid=postgres --regid=postgres --clear-groups ')
START = 'pg_ctl -w -t 600 -D /db/data -l /tmp/postgres.log -o "-c shared_buffers=16MB" start'
# psql prints each number when its transaction has committed.
COUNT = '''exec psql -XAtqU postgres <<END
INSERT INTO noted SELECT coalesce(max(n), 0) + 1 FROM noted RETURNING n \\watch 0.05
END'''
# These write to the data volume whatever the journal has reached.
CHECKPOINTS = "echo 'CHECKPOINT \\watch 0.5' | psql -XAtqU postgres"


def mount(node, data, journal):
    node.run(f'mount /dev/raftblk/{data} /db && mount /dev/raftblk/{journal} /wal', timeout=120)


def stop(node):
    node.run(f'{AS_POSTGRES} pg_ctl -D /db/data -m immediate stop && umount /db /wal', timeout=300)


def install(node):
    for name in 'db', 'wal':
        create(node, name, '--size', '128M', '--log-size', '16M', '--copies', '1')
        node.run(f'mkdir /{name} && mke2fs -q -t ext4 {attach(node, name)}', timeout=120)
    mount(node, 'db', 'wal')
    node.run(f'{INSTALL} mkdir -p /run/postgresql; chown postgres /db /wal /run/postgresql')
    node.run(f'{AS_POSTGRES} initdb -A trust --wal-segsize=4 --waldir=/wal/wal /db/data',
             timeout=600)
    node.run(AS_POSTGRES + START, timeout=600)
    sql(node, 'CREATE TABLE noted (n int)')


def committed(counter):
    return max(map(int, counter.out.splitlines(keepends=True)[:-1]), default=0)


def snapshot_under_load(lab, node):
    """Take @busy.  Return how many transactions had committed before it, and after it."""
    counter = node.spawn(COUNT)
    node.spawn(CHECKPOINTS)
    lab.wait(lambda: committed(counter) > 50, 300, 'some transactions', every=1)
    before = committed(counter)
    lab.say(snapshot(node, 'create', 'db@busy', 'wal@busy').out.strip())
    after = committed(counter)
    lab.wait(lambda: committed(counter) > after + 10, 120, 'later transactions', every=1)
    return before, after


def check_rows(lab, node, before, after):
    """PostgreSQL starts from what is mounted, and has the rows of the snapshot's time."""
    node.run(AS_POSTGRES + START, timeout=600)
    count, highest = map(int, sql(node, 'SELECT count(*), max(n) FROM noted').split('|'))
    lab.say(f'{before} transactions had committed before the snapshot, and the copy has {count}')
    expect('rows without a gap', count, highest)
    expect('it is of the time of the snapshot', before <= count <= after + 10)
    stop(node)


def check_timer(lab, node):
    follow(lab, PAGE, 'On a schedule')
    node.run(f'systemctl is-active raftblk-snapshot@{POOL}-db.timer')
    node.run(f'systemctl start raftblk-snapshot@{POOL}-db.service', timeout=300)
    expect('the series', [name.split('-')[0] for name in listed(node) if '-' in name],
           ['db@nightly', 'db@auto'])


def run(lab):
    n1 = lab.node(1)
    _pool.form_with_systemd(lab, n1)
    install(n1)
    before, after = snapshot_under_load(lab, n1)
    stop(n1)
    for name in 'db', 'wal':
        clone(n1, f'{name}2', f'{name}@busy', '--copies', '1')
        attach(n1, f'{name}2')
    mount(n1, 'db2', 'wal2')
    check_rows(lab, n1, before, after)
    check_timer(lab, n1)
