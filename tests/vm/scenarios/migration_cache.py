# SPDX-License-Identifier: GPL-2.0
"""libvirt migrates a guest that writes all the time to a volume with cache=writeback."""

import migration_client

LAB = {'nodes': 3, 'disk': '96M', 'systemd': [1, 2], 'slow': 2, 'mem': 640,
       'packages': ['libvirt-daemon-system', 'qemu-system-x86', 'apparmor', 'dbus',
                    'openssh-server']}
TIMEOUT = 1800
LONG = True


def run(lab):
    migration_client.run(lab, cache=True)
