# SPDX-License-Identifier: GPL-2.0
"""A shutdown that would stop the volume for all is announced, and a wrong line in /etc/fstab."""

import signal

from _common import DEVICE, expect, finish, form, up

LAB = {'nodes': 3, 'disk': '64M', 'systemd': [1], 'packages': ['dbus']}
TIMEOUT = 600
LONG = True

# What the packages' scripts would have done, and what the lab leaves out elsewhere.
LOGIND = '''
echo 'messagebus:x:902:902::/:/bin/false' >>/etc/passwd
echo 'messagebus:x:902:' >>/etc/group
rm /etc/systemd/system/systemd-logind.service
printf '[Journal]\\nForwardToConsole=yes\\nMaxLevelConsole=emerg\\n' >/etc/systemd/journald.conf
systemctl daemon-reload
systemctl restart systemd-journald
systemctl start dbus.socket systemd-logind raftblk-guard
'''


def locks(node):
    return node.run('systemd-inhibit --list --no-legend').out


def run(lab):
    n1, n2, n3 = lab
    form(lab, '8M')
    n1.run(LOGIND)
    n1.run(f'echo "/dev/raftblk0 /srv ext4 defaults 0 2" >/etc/fstab')
    user = n2.spawn(f'exec sleep 1000 <>{DEVICE}')
    lab.wait(lambda: n1.status('vol0')['owner'] == 2, 60, 'n2 to have the volume')
    lab.wait(lambda: 'Write /dev/raftblk/NAME' in n1.run('journalctl -o cat -u raftblk-guard').out,
             60, 'the advice')
    n1.run('>/etc/fstab')
    expect('locks while all are there', 'raftblk' in locks(n1), False)

    lab.say('n3 is away')
    n3.kill()
    lab.wait(lambda: 'raftblk' in locks(n1), 60, 'the lock')
    lab.say(locks(n1).strip())

    lab.say('a job under a lock counts like a writer')
    user.kill()
    lab.wait(lambda: 'raftblk' not in locks(n1), 60, 'the lock to go')
    user = n2.spawn('exec raftblk lock vol0 job --grace 1m -- sleep 1000')
    lab.wait(lambda: 'raftblk' in locks(n1), 60, 'the lock')
    n1.detach('systemctl reboot')
    lab.wait(lambda: 'because n3 is away' in n1.console(), 30, 'the announcement')
    user.kill(signal.SIGTERM)
    lab.wait(lambda: not n1.alive(), 90, 'the machine to restart')
    n1.start()
    n3.start()
    up(n3)
    lab.wait(n1.status, 60, 'udev to bring the member of n1 up')
    finish(lab)
