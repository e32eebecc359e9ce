# SPDX-License-Identifier: GPL-2.0
"""A service leaves a machine although the kernel holds its filesystem: frozen, swap, a loop."""

from _common import DEVICE, expect, finish, form
from _service import holds, put_unit, runs_on

LAB = {'nodes': 1, 'disk': '128M', 'systemd': [1], 'modules': ['loop']}
TIMEOUT = 600
LONG = True

APP = '''[Service]
ExecStart=/bin/sh -c 'while sleep 0.5; do echo >>/srv/db/log; done'
'''
FILL = 'dd if=/dev/zero of=/srv/db/file bs=1M count=4 conv=fsync; chmod 600 /srv/db/file'
HOLDERS = {
    'a backup has frozen it': 'fsfreeze --freeze /srv/db',
    'a file is used for swapping': f'{FILL}; mkswap /srv/db/file; swapon /srv/db/file',
    'a file is mounted': f'{FILL}; mkfs.ext4 -qF /srv/db/file; mount -o loop /srv/db/file /mnt',
    'a file is a loop device': 'losetup --find /srv/db/file',
    'it is mounted twice': 'mount --bind /srv/db /mnt',
}


def run(lab):
    n1 = form(lab, '8M')
    n1.run(f'mkfs.ext4 -q {DEVICE}', timeout=120)
    put_unit([n1], 'app.service', APP)
    n1.run('raftblk service vol0 --mount /srv/db --start app --wait 20s', timeout=120)
    for what, command in HOLDERS.items():
        runs_on(n1)
        lab.say(what)
        n1.run(f'set -e; {command}')
        n1.raftblk('service', 'pause', 'vol0', timeout=120)
        lab.wait(lambda: not n1.status('vol0')['owner'], 10, 'the volume to be free')
        expect('somebody was killed', holds(n1, 'journalctl -b | grep -q "is killed\\|Killing"'),
               False)
        n1.raftblk('service', 'resume', 'vol0')
    runs_on(n1)
    n1.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
