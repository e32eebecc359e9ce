# SPDX-License-Identifier: GPL-2.0
"""A machine of a pool starts from an image that knows none of a volume's present members.

If its copy is still a member, it catches up.  If it has left, the pool builds it again.
"""

import _older_image
import _pool
from _common import expect
from _pool import POOL, attach, create
from _shards import GROUP, logical_volumes
from _thin_faults import holds, write

LAB = {'nodes': 3, 'disk': '128M', 'mem': 320}
TIMEOUT = 900
LONG = True
DEBUG = True


def member_on(lab, node):
    """Wait until db is whole, and return the id of this machine's copy."""
    def whole():
        status = node.raftblk('status', f'{POOL}/db', check=False)
        return not status.rc and [member['id'] for member in node.status(f'{POOL}/db')['members']
                                  if member['machine'] == node.number]
    return lab.wait(whole, 120, f'{node.name} to have a copy that works', every=3)[0]


def rebuild(lab, node):
    _pool.down(node)
    copy = next(lv for lv in logical_volumes(node) if lv.startswith(f'{POOL}-db-'))
    node.run(f'DM_DISABLE_UDEV=1 lvm lvremove --yes {GROUP}/{copy}', timeout=120)
    _pool.up(node)
    lab.wait(lambda: _pool.copies(node), 120, f'{node.name} to begin a copy', every=3)
    member_on(lab, node)


def set_back(lab, rebuilt, letter):
    """Return the ids of n2's copy: in the image, and in the end."""
    n1, n2, _ = lab
    old_id = member_on(lab, n2)
    _pool.down(n2)
    _older_image.keep(n2)
    _pool.up(n2)
    member_on(lab, n2)
    for node in rebuilt:
        rebuild(lab, node)
    write(n1, attach(n1, 'db'), 1, letter)
    _older_image.restore(n2)
    _pool.up(n2)
    # This read begins on the old copy, and has to wait.
    expect('n2 reads the newest data', holds(n2, attach(n2, 'db'), 1, letter, timeout=300))
    new_id = member_on(lab, n2)
    for node in lab:
        _pool.await_ok(lab, node)
    return old_id, new_id


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_older_image.SAYS)
    _pool.form(lab)
    create(n1, 'db')
    write(n1, attach(n1, 'db'), 1, 'a')
    lab.say('the other copies were rebuilt since the image of n2')
    old_id, new_id = set_back(lab, (n3, n1), 'b')
    expect('the copy of n2 has stayed', new_id, old_id)
    lab.say('so was the copy of n2')
    old_id, new_id = set_back(lab, (n2, n3, n1), 'c')
    expect('the copy of n2 is a new one', new_id > old_id)
