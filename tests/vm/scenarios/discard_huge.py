# SPDX-License-Identifier: GPL-2.0
"""1 TiB is discarded in few entries, and reads as zeros on every member afterwards."""

import time

from _common import DEVICE, VOLUME, caught_up, expect
from _huge import form_huge

LAB = {'nodes': 3, 'disk': '1T', 'mem': 512, 'volatile': False}
TIMEOUT = 900
LONG = True

PLACES_MIB = (0, 4095, 700_001)


def device_alone(lab):
    """Seconds in which all machines zero their disks at the same time."""
    began = time.monotonic()
    for job in [node.spawn(f'fallocate -p -l 1T {node.device}') for node in lab]:
        job.wait(600, check=True)
    return time.monotonic() - began


def run(lab):
    n1 = lab.node(1)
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
