# SPDX-License-Identifier: GPL-2.0
"""The disk with the writer's root fails.  Its program and its copies go on, but lead no shard."""

from rblab.oracle import Oracle

import _shards
from _common import DEVICE, VOLUME, expect
from _shards import GROUP
from shards_trouble import DISK_SAYS

LAB = {'nodes': 3, 'disk': '64M', 'mem': 256}
TIMEOUT = 900
LONG = True

SHARDS = 3


def leading(node):
    return {holder['machine'] for group in node.status(VOLUME)['groups']
            for holder in group['holders'] if holder['leads']}


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*DISK_SAYS)
    _shards.form(lab, shards=SHARDS, size='12M')
    lab.wait(lambda: n2.number in leading(n1), 60, 'n2 to lead a shard')
    oracle = Oracle(DEVICE, blocks=SHARDS * 256, qd=2)
    writer = oracle.write(n2, pause=5000)
    writer.wait_acks(50, 120)

    n2.run(f'DM_DISABLE_UDEV=1 dmsetup wipe_table --force {GROUP}-{VOLUME}--root')
    n1.raftblk('set', VOLUME, 'rate-min=8M', timeout=120)      # a write to the root
    lab.wait(lambda: n2.status(VOLUME)['fault'], 60, 'the root of n2 to stop')
    lab.wait(lambda: n2.number not in leading(n1), 60, 'n2 to hand its shards over')
    writer.wait_acks(writer.acks + 50, 120)
    _shards.await_copies(lab, n2)
    _shards.await_away(lab, n1, n2)
    expect('errors', writer.stop().errors, 0)
    oracle.verify(n3)
