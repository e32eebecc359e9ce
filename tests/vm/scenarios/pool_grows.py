# SPDX-License-Identifier: GPL-2.0
"""A pool begins on one machine, and grows to three as growing.md says, under a writer.

Each way to make a volume follows the pool's default number of copies.
"""

from rblab.lab import Lab
from rblab.node import Node
from rblab.oracle import Oracle

import _pool
from _common import each, expect, refused
from _page import commands, follow, scaled, type_in, type_on
from _pool import POOL

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320, 'slow': 2}
TIMEOUT = 900

PAGE = 'growing.md'


def adapt(command: str) -> str:
    return scaled(command).replace('--size 32M', ' '.join(_pool.SMALL))


def copies(node: Node) -> dict[str, int]:
    """The good copies of each volume"""
    return {volume['name']: volume['good_copies'] for volume in _pool.catalog(node)['volumes']}


def says(text: str, *parts: str) -> None:
    for part in parts:
        expect(f'{text!r} has {part!r}', part in text)


def others_follow(node: Node) -> None:
    """A clone and a restore get the default of one copy, and the JSON has what plugins need."""
    node.raftblk('snapshot', 'create', f'{POOL}/db@a', timeout=300)
    _pool.create(node, 'clone', '--from', f'{POOL}/db@a')
    node.push_program('/usr/bin/qemu-img')
    node.run(f'mkdir /backup && raftblk backup {POOL}/db /backup', timeout=300)
    node.raftblk('restore', '/backup', f'{POOL}/old', timeout=300)
    expect('copies', copies(node), {'db': 1, 'clone': 1, 'old': 1})
    expect('the snapshot has a majority',
           [one['has_majority'] for one in node.raftblk('snapshot', 'list', POOL, '--json')],
           [True])
    catalog = _pool.catalog(node)
    expect('default and room', (catalog['default_copies'], catalog['room'][0]['size']),
           (1, catalog['machines'][0]['size']))
    node.raftblk('delete', f'{POOL}/old', '--yes', timeout=300)
    refused(node, f'create {POOL}/more --size 8M --copies 2', 'needs 2 machines')


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    how = {'after': _pool.stand_in, 'adapt': adapt}
    lab.allow(*_pool.SAYS)
    each(lab, _pool.load)
    follow(lab, PAGE, 'Begin', **how)
    says(type_on(n1, f'raftblk status {POOL}').out, 'new volumes get 1 copy')
    oracle = Oracle(n1.status('db')['device'], blocks=256)
    writer = oracle.write(n1, pause=200000)
    others_follow(n1)

    token, second, third, raise_copies = commands('Grow', PAGE)
    says(type_in(lab, [token, second], **how), 'survives the loss of neither')
    refused(n2, f'create {POOL}/wide --size 8M --on n1,n2', 'give --copies', 2)
    writer.wait_acks(writer.acks + 5)
    says(type_in(lab, [third], **how), '2 volumes have fewer copies', 'copies=3 --all')
    says(type_on(n3, f'raftblk set {POOL} copies=4').err, 'only 3 machines', '2 volumes keep')
    type_in(lab, [raise_copies], **how)
    _pool.create(n3, 'new')
    _pool.await_whole(lab, n2, 3)
    expect('copies', copies(n2), {'db': 3, 'clone': 3, 'new': 3})
    says(type_on(n2, f'raftblk status {POOL} --settings').out, 'copies=3', 'replace-after=30m')

    lab.say('without a terminal, no volume gets fewer copies')
    refused(n2, f'set {POOL} copies=2 --all', '3 of 3 volumes are not changed', 1)
    expect('copies', copies(n2), {'db': 3, 'clone': 3, 'new': 3})
    writer.wait_acks(writer.acks + 5)
    writer.stop()
    expect('write errors', oracle.errors, 0)

    lab.say('n1 dies, and n3 has all that was written')
    oracle.device = _pool.attach(n3, 'db')
    n1.kill()
    oracle.verify(n3)
    for node in n2, n3:
        _pool.kill_tend(node)
        node.raftblk('down', POOL, '--force', timeout=120)
