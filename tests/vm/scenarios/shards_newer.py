# SPDX-License-Identifier: GPL-2.0
"""A shard is rescued from a copy that does not know of a newer one.  The newer copy starts again.

It hears that it was removed.  But it alone has the last write, so `balance` must keep it.
"""

import _shards
from _common import DEVICE, VOLUME, expect
from _page import type_on
from _shards import await_copies, balance, copy_path, places
from _thin_faults import holds, write

LAB = {'nodes': 5, 'disk': '64M'}
TIMEOUT = 900
LONG = True


def while_down(node, command):
    node.raftblk('down', VOLUME, '--force', timeout=120)
    type_on(node, command, timeout=120)


def rescue_older_copy(lab):
    """Return the machine with the newer copy."""
    n1, n2, n3, n4, n5 = lab
    write(n1, DEVICE, 0, 'a')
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
    for node in newer, n3:
        node.raftblk('up', VOLUME, check=False, timeout=300)
    for node in n1, n2:
        _shards.await_away(lab, n3, node)
    type_on(n3, f'raftblk rescue {copy_path(1)} --force --yes', timeout=300)
    expect('the rescued shard has the older data', holds(n3, DEVICE, 0, 'a', timeout=120))
    return newer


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


def run(lab):
    lab.allow(*_shards.REMOVED_SAYS)
    await_copies(lab, _shards.form(lab, shards=1, size='8M'))
    newer = rescue_older_copy(lab)

    while_down(newer, f'lvm lvchange --permission rw {copy_path(1)}')
    newer.raftblk('up', VOLUME, check=False, timeout=300)
    lab.wait(lambda: newer.status(VOLUME)['groups'][0]['copy']['removed'], 60,
             'the newer copy to hear of its removal', every=1)
    lab.say(newer.raftblk('status', VOLUME, check=False).out)
    said = type_on(newer, f'raftblk balance {VOLUME}', check=False)
    expect('balance frees the newer copy', 'freeing' in said.out, False)
    expect('balance warns', 'it may have newer data' in said.err)
    expect('balance calls the copy broken', 'does not work' in said.err, False)

    _shards.give_up_copy(newer, said.err)
    for number in 4, 5:
        balance(lab.node(number))
    await_copies(lab, newer)
    move_rescued_copy(lab)
    expect('the data', holds(newer, DEVICE, 0, 'a', timeout=120))
