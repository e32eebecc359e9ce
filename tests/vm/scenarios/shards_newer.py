# SPDX-License-Identifier: GPL-2.0
"""A shard is rescued from a copy that does not know of a newer one.  The newer copy starts again.

It hears that it was removed.  But it alone has the last write, so `balance` must keep it.
"""

import _shards
from _common import DEVICE, VOLUME, expect
from _page import type_on
from _shards import await_copies, balance, copy_path, own_copy, places
from _thin_faults import holds, write

LAB = {'nodes': 5, 'disk': '64M'}
TIMEOUT = 900
LONG = True
VARIANTS = {
    'shards_newer_learner': {
        'TITLE': 'The newer copy of a rescued shard is a learner that was filled from the log.',
        'ARGS': {'learner': True, 'log': '16M'}},
    'shards_newer_catch_up': {
        'TITLE': 'The newer copy of a rescued shard is a learner that has not ended its catch-up.',
        'ARGS': {'learner': True, 'catches_up': True}},
}


def while_down(node, command):
    node.raftblk('down', VOLUME, '--force', timeout=120)
    type_on(node, command, timeout=120)


def stores_b(node):
    search = f"dd if={copy_path(1)} bs=1M iflag=direct | tr -d '\\0' | grep -qF {'b' * 64}"
    return not node.run(search, check=False, timeout=120).rc


def leave_newer_voter(lab):
    """n3 gets its older copy back, and n1 and n2 are lost.  Return the machine with the newer."""
    n1, n2, n3, n4, n5 = lab
    while_down(n3, f'cp {copy_path(1)} /tmp/older')
    n3.raftblk('up', VOLUME, timeout=300)
    await_copies(lab, n4)
    for node in n4, n5:
        balance(node, '--drain', '1')
    await_copies(lab, n4)
    newer, = (node for node in (n4, n5) if places(node) == {1: {2, 3, node.number}})
    write(newer, DEVICE, 0, 'b')

    while_down(n3, f'dd if=/tmp/older of={copy_path(1)} bs=1M conv=fsync')
    while_down(newer, f'lvm lvchange --permission r {copy_path(1)}')
    for node in n1, n2:
        node.kill()
    newer.raftblk('up', VOLUME, check=False, timeout=300)
    return newer


def leave_newer_learner(lab):
    """n4 is to replace n3.  n1 and n2 are lost when it has b, but not yet the later writes."""
    n1, n2, n3, n4, _ = lab
    n3.raftblk('down', VOLUME, timeout=120)
    write(n1, DEVICE, 0, 'b')
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=64k seek=16 count=64 iflag=fullblock oflag=direct',
           timeout=120)
    _shards.await_away(lab, n4, n3)
    for node in n1, n2:
        lab.slow(node.number, n4.number, rate=1)
    filling = n4.spawn(['raftblk', 'balance', VOLUME])
    lab.wait(lambda: own_copy(n4) and stores_b(n4), 120, 'n4 to store b', every=1)
    for victim in n1, n2, filling:
        victim.kill()
    lab.heal()
    return n4


def rescue_older_copy(lab):
    n1, n2, n3, _, _ = lab
    n3.raftblk('up', VOLUME, check=False, timeout=300)
    for node in n1, n2:
        _shards.await_away(lab, n3, node)
    type_on(n3, f'raftblk rescue {copy_path(1)} --force --yes', timeout=300)
    expect('the rescued shard has the older data', holds(n3, DEVICE, 0, 'a', timeout=120))


def move_rescued_copy(lab):
    """Its id is from before the rescue too.  But it has missed nothing, so it is freed."""
    n1, n3 = lab.node(1), lab.node(3)
    n1.start()
    n1.run(f'dd if=/dev/zero of={n1.device} bs=1M count=1 conv=fsync')
    _shards.make_groups([n1])
    _shards.join(n1, n3)
    for node in n1, n3:
        balance(node, '--drain', '3')
    expect('the logical volumes of n3', list(_shards.logical_volumes(n3)), [f'{VOLUME}-root'])


def run(lab, learner=False, log='4M', catches_up=False):
    lab.allow(*_shards.REMOVED_SAYS)
    await_copies(lab, _shards.form(lab, shards=1, size='8M', log=log))
    write(lab.node(1), DEVICE, 0, 'a')
    newer = leave_newer_learner(lab) if learner else leave_newer_voter(lab)
    rescue_older_copy(lab)

    if not learner:
        while_down(newer, f'lvm lvchange --permission rw {copy_path(1)}')
        newer.raftblk('up', VOLUME, check=False, timeout=300)
    _shards.await_removal(lab, newer)
    expect('the newer copy is in a catch-up', 'catchup' in own_copy(newer), catches_up)
    _shards.give_up_newer_copy(lab, newer)
    for number in 4, 5:
        balance(lab.node(number))
    await_copies(lab, newer)
    move_rescued_copy(lab)
    expect('the data', holds(newer, DEVICE, 0, 'a', timeout=120))
