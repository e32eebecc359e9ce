# SPDX-License-Identifier: GPL-2.0
"""A read repairs a bad sector although a snapshot shares its chunk, and keeps the neighbours."""

import _bad_block as blocks
import _pool
from _common import expect
from _pool import POOL
from _snapshots import snapshot
from backup import MIB, Volume

LAB = {'nodes': 2, 'disk': '128M', 'slow': 2}
TIMEOUT = 900
LONG = True
DEBUG = True

SAYS = (r'I/O error,? (on )?dev ', r'^raftblk.*failed: error 5; check the disk',
        r'^raftblk.*were rewritten with data from another member')
BAD = 37        # a block inside the first chunk


def run(lab):
    n1, n2 = lab
    lab.allow(*SAYS)
    _pool.form(lab)
    _pool.create(n1, 'db', *_pool.SMALL, '--copies', '2')
    _pool.await_whole(lab, n1, 1)
    volume = Volume(n1, _pool.attach(n1, 'db'), 8 * MIB)
    volume.write(0, MIB // 2)
    volume.write(2 * MIB, 5 * MIB)      # The log goes round.
    snapshot(n1, 'create', 'db@before')
    blocks.fail_reads(n2, bytes(volume.data[BAD * blocks.BLOCK:][:blocks.BLOCK]))
    device = _pool.attach(n2, 'db')

    def read():
        return n2.run(f'dd if={device} bs=256k count=4 iflag=direct', timeout=300).raw
    expect('the read', read() == volume.data[:MIB])
    lab.wait(lambda: n2.status(f'{POOL}/db')['stats']['repaired'] == 1, 30, 'the repair', every=1)
    hits = n2.disks[0].hits()
    expect('the next read', read() == volume.data[:MIB])
    expect('reads of the bad sector', n2.disks[0].hits(), hits)

    volume.write((BAD + 1) * blocks.BLOCK, blocks.BLOCK)
    expect('a read after a write beside it', read() == volume.data[:MIB])
    n1.raftblk('verify', f'{POOL}/db', timeout=300)
    _pool.await_ok(lab, n2)
    lab.kill()
