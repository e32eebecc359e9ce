# SPDX-License-Identifier: GPL-2.0
"""On an SSD, a pool's large volume writes large writes once.  It still frees room, and grows."""

from rblab.oracle import Oracle

import _pool
from _common import bytes_written, expect
from _pool import POOL, attach, create
from _shards import GROUP
from large_writes import MIB, write_through

LAB = {'nodes': 1, 'disk': '256M', 'mem': 384}
TIMEOUT = 900
LONG = True
DEBUG = True

ONE = ('--copies', '1', '--log-size', '8M')
STREAM = 16


def used(node):
    """MiB of the thin pool, whose blocks have 64 KiB"""
    words = node.run(f'dmsetup status {GROUP}-{POOL}--thin-tpool').out.split()
    return int(words[5].split('/')[0]) // 16


def await_applied(lab, node):
    def applied():
        state = node.status('db')
        return state['applied'] == state['last']
    lab.wait(applied, 120, 'all entries to be applied', every=1)


def zeros(node, device):
    left = node.run(f"dd if={device} bs=1M count={STREAM} iflag=direct | tr -d '\\0' | wc -c")
    expect('bytes that are not zero', int(left.out), 0)


def check_cost(lab, node, oracle):
    before = bytes_written(node)
    write_through(node, oracle)
    await_applied(lab, node)
    cost = (bytes_written(node) - before) / (STREAM * MIB)
    lab.say(f'bytes to the disk for each byte: {cost:.2f}')
    expect('the stream is written once', 1 <= cost < 1.3)


def check_discard(lab, node, device):
    before = used(node)
    node.run(f'blkdiscard -f -l {STREAM * MIB} {device}')
    await_applied(lab, node)
    lab.wait(lambda: used(node) <= before - STREAM, 60, 'the room to come back', every=1)
    zeros(node, device)


def check_zeroing(lab, node):
    """performance.md advises this command, so that later writes need no new chunks."""
    create(node, 'zeroed', '--size', f'{STREAM}M', *ONE)
    device, before = attach(node, 'zeroed'), used(node)
    node.run(f'blkdiscard -z {device}')
    lab.wait(lambda: used(node) >= before + STREAM, 60, 'the volume to take its size', every=1)
    zeros(node, device)
    node.raftblk('delete', f'{POOL}/zeroed', '--yes', timeout=300)


def cut_power(lab, node, keep):
    """One stream goes on, while the units of another one are switched and discarded in turn."""
    device = attach(node, 'db')
    oracle = Oracle(device, blocks=STREAM, bs=MIB, qd=1, offset=2 * STREAM * MIB)
    churn = node.spawn(f'while dd if=/dev/zero of={device} bs=1M count=4 oflag=direct && '
                       f'blkdiscard -f -l {4 * MIB} {device}; do echo again; done 2>&1')
    writer = oracle.write(node, sequential=True)
    writer.wait_acks(STREAM + keep, 300)
    lab.wait(lambda: 'again' in churn.out, 120, 'a discard')
    node.kill(keep=keep)
    writer.died()
    node.start()
    _pool.up(node)
    oracle.device = attach(node, 'db')
    expect('blocks that were written', oracle.verify(node, timeout=300), STREAM)
    zeros(node, oracle.device)


def run(lab):
    n1 = lab.node(1)
    n1.run('echo 0 >/sys/block/vda/queue/rotational')
    _pool.form(lab)
    create(n1, 'db', '--size', '8G', *ONE)
    create(n1, 'small', '--size', '1G', *ONE)
    expect('which of them write once',
           [n1.status(f'{POOL}/{name}')['writes_once'] for name in ('db', 'small')], [True, False])
    device = attach(n1, 'db')
    oracle = Oracle(device, blocks=STREAM, bs=MIB, qd=1)
    check_cost(lab, n1, oracle)
    before = used(n1)
    n1.raftblk('resize', f'{POOL}/db', '200G', timeout=300)
    expect('MiB that the growth has taken', used(n1) - before < 2)
    oracle.verify(n1)
    check_discard(lab, n1, device)
    check_zeroing(lab, n1)
    for keep in range(1, 1 + lab.times(3, 1)):
        lab.say('the power fails')
        cut_power(lab, n1, keep)
