# SPDX-License-Identifier: GPL-2.0
"""The server that is alone takes a snapshot, and then is lost.  The other one is rescued."""

from rblab.lab import Lab

import _pool
from _common import expect, refused
from _page import obey, type_on
from _pool import POOL, attach
from _shards import GROUP
from _thin_faults import go_round, holds, write

LAB = {'nodes': 3, 'disk': '256M', 'mem': 384, 'slow': 2}
TIMEOUT = 1200
LONG = True
DEBUG = True


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    _pool.form(lab, [1, 2])
    _pool.prepare(lab, [n3])
    _pool.join(n3, n1, '--role', 'witness')
    for name in 'db', 'two':
        _pool.create(n1, name)
    device = attach(n1, 'db')
    write(n1, device, 6, 'a')
    n2.kill()
    write(n1, device, 6, 'b')
    go_round(n1, device)
    _pool.await_said(lab, n1, 'only n1 has the writes since')

    lab.say('a snapshot and its clone have the writes that only n1 has')
    n1.raftblk('snapshot', 'create', f'{POOL}/db@b', timeout=300)
    _pool.create(n1, 'clone', '--from', f'{POOL}/db@b')
    expect('the clone', holds(n1, attach(n1, 'clone'), 6, 'b'))
    n1.raftblk('delete', f'{POOL}/clone', '--yes', '--detach', timeout=120)

    lab.say('a volume gives up its copy on n2')
    refused(n1, f'set {POOL} copies=3 --all', 'nothing was changed')
    n1.raftblk('set', f'{POOL}/two', 'copies=1', '--yes', timeout=300)

    lab.say('n1 is lost, and n2 comes back')
    n1.raftblk('delete', f'{POOL}/two', '--yes', timeout=120)
    _pool.down(n1)
    refused(n1, f'wipe /dev/{GROUP}/{POOL}-root', 'ONLY COPY')
    n1.kill()
    n2.start()
    _pool.up(n2)
    for node in n2, n3:
        _pool.await_said(lab, node, 'only n1 has the writes since')
    lab.wait(lambda: n2.status(f'{POOL}/db')['cause'] == 'data-missing', 60, 'the cause', every=2)
    _pool.await_said(lab, n2, 'WITHOUT its writes')
    refused(n2, f'member replace {POOL} n1', 'NO OTHER COPY that works and has all writes')
    said = type_on(n2, f'raftblk status {POOL}', check=False).out
    expect('rescue names the loss', 'Only n1 has them' in obey(n2, said, 'rescue', '--yes'))
    expect('the rescued volume has what n2 had', holds(n2, attach(n2, 'db'), 6, 'a'))
    lab.kill()
