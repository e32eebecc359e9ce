# SPDX-License-Identifier: GPL-2.0
"""No command frees what may be the last copy of a shard, or starts another machine's copy."""

import _shards
from _common import VOLUME, expect, refused
from _shards import await_copies, balance, copy_path, logical_volumes, places

LAB = {'nodes': 3, 'disk': '64M', 'mem': 256}
TIMEOUT = 900
LONG = True


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_shards.REMOVED_SAYS)
    _shards.form(lab, shards=3, size='12M', copies=1)
    await_copies(lab, n1, 1)
    shard, = (shard for shard, machines in places(n1).items() if machines == {n3.number})
    old = f'{VOLUME}-shard-{shard}'
    former, = (node for node in (n1, n2) if old in logical_volumes(node))
    image = former.run(f'cat {copy_path(shard)}').raw

    n3.kill()
    _shards.await_away(lab, former, n3)
    said = former.raftblk('balance', VOLUME, check=False, timeout=300)
    expect('balance advises to give up the old copy', 'lvremove' in said.out + said.err, False)
    expect('the old copy is kept', old in logical_volumes(former))
    refused(former, f'member remove {VOLUME} {n3.name} --yes', 'shard')

    n3.start()
    _shards.up(n3)
    await_copies(lab, former, 1)
    expect('it says why', 'because the shard has removed that copy' in balance(former))
    expect('the old copy is kept', old in logical_volumes(former), False)

    n3.raftblk('down', VOLUME, '--force', timeout=120)
    n3.run(f'cat >{copy_path(shard)} && sync', input=image, timeout=120)
    refused(n3, f'up {VOLUME}', 'was last used by another machine')
    n3.raftblk('down', VOLUME, '--force', check=False, timeout=120)

    lab.say('the only copy has lost its superblocks')
    n3.run(f'dd if=/dev/zero of={copy_path(shard)} bs=8K count=1 conv=fsync')
    _shards.up(n3)
    refused(n3, f'balance {VOLUME}', f'no copy of shard {shard} answers')
    expect('the copy is kept', old in logical_volumes(n3))
