# SPDX-License-Identifier: GPL-2.0
"""The page for two servers, as typed.  The witness has systemd and no spare disk, and reboots."""

import _pool
from _common import expect
from _page import follow, scaled
from _pool import attach
from _shards import logical_volumes
from _thin_faults import holds, write

LAB = {'nodes': 4, 'disk': '256M', 'mem': 384, 'systemd': [3], 'slow': 2,
       'modules': ['dm_mod', 'dm_thin_pool', 'loop'], 'packages': ['lvm2']}
TIMEOUT = 900
LONG = True

PAGE = 'two-servers.md'


def adapt(command):
    """The witness needs room for a log of the usual size."""
    return scaled(command.replace('-l 8G', '-l 96M'))


def stand_in(node, command):
    if not node.system:
        _pool.stand_in(node, command)


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*_pool.SAYS)
    for node in n1, n2, n4:
        _pool.load(node)
    said = follow(lab, PAGE, 'Form the pool', 'Add the witness', adapt=adapt, after=stand_in)
    expect('status names the witness', 'witness n3' in said)

    lab.say('the witness loses its power, and boots')
    n3.kill()
    device = attach(n1, 'db')
    write(n1, device, 1, 'a')
    n3.start()
    _pool.await_ok(lab, n1)
    expect('units that have failed',
           n3.run('systemctl list-units --failed --no-legend "raftblk*"').out, '')

    lab.say('n2 misses a write, and gets it from the witness')
    n2.kill()
    write(n1, device, 1, 'b')
    n1.kill()
    n2.start()
    _pool.up(n2)
    expect('the write', holds(n2, attach(n2, 'db'), 1, 'b'))
    n1.start()
    _pool.up(n1)
    _pool.await_ok(lab, n1)

    n4.run(f'DM_DISABLE_UDEV=1 lvm vgcreate vg {n4.device}')
    _pool.join(n4, n1)
    follow(lab, PAGE, 'Grow to three servers')
    expect('the voters', _pool.voters(n1, 'db'), [1, 2, 4])
    expect('the logical volumes of n3', logical_volumes(n3), {})
