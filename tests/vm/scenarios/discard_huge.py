# SPDX-License-Identifier: GPL-2.0
"""1 TiB is discarded in few entries, and reads as zeros on every member afterwards."""

import os
import time

from _common import DEVICE, VOLUME, caught_up, expect
from _huge import form_huge

LAB = {'nodes': 3, 'disk': '1T', 'mem': 512, 'volatile': False}
TIMEOUT = 900
LONG = True

PLACES_MIB = (0, 4095, 700_001)
# How many GiB a disk discards in a second; 0: as many as a sparse file.
RATE = int(os.environ.get('RATE') or 16)


def throttle(node):
    for disk in node.monitor('query-block'):
        node.monitor('block_set_io_throttle', id=disk['qdev'], bps=0, bps_rd=0, bps_wr=RATE << 30,
                     iops=0, iops_rd=0, iops_wr=0)


def device_alone(lab):
    """Seconds in which all machines zero their disks at the same time."""
    began = time.monotonic()
    for job in [node.spawn(f'fallocate -p -l 1T {node.device}') for node in lab]:
        job.wait(600, check=True)
    return time.monotonic() - began


def run(lab):
    n1 = lab.node(1)
    for node in lab:
        throttle(node)
    alone = device_alone(lab)
    form_huge(lab)
    for place in PLACES_MIB:
        n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek={place} count=1 oflag=direct')
    began = time.monotonic()
    n1.run(f'blkdiscard -f {DEVICE}', timeout=600)
    caught_up(lab, 600)
    seconds = time.monotonic() - began
    requests = n1.status(VOLUME)['stats']['discards']
    lab.say(f'{requests} requests in {seconds:.1f} s; the devices alone take {alone:.1f} s')
    expect('fewer requests than the log has entries', requests < 65536)
    for node in lab:
        for place in PLACES_MIB:
            node.run(f'dd if={DEVICE} bs=1M skip={place} count=1 iflag=direct | '
                     'cmp -n 1048576 - /dev/zero')
