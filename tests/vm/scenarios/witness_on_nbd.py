# SPDX-License-Identifier: GPL-2.0
"""Under udev, a witness has its link, and a member on a network disk comes up by itself."""

from _common import VOLUME, expect

LAB = {'nodes': 2, 'disk': '48M', 'systemd': [2], 'packages': ['nbd-client', 'nbd-server'],
       'modules': ['nbd']}
TIMEOUT = 600
LONG = True

LINK = f'/dev/raftblk/{VOLUME}'
SERVER = '[generic]\nlistenaddr = 127.0.0.1\n[disk]\nexportname = /srv/disk\nflush = true\n'
CONNECT = 'nbd-client -N disk 127.0.0.1 /dev/nbd0 && udevadm settle'
SAYS = (r'^(block )?nbd0?: ', r'^(Buffer )?I/O error.* dev nbd0')


def run(lab):
    n1, n2 = lab
    lab.allow(*SAYS)
    lab.load()
    n2.run('truncate -s 32M /srv/disk && cat >/tmp/server.conf', input=SERVER)
    n2.run('nbd-server -C /tmp/server.conf >/dev/null 2>&1 </dev/null')
    lab.wait(lambda: not n2.run(CONNECT, check=False).rc, 60, 'the network disk')

    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, '--log-size', '8M')
    n2.raftblk('join', n1.address, '/dev/nbd0', '--addr', n2.address, '--role', 'witness',
               '--token', n1.raftblk('token', VOLUME).out.strip(), timeout=180)
    n2.run(f'udevadm settle && test -b {LINK}')
    expect('a backup of the witness fails', n2.run(f'dd if={LINK} of=/dev/null', check=False).rc, 1)
    expect('it is not ready to be mounted', 'SYSTEMD_READY=0' in n2.run(f'udevadm info {LINK}').out)

    n2.raftblk('down', VOLUME)
    n2.run(f'nbd-client -d /dev/nbd0 && udevadm settle && {CONNECT}')
    lab.wait(n2.status, 60, 'the witness to come up')
    expect('the members', len(n1.status(VOLUME)['members']), 2)
    n2.raftblk('down', VOLUME)
    n2.run('nbd-client -d /dev/nbd0')
