# SPDX-License-Identifier: GPL-2.0
"""As many shards as the tool accepts, on three machines.  Then one of them is overloaded."""

import os

import _shards
from _common import DEVICE, await_ok, each, expect

LAB = {'nodes': 3, 'disk': '800M', 'mem': 1024, 'slow': 3}
TIMEOUT = 3600
LONG = True

SHARDS = int(os.environ.get('SHARDS', '64'))
# A block in each shard
EACH = f'for mib in $(seq 0 {SHARDS - 1}); do %s || exit; done'
WRITE = f'exec 3<>{DEVICE}; ' + EACH % (
    f'echo $mib | dd of={DEVICE} bs=4k seek=$((mib * 256)) conv=sync,fsync status=none')
READ = EACH % f'dd if={DEVICE} bs=4k skip=$((mib * 256)) count=1 iflag=direct status=none | head -1'
# Real time leaves a twentieth of the processor to all else.
BURN = 'chrt -f 2 timeout 30 chrt -f 1 sh -c "while :; do :; done"; true'


def well(lab):
    for node in lab:
        await_ok(node, 120, every=3)


def run(lab):
    n1, n2, n3 = lab
    _shards.make_groups(lab)
    _shards.create(n1, shards=SHARDS, size=f'{4 * SHARDS}M')
    lab.say('both others join at once')
    for node in n2, n3:
        _shards.join(node, n1, '--no-wait')
    each((n2, n3), _shards.balance)
    well(lab)
    lab.say('all are well')
    n1.run(WRITE, timeout=600)

    lab.say('n2 is overloaded')
    burning = n2.spawn(BURN)
    n1.run(READ, check=False, timeout=600)      # all shards wake up
    burning.wait(300)
    well(lab)
    lab.say('all are well again')
    expect('the blocks', n2.run(READ, timeout=600).out.split(), [str(i) for i in range(SHARDS)])
