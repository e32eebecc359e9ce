# SPDX-License-Identifier: GPL-2.0
"""I/O on four processors races with a change of keys, healing, the cache and down --force.

It is meant for `--kernel kcsan`.  The lab fails a scenario at any report of the kernel.
"""

from rblab.oracle import Oracle

from _cache import LOST_SAYS, switch_on
from _common import DEVICE, VOLUME, await_ok, expect, finish, form, up
from _keys import rotate
from _reads import fio

LAB = {'nodes': 3, 'disk': '48M', 'smp': 4, 'slow': 4}
TIMEOUT = 600
LONG = True
STOCK = False

MIXED = fio('--rw=randrw --rwmixread=70 --bsrange=4k-64k --offset=8m --size=8m --numjobs=3',
            '--iodepth=4 --fsync=16 --time_based --runtime=1d')


class Load:
    def __init__(self, node, oracle):
        self.writer = oracle.write(node)
        self.goes_on()
        self.others = [node.spawn(f'exec {MIXED}'),
                       node.spawn(f'while raftblk status {VOLUME} --json; '
                                  'cat /sys/block/raftblk0/raftblk/state; do sleep 1; done')]
        self.goes_on()

    def goes_on(self):
        self.writer.wait_acks(self.writer.acks + 100, 120)

    def stop(self):
        for other in self.others:
            other.kill()
            other.wait(120)
        return self.writer.stop().errors


def heals(load, node):
    """The member misses more than the log holds."""
    node.raftblk('down', VOLUME, '--force', timeout=120)
    load.writer.node.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=16 count=5 oflag=direct',
                         timeout=120)
    up(node)
    await_ok(node, 300, every=3)


def run(lab):
    n1, n2, n3 = lab
    form(lab, '4M')
    oracle = Oracle(DEVICE, blocks=256, qd=4)
    load = Load(n1, oracle)
    lab.say('a change of keys')
    rotate(n1)
    load.goes_on()
    lab.say('healing')
    heals(load, n3)
    expect('writes that failed', load.stop(), 0)
    oracle.verify(n2)

    lab.say('the cache, and down --force')
    lab.allow(*LOST_SAYS)
    switch_on(lab)
    for node in n2, n3:
        load = Load(node, Oracle(DEVICE, blocks=256, qd=4, offset=node.number << 20))
        node.raftblk('down', VOLUME, '--force', timeout=120)
        load.stop()
        up(node)
        await_ok(node, 300, every=3)
    oracle.verify(n1)
    finish(lab)
