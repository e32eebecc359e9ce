# SPDX-License-Identifier: GPL-2.0
"""A thin pool of 0.3 does not zero, and was repaired.  Status warns, and its way out works."""

from rblab.release import Release, releases

import _pool
from _common import each, expect
from _page import commands, type_on
from _pool import POOL, attach, await_said, create
from _pool_rescue import copy_of, cut_power, start
from _release import all_ok
from _shards import GROUP
from _thin_faults import holds, write

LAB = {'nodes': 2, 'disk': '256M', 'mem': 320}
TIMEOUT = 600
LONG = True

DB = f'{POOL}/db'
WAY_OUT = ('lvchange --zero', 'raftblk transfer', 'raftblk verify', 'lvremove')


def suspects(node):
    return node.run('lvm lvs --noheadings -o lv_name,lv_tags').out.count('raftblk_suspect')


def spoil(n2):
    """Drop a block of db, as a repair may.  It has more blocks than `verify --repair` takes."""
    n2.raftblk('down', POOL, timeout=300)
    copy = copy_of(n2, 'db')
    data = n2.run(f"raftblk dump {copy} --json | grep -m1 data_start | tr -dc 0-9").out
    n2.run(f'blkdiscard --force -o {int(data) * 512 + (1 << 20)} -l 2M {copy}')
    type_on(n2, f'lvm lvcreate --size 4M --name {POOL}-thin_meta0 {GROUP}')
    type_on(n2, f'lvm lvchange --zero n {GROUP}/{POOL}-thin')
    _pool.up(n2)


def run(lab):
    n1, n2 = lab
    lab.allow(r'^raftblk.*: (node \d+ differs in sectors|verify has ended)',
              r'differed from another member, and were rewritten')
    each(lab, Release(lab, releases.BY_VERSION['0.3'].commit).install)
    _pool.form(lab)
    create(n2, 'one', *_pool.SMALL, '--copies', '1')
    create(n1, 'db', *_pool.SMALL, '--copies', '2')
    only, = (node for node in lab if 'one' in _pool.copies(node))
    expect('the only copy is on n2', only is n2)
    write(n2, attach(n2, 'one'), 1, 'o')
    db = attach(n1, 'db')
    for mib in 1, 2:
        write(n1, db, mib, 'd')
    lab.wait(lambda: n2.status(DB)['checkpoint'] == n1.status(DB)['last'], 60, 'a checkpoint')
    spoil(n2)

    lab.say('the package brings the new tool, and restarts tend')
    new = Release(lab)
    each(lab, new.install_tool)
    _pool.kill_tend(n2)
    n2.raftblk('up', POOL, check=False, timeout=300)
    _pool.start_tend(n2)
    await_said(lab, n2, 'become suspect when n2 restarts')
    lab.wait(lambda: 'zero' in _pool.tend_log(n2), 60, 'tend to look at the thin pool')
    expect('suspects before the restart', suspects(n2), 0)
    advice = ' '.join(type_on(n2, f'raftblk status {POOL}', check=False).out.split())
    for words in (f'lvchange --zero y {GROUP}/{POOL}-thin', f'transfer {POOL}/NAME OTHER',
                  f'verify {POOL}/NAME --rewrite n2', f'lvremove {GROUP}/{POOL}-thin_meta0'):
        expect(f'status advises {words!r}', words in advice)

    for who, command in commands('From 0.3', 'upgrading.md'):
        if any(words in command for words in WAY_OUT):
            type_on(lab.node(int(who[1])), command)
    all_ok(lab, POOL)

    lab.say('n2 restarts with the new module')
    old_id = n2.status(DB)['node_id']
    new.install(n2)
    n2.raftblk('down', POOL, timeout=300)
    n2.run(['sync', n2.device])     # A shutdown flushes the disk, and LVM does not.
    start(n2, cut_power(n2))
    all_ok([n2], POOL)
    expect('suspects after the restart', suspects(n2), 0)
    expect('the copy of db is the same member', n2.status(DB)['node_id'], old_id)
    expect('the only copy has its data', holds(n2, n2.status('one')['device'], 1, 'o'))
    n1.raftblk('verify', DB, timeout=120)
    expect('db has its data', holds(n1, db, 1, 'd') and holds(n1, db, 2, 'd'))
