# SPDX-License-Identifier: GPL-2.0
"""libvirt migrates a guest on a pool's volume to a machine without a copy, and back."""

import _pool
from _common import VOLUME
from _pool import POOL
from _shards import GROUP
from migration_client import there_and_back

LAB = {'nodes': 2, 'disk': '256M', 'systemd': [1, 2], 'slow': 2, 'mem': 640,
       'packages': ['libvirt-daemon-system', 'qemu-system-x86', 'apparmor', 'dbus',
                    'openssh-server', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool']}
TIMEOUT = 1800
LONG = True


def run(lab):
    n1, n2 = lab
    lab.allow(*_pool.SAYS)
    for node in lab:
        node.load()
        node.run(f'vgcreate {GROUP} {node.device}', timeout=120)
    n1.raftblk('create', POOL, '--pool', '--vg', GROUP, '--addr', n1.address, timeout=300)
    n2.raftblk('join', 'n1', '--vg', GROUP, '--addr', n2.address, '--token',
               n1.raftblk('token', POOL).out.strip(), timeout=300)
    _pool.create(n1, VOLUME, '--size', '64M', '--block-size', '512', '--copies', '1')
    for node in lab:
        _pool.attach(node, VOLUME)
    there_and_back(lab)
