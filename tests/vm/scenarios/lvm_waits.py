# SPDX-License-Identifier: GPL-2.0
"""Plain commands of LVM end while volumes wait, and a volume group on a volume stays."""

import re

import _pool
import _room
import _thin_faults
from _common import each, expect
from _page import type_on
from _pool import POOL, attach, create
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '128M', 'mem': 256}
TIMEOUT = 900
LONG = True

NO_MEMORY = '/sys/module/raftblk/parameters/inject_no_memory'


def groups(node):
    """As a monitor asks.  The name of the command matters."""
    return node.run('ln -sf $(which lvm) /tmp/vgs && /tmp/vgs --noheadings -o name',
                    timeout=120).out.split()


def threads(node, device):
    return node.run(f'grep -lx {device[5:]} /proc/[0-9]*/comm', check=False).out.split()


def thin_pools_fill(lab):
    n1, n2, _ = lab
    device = attach(n1, 'db')
    before = threads(n1, device)
    each([n1, n2], _room.add_thin, 'filler')
    each([n1, n2], _room.fill_up)
    n1.run(f'echo 1 >{NO_MEMORY}')
    writer = _room.begin_writing(n1)
    lab.wait(lambda: n1.status('db')['node_id'] > _pool.MACHINE_IDS, 120,
             'the device to move without free memory', every=3)
    n1.run(f'echo 0 >{NO_MEMORY}')
    after = threads(n1, device)
    expect('the client has the thread that is named after the device',
           len(after) == 1 and after != before)

    _room.await_status(n1, r'n1 \(stopped\), n2 \(stopped\)')
    reader = n1.spawn(f'dd if={device} of=/dev/null bs=128k count=1 iflag=direct')
    expect('LVM lists the thin pool\'s group', GROUP in groups(n1))
    expect('other programs have ended', [bool(p.ended()) for p in (writer, reader)], [False] * 2)
    for node in n1, n2:
        type_on(node, f'lvm lvextend --extents +50%FREE {GROUP}/{POOL}-thin', timeout=120)
    reader.wait(40 * lab.patience(), check=True)
    _room.expect_written(n1, 'db', writer)
    expect('the groups afterwards', groups(n1), ['data', GROUP])
    for node in n1, n2:
        type_on(node, f'lvm lvremove --yes {GROUP}/filler')
    _pool.await_ok(lab, n1)


def zeroing_ends_everywhere(lab):
    n1 = lab.node(1)
    holder = n1.spawn(f'exec sleep 9999 3<>{attach(n1, "db")}')
    each(lab, type_on, f'lvm lvchange --zero n {GROUP}/{POOL}-thin')
    for node in lab:
        _pool.await_said(lab, node, 'lvchange --zero y')
    expect('LVM lists the thin pool\'s group', GROUP in groups(n1))
    for node in lab:
        said = ' '.join(type_on(node, f'raftblk status {POOL}', check=False).out.split())
        type_on(node, 'lvm ' + re.search("'(lvchange --zero y[^']*)'", said)[1], timeout=120)
        expect('the thin pool zeroes',
               'skip_block_zeroing' not in node.run(f'dmsetup table {_room.THIN}').out)
    holder.kill()
    type_on(n1, f'raftblk status {POOL}', check=False)


def run(lab):
    lab.allow(*_room.SAYS, *_thin_faults.SAYS)
    n1 = _pool.form(lab, size='96M')
    create(n1, 'db')
    create(n1, 'pv')
    _room.mount(n1, 'db')
    type_on(n1, f'lvm vgcreate data {attach(n1, "pv")}')
    type_on(n1, 'lvm lvcreate --name db --size 4M --zero n data')
    expect('the groups', groups(n1), ['data', GROUP])
    thin_pools_fill(lab)
    zeroing_ends_everywhere(lab)
    lab.kill()
