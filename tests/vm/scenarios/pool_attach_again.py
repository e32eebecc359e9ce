# SPDX-License-Identifier: GPL-2.0
"""A machine returns, and attaches before its tend has seen that a volume was replaced."""

import _pool
from _common import expect, refused
from _pool import POOL, attach, create
from _snapshots import snapshot

LAB = {'nodes': 3, 'disk': '192M', 'mem': 320}
TIMEOUT = 900
LONG = True

ROLLED_BACK = 'db', 'early'
MADE_AGAIN = 'web'
NAMES = *ROLLED_BACK, MADE_AGAIN
FILE = '/etc/raftblk/db.attached'
UNKNOWN = '12345678-1234-4234-8234-123456789012'


def write(node, name, text):
    node.run(f'dd of={attach(node, name)} bs=4k conv=sync,fsync', input=text, timeout=120)


def read(node, name):
    return node.run(f'dd if={attach(node, name)} bs=4k count=1 iflag=direct | head -c 3',
                    timeout=120).out


def replace_volumes(lab, node):
    _pool.await_said(lab, node, 'n3')
    for name in ROLLED_BACK:
        snapshot(node, 'rollback', f'{name}@one', '--force')
    node.raftblk('delete', f'{POOL}/{MADE_AGAIN}', '--detach', '--yes', '--force', timeout=300)
    create(node, MADE_AGAIN, *_pool.SMALL, '--copies', '2')
    write(node, MADE_AGAIN, 'one')


def unknown_volume_stays(node):
    """The catalog does not say that this volume is deleted.  It may only have lost the record."""
    before = node.run(f'cat {FILE}').out
    node.run(f"sed -i 's/uuid=[^ ]*/uuid={UNKNOWN}/' {FILE}")
    refused(node, ['attach', f'{POOL}/db'], 'an earlier volume')
    expect('the volume in the file', UNKNOWN in node.run(f'cat {FILE}').out)
    node.run(f'cat >{FILE}', input=before)


def run(lab):
    n1, _, n3 = lab
    _pool.form(lab)
    for name in NAMES:
        create(n1, name)
        write(n3, name, 'one')
    for name in ROLLED_BACK:
        snapshot(n1, 'create', f'{name}@one')
    for name in NAMES:
        write(n3, name, 'two')
    old = {name: n3.status(name)['uuid'] for name in NAMES}
    _pool.down(n3)
    replace_volumes(lab, n1)

    n3.raftblk('up', POOL, timeout=300)
    lab.wait(lambda: n3.status(POOL)['quorum'], 120, 'the pool to have n3 back', every=1)
    unknown_volume_stays(n3)
    # During a boot, the pool answers before all of its devices are up.
    n3.raftblk('down', f'{POOL}/early', '--force', timeout=120)
    for name in 'db', MADE_AGAIN:
        expect(f'the old device of {name} is up', n3.status(name)['uuid'], old[name])
    for name in NAMES:
        said = n3.raftblk('attach', f'{POOL}/{name}', timeout=120).err
        expect(f'attach says why a device ends ({said})', 'rolled back or made again' in said)
        expect(f'the content of {name}', read(n3, name), 'one')
        write(n3, name, 'new')
    expect('what the next attach says', n3.raftblk('attach', f'{POOL}/db', timeout=120).err, '')

    _pool.start_tend(n3)
    _pool.await_ok(lab, n1)
    for node in n1, n3:
        expect(f'what {node.name} reads', [read(node, name) for name in NAMES], ['new'] * 3)
