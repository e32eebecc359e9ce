# SPDX-License-Identifier: GPL-2.0
"""A call to tend waits for the lock of an earlier one.  A drained machine frees its copies."""

import signal

import _shards
from _common import VOLUME, expect
from _shards import GROUP, logical_volumes

LAB = {'nodes': 2, 'disk': '64M'}
TIMEOUT = 600


def resize_after_old_call(lab, tend):
    """The lock of a call stays for a while if its release gets lost.  `raftblk lock` plays that."""
    n1, n2 = lab
    n2.run(f'lvm lvcreate --yes -Zn -an -l 100%FREE -n filler {GROUP}', timeout=120)
    old = n1.spawn(['raftblk', 'lock', VOLUME, 'raftblk/resize/8', '--grace', '60', '--',
                    'sleep', '600'])
    lab.wait(lambda: 'are needed for larger copies' in tend.err, 120, 'tend to lack room')
    n2.run(f'lvm lvremove --yes {GROUP}/filler', timeout=120)
    before = logical_volumes(n1)
    resize = n1.spawn(['raftblk', 'resize', VOLUME, '16M'])
    lab.wait(lambda: logical_volumes(n1) != before, 120, 'n1 to make room', every=1)
    lab.sleep(6)
    old.kill(signal.SIGTERM)
    resize.wait(300, check=True)


def run(lab):
    n1, n2 = lab
    lab.allow(*_shards.REMOVED_SAYS)
    _shards.form(lab, shards=2, size='8M', copies=1)
    tend = n2.spawn(['raftblk', 'tend', VOLUME])
    lab.say('resize')
    resize_after_old_call(lab, tend)
    lab.say('drain')
    _shards.balance(n1, '--drain', 'n2')
    expect('logical volumes', set(logical_volumes(n2)), {f'{VOLUME}-root'})
    expect('size', n1.status(VOLUME)['size'], 16 << 20)
    n2.raftblk('down', VOLUME)
    expect('exit code of tend after down', tend.wait(60).rc, 0)
