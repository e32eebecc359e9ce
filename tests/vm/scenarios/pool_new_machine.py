# SPDX-License-Identifier: GPL-2.0
"""Two machines are too full for a new volume.  A third joins, and the advice of status helps."""

import _pool
from _common import expect, refused
from _page import obey
from _pool import POOL, SMALL
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320, 'slow': 2}
TIMEOUT = 600
LONG = True

NEW = f'create {POOL}/new {" ".join(SMALL)} --copies 2'


def percent(node):
    status = node.run(f'dmsetup status {GROUP}-{POOL}--thin-tpool').out
    used, total = status.split()[5].split('/')
    return 100 * int(used) / int(total)


def fill(node, devices):
    """Write to all devices alike.  Return how many MiB each has got."""
    mib = 0
    while percent(node) < 82:
        for device in devices:
            node.run(f'dd if=/dev/urandom of={device} bs=1M count=1 seek={mib} iflag=fullblock '
                     'oflag=direct')
        mib += 1
    return mib


def digests(node, devices, mib):
    return [node.run(f'dd if={device} of=/tmp/data bs=1M count={mib} iflag=direct && '
                     'md5sum /tmp/data').out for device in devices]


def run(lab):
    n1, n2, n3 = lab
    _pool.form(lab, [1, 2], size='80M')
    sizes = [machine['size'] for machine in _pool.catalog(n1)['machines']]
    if sizes[1] < sizes[0]:
        n2.run(f'lvm lvextend --size {sizes[0]}b {GROUP}/{POOL}-thin')
    for name in 'ab':
        _pool.create(n1, name, '--size', '24M', '--log-size', '4M', '--copies', '2')
    devices = [_pool.attach(n1, name) for name in 'ab']
    mib = fill(n1, devices)
    before = digests(n1, devices, mib)
    _pool.prepare(lab, [n3])
    _pool.join(n3, n1)
    lab.wait(lambda: all(one['used_percent'] >= 80 for one in _pool.catalog(n1)['machines'][:2]),
             120, 'the machines to report their room', every=3)
    refused(n1, NEW, '% full')
    lab.say(obey(n1, n1.status(POOL)['next'], 'balance'))
    expect('copies', [len(_pool.copies(node)) for node in lab], [1, 1, 2])
    expect('the data', digests(n1, devices, mib), before)
    n1.raftblk(*NEW.split(), timeout=300)
    lab.wait(lambda: not n1.raftblk('status', POOL, check=False).rc, 60, 'the pool to be well',
             every=2)
