# SPDX-License-Identifier: GPL-2.0
"""The commands of pool.md, word for word.  pool_full has those for a full thin pool."""

import _pool
from _common import expect
from _pool import POOL, copies, type_in
from _shards import logical_volumes

LAB = {'nodes': 4, 'disk': '512M', 'mem': 320}
TIMEOUT = 1200
LONG = True


def run(lab):
    n1, n2, n3, n4 = lab

    def stand_in(node, command):
        """For the user who copies the token, for systemd and for udev."""
        if command.startswith('raftblk token'):
            token = node.run('cat /root/token').out
            for other in n2, n3, n4:
                other.run('cat >/root/token', input=token)
        elif '--vg' in command:
            _pool.start_tend(node)
        elif command.startswith('raftblk attach'):
            node.run(f'mkdir -p /dev/raftblk; ln -s {node.status("db")["device"]} /dev/raftblk/db')

    lab.allow(*_pool.SAYS)
    for node in lab:
        _pool.load(node)
    type_in(lab, 'Form the pool', stand_in)
    type_in(lab, 'Make and use a volume', stand_in)
    expect('copies', [copies(node) for node in lab], [[]] * 4)
    type_in(lab, 'When a machine is lost')
    expect('replace-after', _pool.catalog(n3)['replace_after'], 2 * 3600 * 1000)
    type_in(lab, 'Remove a machine')
    expect('logical volumes of n2', logical_volumes(n2), {})
    expect('copies', [copies(node) for node in (n1, n3, n4)], [['logs']] * 3)
    lab.wait(lambda: not n1.raftblk('status', POOL, check=False).rc, 60, 'the pool to be well',
             every=2)
