# SPDX-License-Identifier: GPL-2.0
"""A mounted writer waits while two of three thin pools are full, until a volume is deleted."""

import _pool
import _room
from _common import each, expect
from _page import type_on
from _pool import POOL, attach, create
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '128M', 'mem': 256}
TIMEOUT = 600


def fill_exactly(node):
    """No write has failed yet, so the thin pool holds the next ones back for a minute."""
    used, total = node.run(f'dmsetup status {_room.THIN}').out.split()[5].split('/')
    node.run(f'dd if=/dev/zero of=/dev/{GROUP}/filler bs=64k count={int(total) - int(used) - 2} '
             'oflag=direct', timeout=120)


def run(lab):
    lab.allow(*_room.SAYS)
    _pool.form(lab, size='80M')
    n1, n2, n3 = lab
    create(n1, 'junk', '--size', '12M', '--log-size', '4M')
    create(n1, 'db')
    n3.run(f'yes | dd of={attach(n3, "junk")} bs=1M count=12 iflag=fullblock oflag=direct')
    _room.mount(n1, 'db')
    each([n1, n2], _room.add_thin, 'filler')
    _room.fill_up(n1)
    fill_exactly(n2)
    writer = _room.begin_writing(n1)
    _room.await_status(n3, f'^{POOL} STOPPED', r'n1 \(stopped\)', 'n1 is (99|100) % full')
    expect('the writer has ended', bool(writer.ended()), False)
    type_on(n3, f'raftblk delete {POOL}/junk --yes')
    _room.expect_written(n1, 'db', writer)
    _room.await_status(n1, f'^{POOL} OK')
