# SPDX-License-Identifier: GPL-2.0
"""The leader's view is too large for the way to a client, so that client says so, and not OK."""

from _clients import add, attach
from _common import DEVICE, VOLUME, expect, finish, form

LAB = {'nodes': 4, 'disk': '64M'}
TIMEOUT = 600
LONG = True

MEMBERS = [1, 2, 3]


def run(lab):
    n1, _, _, n4 = lab

    def says_ok(node):
        return node.status(VOLUME)['state'] == 'ok'

    form(lab, '16M', members=MEMBERS)
    attach(n4, *add(n1, 'n4'))
    owner = n1.spawn(f'exec 9<>{DEVICE}; exec sleep 1000')
    lab.wait(lambda: n1.status(VOLUME)['owner'] == 1, 60, 'n1 to have the volume')
    lab.wait(lambda: says_ok(n1) and says_ok(n4), 60, 'n1 and n4 to say OK')

    lab.say('only the leader can tell the client that a follower is cut off')
    lab.net.mtu(1, 4, 1400)
    lab.cut(1, 3)
    lab.wait(lambda: not says_ok(n1), 60, 'n1 to miss n3')
    lab.wait(lambda: 'MTU' in n4.status(VOLUME)['next'], 90, 'n4 to name the cause', every=0.5)
    lab.say('n4: ' + n4.raftblk('status', VOLUME, check=False).out)
    for _ in range(8):      # meanwhile, the connections end and are made again
        lab.sleep(2)
        expect('the cause on n4', n4.status(VOLUME)['cause'], 'no-leader')

    lab.heal()
    lab.wait(lambda: says_ok(n4), 60, 'n4 to say OK again')
    owner.kill()
    owner.wait(60 * lab.patience())
    finish(lab, MEMBERS)
