# SPDX-License-Identifier: GPL-2.0
"""`balance` keeps a shard's old copy while that may have a block which the new one lacks."""

import _bad_block as blocks
import _shards
from _common import DEVICE, VOLUME, expect, refused
from _page import obey
from _shards import await_copies, balance, logical_volumes, places
from _thin_faults import SAYS, go_round

LAB = {'nodes': 2, 'disk': '48M', 'mem': 256, 'slow': 2}
TIMEOUT = 600
LONG = True

AT = 1500           # the block, behind what go_round() writes
LOST_SAYS = r'^raftblk.*: sectors \d+ to \d+ of the volume are (lost|missing)'


def run(lab):
    n1, n2 = lab
    lab.allow(*_shards.REMOVED_SAYS, *SAYS, LOST_SAYS)
    _shards.form(lab, shards=1, size='8M', copies=1)
    await_copies(lab, n1, 1)
    expect('where the shard is', places(n1)[1], {1})
    data = blocks.write_marked(n1, DEVICE, AT)
    go_round(n1, DEVICE)
    blocks.fail_reads(n1, data)

    refused(n2, f'balance {VOLUME} --drain n1', 'lacks 1 block of 4 KiB', 1)
    said = n2.raftblk('balance', VOLUME, check=False, timeout=300).err
    expect('both machines keep the shard', places(n2)[1], {1, 2})
    expect('n1 has its copy', f'{VOLUME}-shard-1' in logical_volumes(n1))
    for node in lab:
        expect(f'the cause on {node.name}', node.status(VOLUME)['cause'], 'lost-blocks')

    obey(n2, ' '.join(said.split()), 'balance', '--drain', 'n1')
    expect('where the shard is after --force', places(n2)[1], {2})
    n1.disks[0].ask('good')
    balance(n1, '--drain', 'n1')
    expect('what the block reads as', blocks.read(n1, DEVICE, AT), None)
    lab.wait(lambda: 'n2 has lost blocks' in n1.status(VOLUME)['why'], 30, 'n1 to name n2')
    blocks.write_marked(n1, DEVICE, AT)
    lab.wait(lambda: n1.status(VOLUME)['state'] == 'ok', 60, 'the volume to be OK')
