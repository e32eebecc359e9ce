# SPDX-License-Identifier: GPL-2.0
"""'down --dry-run' says yes only if each volume goes on without the machine."""

from rblab.lab import Lab
from rblab.node import Node

import _pool
from _common import expect, refused
from _page import type_on
from _pool import POOL, attach
from _thin_faults import holds, write

LAB = {'nodes': 3, 'disk': '256M', 'mem': 384, 'slow': 2}
TIMEOUT = 1200
LONG = True

ASK = 'down --dry-run'
NEXT_KERNEL = '/lib/modules/99.0.0-1-amd64'


def may_go(node: Node, *more: str) -> str:
    return type_on(node, ' '.join(['raftblk', ASK, *more])).out


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    _pool.form(lab, [1, 2])
    _pool.prepare(lab, [n3])
    _pool.join(n3, n1, '--role', 'witness')
    _pool.create(n1, 'db')
    device = attach(n1, 'db')
    for node in lab:
        may_go(node, '--wait 5min')
    expect('the volume in use', f'{POOL}/db: it is in use here' in
           n1.run(f'raftblk {ASK} {POOL} <>{device}').out)
    refused(n1, f'{ASK} {POOL}/db', 'name the pool')

    lab.say('n1 has the only copy of a volume')
    _pool.create(n1, 'one', *_pool.SMALL, '--copies', '1', '--on', 'n1')
    expect('the reason', f'{POOL}/one: ' in type_on(n1, f'raftblk {ASK}', check=False).out)
    refused(n1, f'{ASK} --wait 2s', 'may not go down')
    may_go(n2)
    n1.raftblk('delete', f'{POOL}/one', '--yes', timeout=120)

    lab.say('the next kernel has no module')
    n2.run(f'mkdir -p /var/lib/dkms/raftblk {NEXT_KERNEL} && cd {NEXT_KERNEL} && '
           'touch modules.builtin modules.dep')
    refused(n2, ASK, 'has no raftblk module')

    lab.say('n2 reboots, and misses more than a log holds')
    n2.kill()
    write(n1, device, 6, 'a')
    for node in n1, n3:
        _pool.await_said(lab, node, 'away')
        refused(node, ASK, 'may not go down')
    waiting = n1.spawn(['raftblk', *ASK.split(), '--wait', '10min'])
    n2.start()
    _pool.up(n2)
    expect('the exit code after the wait', waiting.wait(600).rc, 0)

    lab.say('n1 dies as soon as it may')
    n1.kill()
    device = attach(n2, 'db')
    expect('the data on n2', holds(n2, device, 6, 'a'))
    write(n2, device, 1, 'b')
    lab.kill()
