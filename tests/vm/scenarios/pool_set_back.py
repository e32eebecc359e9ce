# SPDX-License-Identifier: GPL-2.0
"""A machine of a pool starts from an older image.  Its only copy of a volume does not start."""

import _older_image
import _pool
from _common import expect, refused
from _pool import POOL, attach, await_said, copies, create
from _thin_faults import holds, write

LAB = {'nodes': 3, 'disk': '128M', 'mem': 320}
TIMEOUT = 900
LONG = True


def keep_image(node):
    """A restart with the same disk must not make the copy suspect."""
    _pool.down(node)
    _older_image.keep(node)
    _pool.up(node)


def start_from_image(lab, node):
    lab.sleep(2)
    lab.partition([1], [2, 3])
    _older_image.restore(node)
    _pool.up(node)
    expect('the old copy runs while its machine is cut off',
           node.raftblk('status', f'{POOL}/one', check=False).rc == 0, False)
    lab.heal()


def volume_has_changed(lab, n1, n2):
    keep_image(n1)
    write(n1, attach(n1, 'one'), 1, 'b')
    n1.raftblk('set', POOL, 'replace-after=2h')
    start_from_image(lab, n1)
    await_said(lab, n2, 'was set back')
    await_said(lab, n2, f"'raftblk rescue {POOL}/one --force' on n1")
    expect('copies', copies(n1), ['one'])
    refused(n1, f'rescue {POOL}/one --yes', 'suspect')
    n1.raftblk('rescue', f'{POOL}/one', '--force', '--yes', timeout=300)
    expect('the older data, on request', holds(n1, attach(n1, 'one'), 1, 'a'))


def volume_has_moved(lab, n1, n2):
    keep_image(n1)
    n1.raftblk('detach', f'{POOL}/one', check=False)
    n1.raftblk('balance', POOL, '--drain', 'n1', timeout=300)
    write(n2, attach(n2, 'one'), 1, 'c')
    start_from_image(lab, n1)
    lab.wait(lambda: not copies(n1), 180, 'n1 to free the old copy', every=3)
    expect('n1 reads the real volume', holds(n1, attach(n1, 'one'), 1, 'c'))


def run(lab):
    n1, n2, _ = lab
    lab.allow(*_older_image.SAYS)
    _pool.form(lab)
    create(n1, 'one', *_pool.SMALL, '--copies', '1')
    write(n1, attach(n1, 'one'), 1, 'a')
    lab.say('the volume changes after the image was made')
    volume_has_changed(lab, n1, n2)
    lab.say('the volume moves after the image was made')
    volume_has_moved(lab, n1, n2)
