# SPDX-License-Identifier: GPL-2.0
"""One machine of a pool: what is refused, a damaged catalog, and a thin pool that fills up."""

from rblab.oracle import Oracle

import _pool
import _room
from _common import bytes_written, expect, refused
from _page import follow
from _pool import POOL, attach, copies, create
from _room import THIN
from _shards import GROUP, logical_volumes

LAB = {'nodes': 1, 'disk': '128M', 'extra_disks': {'b': '256M'}, 'mem': 384}
TIMEOUT = 900
LONG = True

ONE = ('--copies', '1', '--log-size', '4M')


def refuse_pool(n1):
    make = f'create {POOL} --pool --vg {GROUP} --addr {n1.address}'
    n1.run('mv /usr/sbin/thin_check /tmp')
    refused(n1, make, 'install the package thin-provisioning-tools')
    n1.run('mv /tmp/thin_check /usr/sbin')
    n1.run(f'lvm lvcreate --activate n --zero n --name other --size 100M {GROUP}')
    refused(n1, make, 'but a pool needs at least')
    n1.run(f'lvm lvremove --yes {GROUP}/other')
    expect('logical volumes', logical_volumes(n1), {})
    n1.raftblk(*make.split(), timeout=300)
    _pool.start_tend(n1)


def create_any_size(lab, n1):
    for name, size in ('small', '1G'), ('large', '1T'):
        before, begun = bytes_written(n1), lab.clock()
        create(n1, name, '--size', size, '--copies', '1')
        took, wrote = lab.clock() - begun, bytes_written(n1) - before
        lab.say(f'a volume of {size} takes {took:.1f} s, and {wrote >> 10} KiB are written')
        expect(f'{wrote} bytes are no data', wrote < 2 << 20)
        n1.raftblk('delete', f'{POOL}/{name}', timeout=300)


def damage_catalog(lab, n1, oracle):
    root = f'/dev/raftblk{n1.status(POOL)["minor"]}'
    _pool.kill_tend(n1)
    n1.run(f'dd if={root} of=/tmp/catalog bs=4k count=1 iflag=direct && '
           f'yes | dd of={root} bs=4k count=1 iflag=fullblock oflag=direct')
    _pool.start_tend(n1)
    refused(n1, f'create {POOL}/db --size 8M --copies 1', '8 damaged records')
    found = _pool.catalog(n1)
    expect('damaged records, strays', (found['damaged'], len(found['strays'])), (8, 1))
    expect('copies', copies(n1), ['db'])
    oracle.verify(n1)
    _pool.kill_tend(n1)
    n1.run(f'dd if=/tmp/catalog of={root} bs=8k conv=sync oflag=direct')
    _pool.start_tend(n1)


def fill_data(lab, n1, oracle):
    """db has an io-timeout, so its writer fails.  That of the other volume waits."""
    create(n1, 'files', '--size', '8M', *ONE)
    _room.mount(n1, 'files')
    n1.raftblk('set', 'db', 'io-timeout=15s')
    _room.wait_less(n1)
    writer = oracle.write(n1, sequential=True, stop_on_error=True).wait(600)
    expect('the thin pool has filled', writer.errors > 0)
    waiter = _room.begin_writing(n1)
    # A probe that was under way gives its block back, and the percentage is rounded down.
    said = _room.await_status(n1, '2 of 2 volumes have stopped', '(99|100) % full', 'lvextend')
    refused(n1, f'create {POOL}/more --size 8M --copies 1', 'has no room')
    lab.sleep(20)       # longer than the writer of db has waited
    expect('the mounted writer has ended', bool(waiter.ended()), False)
    _room.type_advice(n1, said.replace('DISK', '/dev/vdb'), 'vgextend')
    follow(lab, _pool.THIN_PAGE, 'A full thin pool')
    _room.expect_written(n1, 'files', waiter)
    n1.raftblk('delete', f'{POOL}/files', timeout=300)
    _room.await_status(n1, f'^{POOL} OK')
    lab.say(f'all {oracle.verify(n1, timeout=300)} blocks that were written are there')


def fill_metadata(lab, n1, oracle):
    """Each thin device takes a block of the metadata."""
    n1.run(f'n=1000; while dmsetup message {THIN} 0 create_thin $n; do n=$((n + 1)); done',
           timeout=600)
    _pool.await_said(lab, n1, 'has failed, or is read-only')
    expect('writes that succeed', oracle.write(n1, count=1).wait(600).acks, 0)
    _pool.repair_thin_pool(n1, up_fails=True)
    refused(n1, f'rescue {POOL}/db --yes', 'may have holes')
    follow(lab, _pool.THIN_PAGE, 'Suspect copies')
    oracle.device = attach(n1, 'db')
    oracle.verify(n1, timeout=300)
    expect('writes that fail', oracle.write(n1, count=100).wait(300).errors, 0)


def run(lab):
    n1 = lab.node(1)
    lab.allow(*_room.SAYS)
    _pool.prepare(lab, [n1])
    refuse_pool(n1)
    create_any_size(lab, n1)
    create(n1, 'db', '--size', '1G', *ONE)
    # One block of the thin pool for each write.
    oracle = Oracle(attach(n1, 'db'), blocks=4096, bs=65536, qd=1)
    oracle.write(n1, count=20, no_scan=True).wait(120)
    lab.say('the catalog is overwritten')
    damage_catalog(lab, n1, oracle)
    lab.say('the thin pool fills')
    fill_data(lab, n1, oracle)
    lab.say('its metadata fills')
    fill_metadata(lab, n1, oracle)
