# SPDX-License-Identifier: GPL-2.0
"""The leader's view is too large for the way to a client, so that client says so, and not OK."""

from _clients import add, attach
from _common import DEVICE, VOLUME, await_ok, expect, finish, form

LAB = {'nodes': 4, 'disk': '64M'}
TIMEOUT = 600
LONG = True

MEMBERS = [1, 2, 3]


def run(lab):
    n1, _, _, n4 = lab
    form(lab, '16M', members=MEMBERS)
    attach(n4, *add(n1, 'n4'))
    owner = n1.spawn(f'exec 9<>{DEVICE}; exec sleep 1000')
    lab.wait(lambda: n1.status(VOLUME)['owner'] == 1, 60, 'n1 to have the volume')
    await_ok(n1)
    await_ok(n4)

    lab.say('only the leader can tell the client that a follower is cut off')
    lab.net.mtu(1, 4, 1400)
    lab.cut(1, 3)
    lab.wait(lambda: n1.status(VOLUME)['state'] != 'ok', 60, 'n1 to miss n3')
    lab.wait(lambda: 'MTU' in n4.status(VOLUME)['next'], 90, 'n4 to name the cause', every=0.5)
    lab.say('n4: ' + n4.raftblk('status', VOLUME, check=False).out)
    for _ in range(8):      # meanwhile, the connections end and are made again
        lab.sleep(2)
        expect('the cause on n4', n4.status(VOLUME)['cause'], 'no-leader')

    lab.heal()
    await_ok(n4)
    owner.kill()
    owner.wait(60 * lab.patience())
    finish(lab, MEMBERS)
