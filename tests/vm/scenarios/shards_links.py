# SPDX-License-Identifier: GPL-2.0
"""With shards, members and a client get on whichever link is cut, and after a cut has healed.

The waits are printed, and only have a generous limit.
"""

from rblab.oracle import Oracle

import _shards
from _clients import add, attach
from _common import DEVICE, expect

LAB = {'nodes': 4, 'disk': '96M', 'slow': 3}
TIMEOUT = 2400
LONG = True

SHARDS = 3
READ_ALL = f'dd if={DEVICE} of=/dev/null bs=1M count={SHARDS} iflag=direct'


def writes_through_cuts(lab, oracle, node, links):
    writer = oracle.write(node, pause=20000)
    writer.wait_acks(20, 120)
    for a, b in links:
        writer.longest_gap = 0
        lab.cut(a, b)
        lab.sleep(1)
        writer.wait_acks(writer.acks + 100, 90)
        lab.join(a, b)
        lab.sleep(4)
        print(f'# {node.name} writes, link {a}-{b}: waits {writer.longest_gap:.1f} s', flush=True)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(node)


def reads_through_cuts(lab, node):
    for other in 1, 2, 3:
        if other != node.number:
            lab.cut(node.number, other)
            node.run(READ_ALL, timeout=120)
            lab.heal()
            lab.sleep(4)


def reads_after_a_cut(lab, client):
    """The members drop their connections, and the resets are lost."""
    for other in 1, 2, 3:
        lab.cut(client.number, other)
    expect('a read without a member', client.run(READ_ALL, check=False, timeout=120).rc, 1)
    lab.sleep(3)
    lab.heal()
    healed = lab.clock()
    lab.wait(lambda: not client.run(READ_ALL, check=False, timeout=120).rc, 15, 'reads', every=0.2)
    print(f'# reads go on {lab.clock() - healed:.1f} s after the cut', flush=True)


def reads_a_deep_queue(lab, client):
    """The queue takes longer than a read may wait for a majority."""
    for other in 1, 2, 3:
        lab.slow(client.number, other, delay=30, rate=lab.times(30, 15))
    client.run(f'fio --name=backup --filename={DEVICE} --readonly --rw=read --bs=64k --direct=1 '
               f'--iodepth=1024 --ioengine=libaio --io_size={lab.times(1024, 64)}M', timeout=1500)
    lab.heal()


def run(lab):
    n1 = _shards.form(lab, members=[1, 2, 3], shards=SHARDS)
    client = lab.node(4)
    lab.load()
    attach(client, *add(n1, 'n4'))
    oracle = Oracle(DEVICE, blocks=1024, qd=4)
    writes_through_cuts(lab, oracle, lab.node(3), ((1, 2), (2, 3), (3, 1)))
    writes_through_cuts(lab, oracle, client, ((4, 1), (4, 2), (4, 3)))
    reads_through_cuts(lab, client)
    reads_through_cuts(lab, n1)
    reads_after_a_cut(lab, client)
    reads_a_deep_queue(lab, client)
    lab.unload_all()
