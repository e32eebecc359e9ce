# SPDX-License-Identifier: GPL-2.0
"""A machine starts from an image with a copy that has left, and knows no present member.

Status says so, and `balance` builds that copy again.  The copy of the other shard stays.
"""

import _older_image
import _shards
from _common import DEVICE, VOLUME, expect
from _page import obey
from _shards import copy_path
from _thin_faults import holds, write

LAB = {'nodes': 3, 'disk': '64M'}
TIMEOUT = 900
LONG = True
DEBUG = True


def copy_ids(node):
    return [group['copy']['node_id'] for group in node.status(VOLUME)['groups']]


def await_whole(lab):
    for node in lab:
        _shards.await_copies(lab, node)


def rebuild(lab, node):
    node.raftblk('down', VOLUME, timeout=120)
    node.run(f'DM_DISABLE_UDEV=1 lvm lvremove --yes {copy_path(1)}', timeout=120)
    node.raftblk('up', VOLUME, check=False, timeout=300)
    said = _shards.balance(node)
    expect(f'balance replaces the copy ({said})', 'replacing the lost copy' in said)
    await_whole(lab)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_older_image.SAYS, *_shards.REMOVED_SAYS)
    _shards.form(lab, shards=2, size='8M')
    await_whole(lab)
    old_ids = copy_ids(n2)
    _older_image.keep(n2)
    _shards.up(n2)
    await_whole(lab)
    for node in n2, n3, n1:
        rebuild(lab, node)
    write(n1, DEVICE, 0, 'a')

    _older_image.restore(n2)
    _shards.up(n2)
    expect('n2 reads the newest data', holds(n2, DEVICE, 0, 'a', timeout=120))
    lab.wait(lambda: "this machine's copy of shard 1 is an old one" in n2.status(VOLUME)['why'], 60,
             'status to name the old copy', every=2)
    lab.say(obey(n2, n2.status(VOLUME)['next'], 'balance'))
    await_whole(lab)
    expect('which copies of n2 have stayed',
           [new == old for new, old in zip(copy_ids(n2), old_ids)], [False, True])
    n1.kill()
    expect('the data without n1', holds(n2, DEVICE, 0, 'a', timeout=120))
