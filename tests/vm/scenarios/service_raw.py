# SPDX-License-Identifier: GPL-2.0
"""A service without a filesystem keeps the volume, also while its daemon is restarted."""

from _common import DEVICE, expect, finish, form
from _service import holds, process_of, put_unit, runs_on, says

LAB = {'nodes': 1, 'systemd': [1]}
TIMEOUT = 300
LONG = True

# It does not keep the device open.  It is slow to start and to stop, and notes who has the volume.
APP = f'''[Service]
ExecStartPre=sh -c 'until [ -e /run/go ]; do sleep 0.2; done; echo here >{DEVICE}'
ExecStart=sleep 9999
ExecStop=sh -c 'sleep 2; raftblk service vol0 >/run/at-stop'
'''
DAEMON = 'raftblk-service@vol0'


def run(lab):
    n1 = form(lab, '8M')
    put_unit([n1], 'app.service', APP)
    n1.run('raftblk service vol0 --start app --wait 20s', timeout=120)
    lab.wait(lambda: 'being started' in says(n1), 20, 'the start', every=1)
    lab.wait(lambda: 'owner_ready' in n1.status('vol0'), 20, 'the notice')
    expect('ready too early', bool(n1.status('vol0')['owner_ready']), False)
    n1.run('systemctl daemon-reexec; touch /run/go', timeout=120)
    runs_on(n1)
    lab.wait(lambda: n1.status('vol0')['owner_ready'], 20, 'the next notice')
    expect('what it has written', n1.run(f'head -c 4 {DEVICE}').out, 'here')

    def state():
        return n1.status('vol0')['owner_token'], process_of(n1, 'app')

    before = state()
    for command in 'kill --kill-who=main --signal=KILL', 'restart':
        lab.say(f'the daemon: {command}')
        old = process_of(n1, DAEMON)
        n1.run(f'systemctl {command} {DAEMON}')
        lab.wait(lambda old=old: process_of(n1, DAEMON) not in (0, old), 20, 'the next daemon')
        runs_on(n1)
        expect('token and process', state(), before)

    n1.raftblk('service', 'pause', 'vol0', timeout=90)
    expect('it had the volume while it stopped', holds(n1, 'grep "is open on n1" /run/at-stop'))
    lab.wait(lambda: not n1.status('vol0')['owner'], 10, 'the volume to be free')

    lab.say('its unit is missing')
    n1.run('rm /etc/systemd/system/app.service; raftblk service resume vol0', timeout=120)
    lab.wait(lambda: 'app.service failed at' in says(n1), 20, 'the failure', every=1)
    n1.run('journalctl -u raftblk-service@vol0 | grep "refuses to start app.service: .*not found"')
    n1.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
