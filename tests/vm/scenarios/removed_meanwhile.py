# SPDX-License-Identifier: GPL-2.0
"""A removed member calls while the next change is not committed, and nobody blames its key."""

import signal

from _common import REMOVED_SAYS, VOLUME, caught_up, expect, form, is_removed, settled
from _keys import secret_number

LAB = {'nodes': 3, 'disk': '32M'}
TIMEOUT = 300
DEBUG = True


def calls(node):
    """How many TCP connections has the machine accepted?"""
    names, values = node.run('grep ^Tcp: /proc/net/snmp').out.splitlines()
    return int(values.split()[names.split().index('PassiveOpens')])


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*REMOVED_SAYS)
    form(lab, '4M')

    lab.say('n3 is removed while it is cut off, and the others change the secret')
    secret = secret_number(n1)
    lab.partition([1, 2], [3])
    n1.raftblk('member', 'remove', VOLUME, '3', '--yes', timeout=60)
    lab.wait(lambda: min(secret_number(n1), secret_number(n2)) > secret, 60, 'the new secret')
    caught_up(lab, members=[1, 2])
    n1.raftblk('transfer', VOLUME, '1', timeout=60)
    caught_up(lab, members=[1, 2])

    lab.say("the next change waits for n2's disk, and n3 calls")
    n2.disks[0].process.signal(signal.SIGSTOP)
    change = n1.spawn(['raftblk', 'set', VOLUME, 'io-timeout=15s'])
    lab.wait(lambda: not settled(n1) and not settled(n2), 60, 'the change to be in both logs')
    before = calls(n1)
    lab.heal()
    lab.wait(lambda: calls(n1) >= before + 4, 60, 'n3 to call')
    expect('the change is still not committed', not settled(n1))

    lab.say('the disk goes on, and n3 is told')
    n2.disks[0].process.signal(signal.SIGCONT)
    change.wait(120)
    too_late = 'has not confirmed the change' in change.err or 'did not answer' in change.err
    expect(f'set succeeds or times out; it said {change.err!r}', change.rc == 0 or too_late)
    lab.wait(lambda: is_removed(n3), 60, 'n3 to learn that it was removed')
