# SPDX-License-Identifier: GPL-2.0
"""The README's pool: the writer's machine dies, another one mounts, and a backup is restored."""

import _pool
import _readme
from _readme import NAME, has_files, mount, write_file

LAB = {'nodes': 3, 'disk': '1M', 'extra_disks': {'b': '256M'}}
TIMEOUT = 600


def run(lab):
    n1, n2, _ = lab
    _readme.form(lab)
    files = [write_file(n1, 'first')]

    lab.say('n2 makes a backup')
    n2.run(f'mkdir /backup && raftblk backup {NAME} /backup', timeout=300)

    lab.say('n1 dies')
    files.append(write_file(n1, 'second'))
    n1.kill()
    mount(n2)
    has_files(n2, files)
    n2.run('umount /mnt', timeout=120)

    lab.say('the backup is restored')
    n2.push_program('/usr/bin/qemu-img')
    n2.run('cd /backup && sha256sum --strict -c *.sha256')
    n2.raftblk('restore', '/backup', f'{_pool.POOL}/old', '--copies', '1', timeout=300)
    mount(n2, _pool.attach(n2, 'old'))
    has_files(n2, files[:1])
    n2.run('umount /mnt', timeout=120)
    # Without n1, the last two refuse to go down one by one.
    for node in lab.nodes[1:]:
        node.raftblk('down', 'tank', '--force', timeout=120)
