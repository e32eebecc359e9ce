# SPDX-License-Identifier: GPL-2.0
"""With Paxos, a machine that lacks the last writes takes over, and fetches them."""

from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, caught_up, expect, finish, members, settled, up

LAB = {'nodes': 3, 'disk': '40M', 'slow': 4}
TIMEOUT = 400
DEBUG = True


def elections(lab):
    return [node.status(VOLUME)['election'] for node in lab]


def form(lab):
    n1, n2, n3 = lab
    lab.load()
    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, '--log-size', '16M',
               '--election', 'paxos')
    token = n1.raftblk('token', VOLUME).out.strip()
    for node, role in (n2, 'voter'), (n3, 'witness'):
        node.raftblk('join', n1.address, node.device, '--addr', node.address, '--role', role,
                     '--token', token, timeout=120)
    lab.wait(lambda: members(n1) == {1: 'voter', 2: 'voter', 3: 'witness'} and settled(n1), 60,
             'all members to vote')


def take_over(lab, oracle):
    """Return the number of elections that it took.  With Raft, the witness has to win one, too."""
    n1, n2, _ = lab
    writer = oracle.write(n1, pause=50000)
    writer.wait_acks(2, 120)
    lab.cut(1, 2)
    writer.wait_acks(writer.acks + 8, 120)
    term = n1.status(VOLUME)['term']
    n1.kill()
    writer.died()
    oracle.verify(n2, timeout=120)
    took = n2.status(VOLUME)['term'] - term
    lab.heal()
    n1.start()
    up(n1)
    caught_up(lab)
    return took


def run(lab):
    form(lab)
    expect('elections', elections(lab), ['paxos'] * 3)
    oracle = Oracle(DEVICE, blocks=256, qd=2)
    expect('elections for a take-over', take_over(lab, oracle), 1)

    lab.say('the setting is kept, and can be changed from any member under load')
    expect('elections', elections(lab), ['paxos'] * 3)
    writer = oracle.write(lab.node(1), pause=50000)
    for node, election in (3, 'raft'), (2, 'paxos'), (1, 'raft'):
        lab.node(node).raftblk('set', VOLUME, f'election={election}')
        lab.wait(lambda: elections(lab) == [election] * 3, 60, f'all to use {election}')
        writer.wait_acks(writer.acks + 2)
    expect('failed writes', writer.stop().errors, 0)
    oracle.verify(lab.node(2))
    finish(lab, members=[1, 2])
