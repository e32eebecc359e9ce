# SPDX-License-Identifier: GPL-2.0
"""No copy leaves a pool's volume while it may have a block that the others lack.

A machine whose data disk fails is not OK either.
"""

import _pool
import _bad_block as blocks
from _common import expect, refused
from _page import obey, type_on
from _pool import POOL, SMALL, attach, await_ok, await_said, copies
from _shards import GROUP
from _thin_faults import SAYS, go_round

LAB = {'nodes': 2, 'disk': '128M', 'mem': 384, 'slow': 2}
TIMEOUT = 1200
LONG = True

SOLO = f'{POOL}/solo'
AT = 1500           # the block, behind what go_round() writes
LOST_SAYS = (r'^raftblk.*: sectors 12000 to 12007 of the volume are (lost|missing)',
             r'^raftblk.*: .*(repaired|rewritten|cannot be read)')


def write(n1, device):
    data = blocks.write_marked(n1, device, AT)
    go_round(n1, device)
    return data


def move_waits(lab, n1, n2, device):
    lab.say('the only copy cannot read a block during its move')
    data = write(n1, device)
    blocks.fail_reads(n1, data)
    refused(n1, f'balance {SOLO} --from n1 --to n2',
            f'lost 1 block of 4 KiB, from byte {AT * blocks.BLOCK} on', 1)
    for node in lab:
        await_said(lab, node, 'the old copy on n1 stays')
        expect(f'the copies on {node.name}', copies(node), ['solo'])
    refused(n2, f'balance {SOLO} --from n1 --to n2 --dry-run', 'keeps its old copy', 1)

    lab.say('the disk reads it again, and the move ends')
    n1.disks[0].ask('good')
    lab.wait(lambda: not copies(n1), 300, 'n1 to free its copy', every=5)
    expect('the block is whole', blocks.read(n1, device, AT) == data)
    await_ok(lab, n1)


def fewer_copies(lab, n1, device):
    lab.say('the copy that stays cannot read a block, and nobody knows yet')
    type_on(n1, f'raftblk set {SOLO} copies=2')
    data = write(n1, device)
    n1.disks[0].lose(blocks.find(n1, data), blocks.BLOCK)
    type_on(n1, f'raftblk set {SOLO} copies=1 --yes')
    expect('n1 has the copy', copies(n1), ['solo'])
    expect('the block is whole', blocks.read(n1, device, AT) == data)
    return data


def forced(lab, n1, n2, device, data):
    lab.say('a drain waits too, until the user gives the block up')
    blocks.fail_reads(n1, data)
    said = type_on(n2, f'raftblk balance {POOL} --drain n1', check=False)
    expect('the exit code of the drain', said.rc, 4)
    expect('n1 keeps its copy', copies(n1), ['solo'])
    obey(n2, ' '.join(said.err.split()), f'balance {SOLO}')
    lab.wait(lambda: not copies(n1), 60, 'n1 to free its copy', every=3)
    n1.disks[0].ask('good')
    expect('what the block reads as', blocks.read(n1, device, AT), None)
    for node in lab:
        await_said(lab, node, 'the copy on n2 has lost 1 block')
    type_on(n2, f'raftblk balance {POOL} --undrain n1')
    write(n1, device)
    await_ok(lab, n1)


def disk_fails(lab, n1, n2):
    lab.say('the data disk of n2 fails')
    n1.raftblk('detach', SOLO)
    _pool.down(n2)
    _, sectors, _, _, start = n2.run(f'dmsetup table {GROUP}-{POOL}--thin_tdata').out.split()
    n2.disks[0].ask(f'fail {int(start) * 512} {int(sectors) * 512} rw')
    n2.raftblk('up', POOL, check=False, timeout=300)
    _pool.start_tend(n2)
    await_said(lab, n1, 'the disk below the thin pool of n2 gives errors')
    n2.disks[0].ask('good')
    await_ok(lab, n1)


def run(lab):
    n1, n2 = lab
    lab.allow(*SAYS, *LOST_SAYS)
    _pool.form(lab)
    _pool.create(n1, 'solo', *SMALL, '--copies', '1')
    device = attach(n1, 'solo')
    move_waits(lab, n1, n2, device)
    forced(lab, n1, n2, device, fewer_copies(lab, n1, device))
    disk_fails(lab, n1, n2)
