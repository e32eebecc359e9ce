# SPDX-License-Identifier: GPL-2.0
"""Swap on a volume in /etc/fstab; the member comes up after emergency mode and a soft reboot."""

from _common import DEVICE, expect, finish, form
from _service import holds

LAB = {'nodes': 1, 'systemd': [1]}
TIMEOUT = 600
LONG = True

SWAP = 'echo "/dev/raftblk/vol0 none swap sw 0 0" >/etc/fstab'
# The lab's agent has to outlive both, and nobody logs in.
STAYS = '''mkdir /etc/systemd/system/lab-agent.service.d
printf '[Unit]\\nIgnoreOnIsolate=yes\\nSurviveFinalKillSignal=yes\\n' \
>/etc/systemd/system/lab-agent.service.d/stays.conf
printf '[Unit]\\nDefaultDependencies=no\\n[Service]\\nExecStart=sleep 9999\\n' \
>/etc/systemd/system/emergency.service
systemctl daemon-reload
'''
MISSING = 'echo "/dev/missing /mnt ext4 x-systemd.device-timeout=15s 0 0" >>/etc/fstab'


def swaps(lab, node):
    lab.wait(lambda: holds(node, 'grep raftblk /proc/swaps'), 20, 'swap', every=1)


def run(lab):
    n1 = form(lab, '8M')
    n1.run(f'mkswap {DEVICE}; {SWAP}; {STAYS}', timeout=120)
    n1.reboot()
    swaps(lab, n1)
    expect('the boot has waited for it', holds(n1, 'journalctl -b | grep "Timed out"'), False)

    lab.say('a boot ends in emergency mode')
    n1.run(MISSING)
    n1.poweroff(60)
    n1.power_on()
    n1.agent(lab.boot_timeout())
    lab.wait(lambda: holds(n1, 'systemctl is-active emergency.target'), 30, 'it', every=3)
    expect('up in emergency mode', n1.status(), [])
    n1.run(f'{SWAP}; systemctl daemon-reload; systemctl default', timeout=120)
    swaps(lab, n1)

    if holds(n1, 'systemctl cat soft-reboot.target'):
        lab.say('a soft reboot')
        n1.run('systemctl soft-reboot')
        lab.wait(lambda: holds(n1, 'systemctl show -p SoftRebootsCount | grep =1'), 30,
                 'the new systemd', every=2)
        swaps(lab, n1)
    n1.run('swapoff -a; >/etc/fstab')
    finish(lab)
