# SPDX-License-Identifier: GPL-2.0
"""NVMe controllers are reset under load.  No request fails, and no member stops."""

import itertools
import os

from rblab.oracle import Oracle

from _common import DEVICE, await_ok, expect, finish, form
from _reads import direct_reads, fio

LAB = {'nodes': 2, 'disk': '64M', 'bus': 'nvme', 'slow': 3}
LONG = True
VARIANTS = {'short_queue': {'TITLE': 'The same load on disks whose queue has four places',
                            'LAB': {'bus': 'virtio'}, 'ARGS': {'reset': False}, 'DEBUG': True}}

CONTROLLER = '/sys/class/nvme/nvme0'


def reset_controller(node):
    node.run(f'echo 1 >{CONTROLLER}/reset_controller', timeout=120)
    expect('the controller', node.run(f'cat {CONTROLLER}/state').out.strip(), 'live')


def shorten_queue(node):
    node.run(f'echo 4 >/sys/block/{os.path.basename(node.device)}/queue/nr_requests')


def reset_with_short_queue(node):
    """Requests wait for a place in the queue, so some are left over when the controller starts."""
    shorten_queue(node)
    reset_controller(node)


def run(lab, reset=True):
    first = form(lab, '4M')
    for node in lab:
        node.disks[0].ask('delay 20000')    # so requests are in flight at any time
    oracle = Oracle(DEVICE, blocks=1024, bs=16384, qd=32)
    writer = oracle.write(first)
    writer.wait_acks(50)
    reader = first.spawn('exec ' + fio('--rw=randread --time_based --runtime=1d --iodepth=8'))
    steps = [reset_controller if reset else shorten_queue] * lab.times(3, 1)
    if reset:
        steps.append(reset_with_short_queue)
    for step, node in itertools.product(steps, lab):
        step(node)
        reads = direct_reads(first)
        writer.wait_acks(writer.acks + 200)
        lab.wait(lambda reads=reads: direct_reads(first) > reads, 60, 'reads to go on')
    expect(f'the reader has ended ({reader.err})', reader.ended(), False)
    reader.kill()
    reader.wait(60)
    expect('writes that failed', writer.stop().errors, 0)
    for node in lab:
        node.disks[0].ask('delay 0')
        await_ok(node)
    oracle.verify(first)
    finish(lab)
