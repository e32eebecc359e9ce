# SPDX-License-Identifier: GPL-2.0
"""libvirt migrates a guest on a pool's volume to a machine without a copy, and back."""

import _pool
from _common import VOLUME
from migration_client import there_and_back

LAB = {'nodes': 2, 'disk': '256M', 'systemd': [1, 2], 'slow': 2, 'mem': 640,
       'packages': ['libvirt-daemon-system', 'qemu-system-x86', 'apparmor', 'dbus',
                    'openssh-server', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool']}
TIMEOUT = 1800
LONG = True


def run(lab):
    n1, n2 = lab
    _pool.form_with_systemd(lab, n1, n2)
    _pool.create(n1, VOLUME, '--size', '64M', '--block-size', '512', '--copies', '1')
    for node in lab:
        _pool.attach(node, VOLUME)
    there_and_back(lab)
