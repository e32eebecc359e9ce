# SPDX-License-Identifier: GPL-2.0
"""backup.md gets one file from the backup of a filesystem that was mounted."""

import _pool
from _common import expect
from _page import follow
from _pool import POOL

LAB = {'nodes': 1, 'disk': '192M'}
TIMEOUT = 900
LONG = True

DIR = f'/backup/{POOL}/db'


def run(lab):
    n1 = _pool.form(lab)
    lab.allow(r'^(block )?nbd0?: ', r'^EXT4-fs \(nbd0\): recovery complete')
    _pool.create(n1, 'db', *_pool.SMALL, '--copies', '1')
    device = _pool.attach(n1, 'db')
    n1.run(f'mkdir -p {DIR} /data /mnt /root /var/tmp /var/lock && mkfs.ext4 -q {device} && '
           f'mount {device} /data', timeout=120)
    for day in 'monday', 'tuesday', 'wednesday':
        n1.run(f'echo {day} >/data/report.txt && sync -f /data && raftblk backup {POOL}/db {DIR}',
               timeout=300)
    n1.push_program('/usr/bin/qemu-nbd')
    follow(lab, 'backup.md', 'Get one file')
    expect('the file', n1.run('cat /root/report.txt').out, 'tuesday\n')
    n1.raftblk('backups', DIR, '--check', timeout=120)
    n1.run('umount /data')
