# SPDX-License-Identifier: GPL-2.0
"""A member and its module are taken down and up fifty times under load."""

import errno
import os
import re
import sys

from rblab.oracle import Oracle
from rblab.paths import TOP

sys.path.insert(0, os.path.join(TOP, 'tests', 'vm', 'net'))

import peer                                     # noqa: E402

from _common import DEVICE, VOLUME, back, expect, finish, form, leader, member, refused, up

LAB = {'nodes': 3, 'disk': '256M', 'slow': 2}
TIMEOUT = 600
DEBUG = True


def run(lab):
    form(lab, '128M')
    oracle = Oracle(DEVICE, blocks=2048, qd=4)
    writer = oracle.write(lab.node(1))
    writer.wait_acks(50, 120)
    for number in range(lab.times(50, 3)):
        node = lab.node(2 + number % 2)
        node.unload()
        up(node)
        back(lab, node)
    writer.wait_acks(writer.acks + 50, 120)
    down_needed(lab)
    writer.wait_acks(writer.acks + 50, 120)
    writer.stop(120)
    expect('write errors', writer.errors, 0)
    oracle.verify(lab.node(1))
    down_while_open(lab)
    down_leader(lab)
    finish(lab)


def down_needed(lab):
    """The writer could not go on without this member, so it stays up."""
    lab.node(2).raftblk('down', VOLUME, timeout=60)
    lab.wait(lambda: is_away(lab.node(1), 2), 30, 'n1 to see that n2 is gone')
    stays_up(lab.node(3))
    other_version(lab)
    # No port is left, so the tool cannot ask the leader.
    lab.node(3).run(f'{PORTS}; cat $ports >/tmp/ports; echo 50000 50001 >$ports')
    lab.node(3).detach('nc -l -p 50000 & nc -l -p 50001')
    stays_up(lab.node(3))
    lab.node(3).run(f'{PORTS}; cat /tmp/ports >$ports; kill $(pidof nc)')
    up(lab.node(2))
    back(lab, lab.node(2))


PORTS = 'ports=/proc/sys/net/ipv4/ip_local_port_range'


def stays_up(node):
    refused(node, f'down {VOLUME}', 'I/O would stop on n1')


def other_version(lab):
    """n2 refuses the others, as if one side had been upgraded; both those who dial it and not."""
    n1, n2, n3 = lab
    says = 'node 2 runs another version of raftblk'
    lab.allow(rf'^raftblk0 \(vol0\): {says}, so it is not connected; ')
    answer = peer.Message(type=peer.REFUSED_T, status=errno.EPROTONOSUPPORT,
                          ctx=peer.FEATURES).encode()
    n2.run('cat >/tmp/answer', input=answer)
    n2.detach('while [ -e /tmp/answer ]; do nc -l -p 7450 </tmp/answer; done; touch /tmp/ended')
    for node in n1, n3:
        lab.wait(lambda n=node: 'n2 runs another version' in n.status(VOLUME)['why'], 60,
                 f'{node.name} to say why n2 is away')
        expect(f'{node.name}: how often the kernel says it', node.console().count(says), 1)
    n2.run('rm /tmp/answer; until [ -e /tmp/ended ]; do kill $(pidof nc); sleep 0.1; done')


def is_away(node, other):
    return 'away' in member(node, other)


def down_while_open(lab):
    """Down is refused while the device is open; with force, I/O ends and all is cleaned up."""
    oracle = Oracle(DEVICE, blocks=64, qd=4, seed=3, offset=32 << 20)
    writer = oracle.write(lab.node(1), stop_on_error=True)
    writer.wait_acks(20, 60)
    refused = lab.node(1).raftblk('down', 'vol0', check=False)
    expect('down while it is open', refused.rc != 0)
    lab.allow(r'(I/O|critical target) error, dev raftblk0', r'Buffer I/O error on dev')
    lab.node(1).raftblk('down', 'vol0', '--force', timeout=60)
    writer.wait(60)
    expect('the writer got an error', writer.errors > 0)
    up(lab.node(1))
    back(lab, lab.node(1))
    oracle.verify(lab.node(2))


def last_role(node):
    """According to the events."""
    return re.findall(r'"role":"(\w+)"', node.run('cat /tmp/events').out)[-1:]


def down_leader(lab):
    """It hands over first, so that the others need not notice that there is no leader."""
    first = leader(lab)
    first.detach('raftblk events > /tmp/events & echo $! > /tmp/events.pid; wait')
    lab.wait(lambda: first.run(f'raftblk set {VOLUME} io-timeout=0; test -s /tmp/events',
                               check=False).rc == 0, 60, 'an event to be heard')
    expect(f'the role of {first.name}', first.status(VOLUME)['role'], 'leader')
    first.raftblk('down', VOLUME, timeout=60)
    lab.wait(lambda: last_role(first) == ['follower'], 20, 'an event that it followed another one')
    first.run('kill $(cat /tmp/events.pid)')
    up(first)
