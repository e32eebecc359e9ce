# SPDX-License-Identifier: GPL-2.0
"""Status prints what the README and verdict.md show, for two servers and a witness."""

from rblab.lab import Lab

import _pool
import _shown
from _pool import POOL

LAB = {'nodes': 3, 'disk': '500G', 'mem': 512, 'slow': 2}
TIMEOUT = 600
LONG = True

PAGE = 'Documentation/verdict.md'


def check(lab: Lab, page: str, heading: str) -> None:
    for step in _shown.outputs(page, heading):
        _shown.await_output(lab.node(step.machine), step)


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    _pool.form(lab, [1, 2])
    _pool.prepare(lab, [n3], size='8G')
    _pool.join(n3, n1, '--role', 'witness')
    _pool.create(n1, 'db', '--size', '100G')
    _pool.create(n1, 'mail', '--size', '200G')
    for node, name in (n1, 'db'), (n2, 'mail'):
        node.run(f'mke2fs -q -t ext4 -E nodiscard {_pool.link(node, name)} 64M && '
                 f'mkdir -p /srv/{name} && mount /dev/raftblk/{name} /srv/{name}', timeout=120)
    _pool.await_ok(lab, n1)
    check(lab, PAGE, 'A pool that is well')

    lab.say('n2 dies')
    n2.kill()
    _pool.await_said(lab, n1, 'n2 has been away')
    check(lab, PAGE, 'A pool that is degraded')
    check(lab, 'README.md', 'What status says')
    n1.run('umount /srv/db', timeout=120)
    for node in n1, n3:
        node.raftblk('down', POOL, '--force', timeout=120)
