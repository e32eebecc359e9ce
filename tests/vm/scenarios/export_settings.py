# SPDX-License-Identifier: GPL-2.0
"""The export's unit takes its file and its drop-ins, and does not start with a mistyped key."""

from _common import VOLUME, expect, form, modprobe

LAB = {'nodes': 1, 'disk': '32M', 'systemd': [1]}

UNIT = f'raftblk-nvme@{VOLUME}.service'
FILE = f'/etc/raftblk/{VOLUME}.nvme'
NVMET = '/sys/kernel/config/nvmet'


def restart(node, text):
    node.run(f'cat >{FILE}', input=text)
    return node.run(f'systemctl restart {UNIT}', check=False, timeout=120).rc


def exported(node):
    return node.run(f'cd {NVMET} && cat ports/*/addr_traddr ports/*/addr_trsvcid && '
                    'ls subsystems/*/allowed_hosts').out.split()


def run(lab):
    node = lab.node(1)
    lab.allow(r'^nvmet(_tcp)?: ')
    form(lab, '8M', members=[1])
    modprobe(node, 'nvmet-tcp')
    node.run('ln -sf /bin/true /usr/sbin/modprobe')     # This machine lacks the modules' files.
    node.run('mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config')
    node.run(f'mkdir -p /etc/raftblk /etc/systemd/system/{UNIT}.d && '
             f'cat >/etc/systemd/system/{UNIT}.d/lab.conf && systemctl daemon-reload',
             input='[Service]\nEnvironment=PORT=4421 HOSTS=nqn.default\n', timeout=120)

    from_notepad = '\ufeffADDRESS=127.0.0.1\r\n# ours\r\nHOSTS="nqn.a nqn.b"\r\n'
    expect('a start', restart(node, from_notepad), 0)
    expect('the export', exported(node), ['127.0.0.1', '4421', 'nqn.a', 'nqn.b'])

    expect('a start with a mistyped key fails', bool(restart(node, 'ADDR=127.0.0.1\n')))
    expect('what nvmet has', node.run(f'find {NVMET}/ports {NVMET}/subsystems -mindepth 1').out, '')
    expect('the journal has the cause', "line 1: 'ADDR' is unknown" in
           node.run(f'journalctl --sync; journalctl -u {UNIT}', timeout=120).out)
    node.run(f'systemctl reset-failed {UNIT}')
