# SPDX-License-Identifier: GPL-2.0
"""recovery-pool.md of the last release works with today's tool."""

from rblab.release import page, releases

import _pool
from _common import expect, refused
from _page import follow
from _pool import POOL, SMALL, attach, copies, create, voters
from _pool_rescue import check, write

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320}
TIMEOUT = 1200
LONG = True
VARIANTS = {
    'released_pages_rescue_0_3': {
        'TITLE': "recovery-pool.md of release 0.3 works with today's tool.",
        'ARGS': {'version': '0.3'}},
}


def damage_record(lab, name):
    n1 = lab.node(1)
    root = f'/dev/raftblk{n1.status(POOL)["minor"]}'
    at = n1.run(f'dd if={root} bs=64K count=1 iflag=direct').raw.index(f'{name}\0'.encode())
    damage = f'printf X | dd of={root} bs=1 seek={at} conv=notrunc,fsync'
    lab.wait(lambda: not n1.run(damage, check=False).rc, 60, 'the catalog to be free')


def run(lab, version=releases.LAST.version):
    n1, n2, n3 = lab
    _pool.form(lab)
    oracles = {}
    for node, name, count in (n1, 'web', '3'), (n2, 'mail', '1'), (n1, 'db', '2'):
        create(node, name, *SMALL, '--copies', count)
        oracles[name] = write(node, name)
    expect('copies of n3', copies(n3), ['db', 'web'])

    damage_record(lab, 'web')
    refused(n2, f'attach {POOL}/web', 'damaged record')
    released = page(releases.BY_VERSION[version].commit, 'recovery-pool.md')
    follow(lab, released, 'Write a record again')
    attach(n2, 'web')
    check(n2, 'web', oracles['web'])

    n3.kill()
    lab.wait(lambda: not n1.run(f'raftblk rescue /dev/vg/{POOL}-db-* --dry-run', check=False,
                                timeout=300).rc, 120, 'the pool to miss n3', every=2)
    follow(lab, released, 'Rescue a volume')
    check(n1, 'db', oracles['db'])
    lab.wait(lambda: voters(n1, 'db') == [1, 2], 300, 'the second copy', every=2)

    n2.raftblk('down', POOL, '--force', timeout=120)
    follow(lab, released, 'Rescue the pool')
    _pool.start_tend(n1)
    n2.raftblk('up', POOL, timeout=300)
    follow(lab, released, 'Bring in another machine', after=_pool.stand_in)
    for name, oracle in oracles.items():
        attach(n1, name)
        check(n1, name, oracle)
