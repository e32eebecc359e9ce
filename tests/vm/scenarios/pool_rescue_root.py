# SPDX-License-Identifier: GPL-2.0
"""recovery-pool.md, word for word: a new pool from one machine, with a power cut; and wipe."""

import _pool
from _common import expect, refused
from _page import commands, follow, type_in
from _pool import POOL, SMALL, attach, copies, create, voters
from _pool_rescue import PAGE, ROOT, attached, check, copy_of, cut_power, interrupt, start, write
from _shards import logical_volumes

LAB = {'nodes': 2, 'disk': '256M', 'mem': 320}
TIMEOUT = 1200
LONG = True

ABSENT = '  - mail on node 2'


def check_other_verbs(node):
    for device in ROOT, copy_of(node, 'web'):
        refused(node, f'clone {device} --addr {node.address} --yes --force', 'pool')
        refused(node, f'release {device} --yes --force', 'pool')
        refused(node, f'rescue {device} --look', 'does not go with')
        refused(node, f'create other {device} --adopt --addr {node.address} --yes',
                'member' if device == ROOT else 'holds a copy')
        expect('convert', 'needs no conversion' in node.raftblk('convert', device).out)
    refused(node, f'wipe {device} --yes', 'frees its copies by itself')
    refused(node, f'rescue {device} --yes', 'not up on this machine')


def rescue_pool(lab, oracles):
    n1, n2 = lab
    old = n1.status(POOL)['uuid']
    down, look, rescue = commands('Rescue the pool', PAGE)
    type_in(lab, [down])
    refused(n1, f'rescue {ROOT} --yes', 'another member is up')
    n2.raftblk('down', POOL, '--force', timeout=120)
    expect('mail is named', ABSENT in type_in(lab, [look]))
    check_other_verbs(n1)
    interrupt(n1, rescue[1])
    start(n1, cut_power(n1))
    expect('mail is named', ABSENT in type_in(lab, [rescue]))
    expect('it is a new pool', n1.status(POOL)['uuid'] != old)
    expect('what is attached', attached(n1), ['db.attached', 'web.attached'])
    for name in 'db', 'web':
        check(n1, name, oracles[name])
    write(n1, 'web', oracles['web'])
    refused(n1, f'attach {POOL}/mail', "has no volume 'mail'")
    root = f'/dev/raftblk{n1.status(POOL)["minor"]}'
    records = n1.run(f'dd if={root} bs=64K count=1 iflag=direct').raw.hex()
    expect('records of the old pool', old.replace('-', '') in records, False)


def bring_in(lab, oracles):
    n1, n2 = lab
    n2.raftblk('up', POOL, timeout=300)
    old = copy_of(n2, 'db')
    follow(lab, PAGE, 'Bring in another machine', after=_pool.stand_in)
    attach(n1, 'mail')
    check(n1, 'mail', oracles['mail'])
    write(n1, 'mail', oracles['mail'])
    refused(n2, f'rescue {old} --yes', "has another volume 'db'")
    n2.raftblk('rescue', old, '--name', 'db2', '--yes', timeout=300)
    attach(n2, 'db2')
    check(n2, 'db2', oracles['db'])
    for name in 'db', 'web':
        lab.wait(lambda: len(voters(n1, name)) == 2, 300, f'a second copy of {name}')
        attach(n2, name)
        check(n2, name, oracles[name])
    lab.wait(lambda: len(voters(n2, 'db2')) == 2, 300, 'a second copy of db2')


def wipe(node):
    node.raftblk('down', POOL, '--force', timeout=120)
    expect('its copies', len(copies(node)), 4)
    refused(node, f'wipe {ROOT}', 'with 4 copies of volumes. For 1 of these')
    node.raftblk('wipe', ROOT, '--yes', timeout=300)
    expect('what is left', (logical_volumes(node), attached(node)), ({}, []))


def run(lab):
    n1, n2 = lab
    _pool.form(lab)
    oracles = {}
    for node, name, count in (n1, 'db', '2'), (n1, 'web', '2'), (n2, 'mail', '1'):
        create(node, name, *SMALL, '--copies', count)
        oracles[name] = write(node, name)
    attach(n1, 'mail')
    rescue_pool(lab, oracles)
    bring_in(lab, oracles)
    wipe(n2)
