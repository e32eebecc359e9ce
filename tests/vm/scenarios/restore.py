# SPDX-License-Identifier: GPL-2.0
"""raftblk restore makes a whole, thin volume, or none with that name.

tests/tool/restore.sh has the bad chains.
"""

import hashlib
import json
import lzma
import pathlib

from rblab import paths

import _pool
from _common import expect, expect_refusal, refused
from _page import obey, show, type_on
from _pool import POOL, attach, create
from _snapshots import listed
from backup import MIB, Volume

LAB = {'nodes': 3, 'disk': '512M', 'slow': 2}
TIMEOUT = 1200
LONG = True

DIR = '/backup/db'
RELEASED = pathlib.Path(paths.TOP, 'tests/release/images/81531be7')
# This qemu-img writes a part of the data, and waits for /tmp/go.
HELD = '''#!/bin/sh
for target; do :; done
head -c 4096 /tmp/front | dd of=$target conv=fsync 2>/dev/null
touch /tmp/held
until [ -e /tmp/go ]; do sleep 0.5; done
exec /usr/bin/qemu-img "$@"
'''


def restore(name, *options):
    return ' '.join(['restore', DIR, f'{POOL}/{name}', '--log-size', '4M', *options])


def checksum(node, name):
    return node.run(f'head -c {8 * MIB} {attach(node, name)} | sha256sum', timeout=120).out[:64]


def holds(node, name, volume):
    expect(f'the data of {name}', checksum(node, name), hashlib.sha256(volume.data).hexdigest())


def has_only(node, *names):
    expect('the volumes', sorted(_pool.places(node)), sorted(names))
    expect('the snapshots', listed(node), {})


def begin_held(node, name, *options):
    node.run('rm -f /tmp/go /tmp/held')
    command = node.spawn('echo $$ >/tmp/pid; PATH=/hook:$PATH exec raftblk '
                         + restore(name, *options))
    node.lab.wait(lambda: not node.run('test -e /tmp/held', check=False).rc, 120, 'qemu-img',
                  every=1)
    return command


def fails(command, why):
    command.wait(300)
    show(command.err)
    expect_refusal(command, why, 1)


def prepare(node):
    """Return a volume that is larger than the thin pool, and has two backups."""
    node.push_program('/usr/bin/qemu-img')
    node.run(f'mkdir -p /hook {DIR} && cat >/hook/qemu-img && chmod +x /hook/qemu-img', input=HELD)
    create(node, 'db', '--size', '10G', '--block-size', '512', '--log-size', '4M', '--copies', '1')
    volume = Volume(node, attach(node, 'db'), 8 * MIB)
    for at in 0, 5 * MIB:
        volume.write(at, MIB)
        node.raftblk('backup', f'{POOL}/db', DIR, timeout=300)
    node.run('cat >/tmp/front', input=bytes(volume.data[:4096]))
    return volume


def whole_and_thin(lab, volume):
    n1, n2, _ = lab
    type_on(n1, f'raftblk backups {DIR} --check')
    type_on(n1, f'raftblk restore {DIR}/0002.qcow2 {POOL}/db2')
    has_only(n1, 'db', 'db2')
    holds(n2, 'db2', volume)
    status = n2.status('db2')
    expect('size and block size', (status['size'], status['block_size']), (10 << 30, 512))
    expect('its copies', _pool.voters(n2, 'db2'), [1, 2, 3])
    Volume(n2, status['device'], MIB).write(0, 4096)
    n2.raftblk('delete', f'{POOL}/db2', timeout=300)


def refusals(lab, volume):
    n1 = lab.node(1)
    volume.write(2 * MIB, 4096)
    refused(n1, restore('db', '--force'), 'overwrites none', 1)
    holds(n1, 'db', volume)
    n1.raftblk('backup', f'{POOL}/db', DIR, timeout=300)
    refused(n1, restore('new', '--copies', '4'), f'{POOL}/new needs 4 machines', 1)
    refused(n1, f'restore {DIR} {POOL}/new --log-size 256M', 'needs up to', 1)
    n1.run(f'cp -a {DIR} /tmp/bad && echo damage | dd of=/tmp/bad/0002.qcow2 bs=64k seek=6 '
           'conv=notrunc')
    refused(n1, f'restore /tmp/bad {POOL}/new', '0002.qcow2 is damaged', 1)
    has_only(n1, 'db')


def signal(lab, _):
    n1 = lab.node(1)
    command = begin_held(n1, 'new', '--copies', '1')
    refused(n1, restore('new'), 'another restore runs', 1)
    has_only(n1, 'db', 'restoring-new')
    n1.run('kill $(cat /tmp/pid)')
    fails(command, 'nothing is left')
    has_only(n1, 'db')


def name_is_taken_meanwhile(lab, volume):
    """The data goes to another machine, so n1 writes as a client."""
    n1 = lab.node(1)
    command = begin_held(n1, 'new', '--copies', '1', '--on', 'n2')
    create(n1, 'new', *_pool.SMALL, '--copies', '1')
    n1.run('touch /tmp/go')
    fails(command, 'already')
    holds(n1, 'new', Volume(n1, None, 8 * MIB))
    n1.raftblk('delete', f'{POOL}/new', timeout=300)
    type_on(n1, command.err.partition('To finish the restore:\n')[2])
    holds(n1, 'new', volume)
    has_only(n1, 'db', 'new')


def power_cut(lab, _):
    """Another machine begins again, with a chain of release 0.3."""
    n1, n2, _ = lab
    begin_held(n1, 'cut')
    n1.kill()
    n2.push_program('/usr/bin/qemu-img')
    n2.run(f'mkdir -p {DIR} && tar -xC {DIR}', timeout=120,
           input=lzma.decompress((RELEASED / 'pool.tar.xz').read_bytes()))
    lab.wait(lambda: any(one['away'] for one in (_pool.catalog(n2) or {}).get('machines', [])),
             120, 'n1 to be away', every=2)
    refused(n2, f'attach {POOL}/cut', 'has no volume', 1)
    said = type_on(n2, f'raftblk {restore("cut")}', check=False)
    obey(n2, said.err, 'delete')
    type_on(n2, f'raftblk {restore("cut")}')
    recorded = json.loads((RELEASED / 'pool.json').read_text())['backups']['0003.qcow2']
    expect('the data of 0.3', checksum(n2, 'cut'), recorded['sha256'])
    n1.start()
    _pool.up(n1)
    _pool.await_whole(lab, n1, 3, timeout=200)
    has_only(n1, 'db', 'new', 'cut')


def run(lab):
    volume = prepare(_pool.form(lab))
    for part in whole_and_thin, refusals, signal, name_is_taken_meanwhile, power_cut:
        lab.say(part.__name__.replace('_', ' '))
        part(lab, volume)
