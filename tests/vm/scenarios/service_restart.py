# SPDX-License-Identifier: GPL-2.0
"""systemd restarts a unit that has crashed, but not one that was killed with a lost volume."""

from _common import DEVICE, expect, finish, form
from _service import LOST_SAYS, holds, process_of, put_unit, runs_on, says

LAB = {'nodes': 2, 'systemd': [1], 'slow': 2}
TIMEOUT = 600
LONG = True

APP = '''[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sh -c 'echo >>/run/starts; [ ! -e /run/bad ] && exec sleep 9999'
Restart=always
'''
SOCKET = '/run/systemd/private'


def starts(node):
    return int(node.run('wc -l </run/starts').out)


def run(lab):
    lab.allow(*LOST_SAYS)
    n1 = form(lab, '8M')
    lab.node(2).run(f'mkfs.ext4 -q {DEVICE}', timeout=120)
    put_unit([n1], 'app.service', APP)
    n1.run('raftblk service vol0 --mount /srv/db --start app --wait 8s', timeout=120)
    runs_on(n1)
    lab.wait(lambda: holds(n1, 'test -s /run/starts'), 30, 'the first start')

    lab.say('it crashes')
    token = n1.status('vol0')['owner_token']
    n1.run(f'kill -KILL {process_of(n1, "app")}')
    lab.sleep(8)
    expect('the ownership', n1.status('vol0')['owner_token'], token)
    lab.wait(lambda: starts(n1) == 2, 30, 'the restart')

    lab.say('the volume is lost, and nothing that the daemon says reaches systemd')
    n1.run(f'mv {SOCKET} {SOCKET}.away')
    lab.partition()
    lab.wait(lambda: not holds(n1, 'test -e /run/raftblk/vol0'), 30, 'the kill', every=1)
    lab.sleep(8)
    expect('starts', starts(n1), 2)
    n1.run(f'mv {SOCKET}.away {SOCKET}')
    lab.heal()
    lab.wait(lambda: starts(n1) == 3, 30, 'the service to come back', every=1)
    runs_on(n1)

    lab.say('it crashes until systemd gives up')
    put_unit([n1], 'app.service', APP.replace('Sec=0', 'Sec=1h\nStartLimitBurst=2'))
    n1.run('systemctl daemon-reload; touch /run/bad; systemctl kill --signal=KILL app', timeout=120)
    lab.wait(lambda: 'app.service failed at' in says(n1), 30, 'the failure', every=2)
    n1.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
