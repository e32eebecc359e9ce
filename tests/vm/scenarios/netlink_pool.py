# SPDX-License-Identifier: GPL-2.0
"""The netlink commands reach a pool's volume from a machine without a copy, and only on purpose."""

import uuid

import _pool
from _common import expect
from _netlink import Netlink, without_tcp
from _pool import POOL

LAB = {'nodes': 2, 'disk': '128M', 'slow': 2}
TIMEOUT = 600

MACHINE_IDS = 2000000


def run(lab):
    n1, n2 = lab
    lab.allow(r'^raftblk.*fence')
    _pool.form(lab)
    _pool.create(n1, 'db', *_pool.SMALL, '--copies', '1')
    db = uuid.UUID(n1.status(f'{POOL}/db')['uuid']).bytes
    nl = Netlink(n2, POOL)
    listed = nl.do('member-list', uuid=db)
    expect('the members', ([m['machine'] for m in listed['member']], listed['next-id']), ([1], 2))
    nl.refuses('unreachable', 'member-list', uuid=bytes(16))
    Netlink(n1, POOL).do('member-list', uuid=db)
    lab.sleep(1)
    expect('a member takes itself for removed', n1.status(f'{POOL}/db')['removed'], False)

    lab.say('a program that knows only plain volumes changes nothing')
    for command in 'member-remove', 'fence':
        nl.rejects('one-group', command, node_id=1)
        nl.rejects('one-group', command, uuid=db, node_id=1)
    nl.rejects('node-id', 'fence', uuid=db, one_group=True, node_id=MACHINE_IDS + 1000001)
    nl.refuses('last-copy', 'member-remove', uuid=db, one_group=True, node_id=1)

    lab.say('fences')
    write = f'dd if=/dev/zero of={_pool.attach(n2, "db")} bs=4k count=1 oflag=direct'
    nl.do('fence', uuid=db, one_group=True, node_id=MACHINE_IDS + 2)
    expect('a fenced machine writes', n2.run(write, check=False).rc == 0, False)
    without_tcp(n2, f'unfence {POOL}/db n2')
    without_tcp(n2, f'fence {POOL}/db n1')
    nl.refuses('fenced', 'unfence', uuid=db, one_group=True, node_id=1, fenced_at=0)
    n2.run(write)
