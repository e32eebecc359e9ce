# SPDX-License-Identifier: GPL-2.0
"""The leaders of shards follow the owner, which reads its own disk; the cache spans all shards."""

from rblab.oracle import Oracle

import _shards
from _cache import held_open, no_commits, read, switch_on, write
from _common import DEVICE, VOLUME, expect, pause
from _reads import direct_reads, fio, reads_ended
from hung_disk_asked import inflight

LAB = {'nodes': 3, 'disk': '64M', 'slow': 2, 'mem': 640}
TIMEOUT = 600
DEBUG = True

STRIPE = 256        # blocks
HANGS = r'has not answered for \d+ ms|answers again'


def leaders(node):
    return [holder['machine'] for group in node.status(VOLUME)['groups']
            for holder in group['holders'] if holder['leads']]


def draws_leaders(lab, node, oracle):
    writer = oracle.write(node, pause=10000)
    lab.wait(lambda: leaders(node) == [node.number] * 2, 120, f'{node.name} to lead', every=0.5)
    expect('errors', writer.stop().errors, 0)


def received(node):
    counts = node.run('cat /sys/class/net/*/statistics/rx_bytes').out
    return sum(map(int, counts.split()))


def reads_own_disk(node, oracle):
    """Only applied blocks are read from the disk.  Even the loopback would count other reads."""
    def has_applied():
        before = direct_reads(node)
        node.run(f'dd if={DEVICE} of=/dev/null bs=32k count={oracle.blocks} iflag=direct')
        return direct_reads(node) - before >= oracle.blocks
    node.lab.wait(has_applied, 60, 'the copies to apply', every=0.5)
    before = received(node)
    oracle.verify(node)
    count = received(node) - before
    expect(f'{count} bytes on the network are a small part of 2 MiB', count < 1 << 19)


def hangs_with_full_queue(lab, node, oracle):
    """The reader has more requests than the disk has places.  It must not wait for a place."""
    node.run('echo 4 >/sys/block/vda/queue/nr_requests')
    before = direct_reads(node)
    reader = node.spawn('exec ' + fio('--rw=randread --time_based --runtime=1d'))
    lab.wait(lambda: direct_reads(node) > before + 100, 60, 'reads from the own disk')
    node.disks[0].ask('stall')
    lab.wait(lambda: inflight(node) >= 3, 60, 'the queue to be full')
    before = reads_ended(node)
    oracle.verify(node)
    lab.wait(lambda: reads_ended(node) > before + 1000, 60, 'the reader to go on', every=1)
    reader.kill()
    reader.wait(60)
    node.disks[0].ask('go')


def flush_covers_all(lab, node, other):
    with held_open(node):
        node.run(write('awake', STRIPE, 'direct,dsync'))
        with no_commits(lab):
            node.run(write('second', STRIPE))
            waiting = [node.spawn(f'sync {DEVICE}'), node.spawn(read(STRIPE))]
            pause(1.5)
            expect('flush and read have ended', [one.ended() for one in waiting], [False, False])
        for one in waiting:
            one.wait(240)
        expect('the read', waiting[1].out.strip(), 'second')
    fill = 'for i in 1 2 3 4 5; do head -c 500000 /dev/urandom >>/mnt/f; sync /mnt/f; done'
    written = node.run(f'mke2fs -qF -t ext4 {DEVICE} && mount {DEVICE} /mnt && {fill} && '
                       'md5sum /mnt/f', timeout=240).out
    node.kill()
    expect('the file', other.run(f'mount {DEVICE} /mnt && md5sum /mnt/f && umount /mnt').out,
           written)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(HANGS)
    _shards.form(lab, shards=2, size='12M')
    _shards.await_copies(lab, n1)
    oracle = Oracle(DEVICE, blocks=64, bs=32768)
    draws_leaders(lab, n2, oracle)
    with held_open(n3):
        draws_leaders(lab, n3, oracle)
        reads_own_disk(n3, oracle)
        _shards.balance(n1)
        expect('leaders after balance', leaders(n3), [3, 3])

        lab.say("the owner's disk hangs, and the other copies answer its reads")
        hangs_with_full_queue(lab, n3, oracle)
    _shards.await_copies(lab, n1)

    lab.say('the cache')
    switch_on(lab)
    flush_covers_all(lab, n1, n2)
