# SPDX-License-Identifier: GPL-2.0
"""A program with only the specification changes members, leader and fences, from a follower."""

import errno
import socket
import struct

from _common import DEVICE, REMOVED_SAYS, VOLUME, caught_up, expect, form, heal, members, opens
from _netlink import Netlink, without_tcp

LAB = {'nodes': 3, 'disk': '32M', 'slow': 2}
TIMEOUT = 600
DEBUG = True

SAYS = (*REMOVED_SAYS, r'^raftblk.*fence')


def election(paxos):
    """The body of a CHANGE_REQ"""
    return struct.pack('BB30x', 8, paxos)


def await_members(node, **parts):
    wanted = {int(name[1]): part for name, part in parts.items()}
    node.lab.wait(lambda: members(node) == wanted, 60, f'the members {parts}')


def await_fenced(node, ids):
    node.lab.wait(lambda: [m['id'] for m in node.status(VOLUME)['members'] if m['fenced']] == ids,
                  60, f'{ids} to be fenced')


def lead(nl, number):
    nl.do('transfer', node_id=number)
    nl.node.lab.wait(lambda: nl.node.status(VOLUME)['leader'] == number, 60, f'n{number} to lead')


def each_command(lab, nl):
    """n1 leads, and n3 asks.  In the end, all is as before."""
    n1, n2, n3 = lab
    lead(nl, 2)
    lead(nl, 1)
    expect('who has answered', nl.do('member-set', node_id=2, role='learner')['peer'],
           {'ip': socket.inet_aton(n1.address), 'port': 7450})
    await_members(n3, n1='voter', n2='learner', n3='voter')
    nl.refuses('not-found', 'transfer', node_id=2)
    for port in 7451, 7450:
        nl.do('member-set', node_id=2, address={'ip': socket.inet_aton(n2.address), 'port': port})
        expect('its port', n1.status(VOLUME)['members'][1]['address']['port'], port)
    nl.do('member-set', node_id=2, role='voter')
    await_members(n3, n1='voter', n2='voter', n3='voter')
    nl.do('fence', node_id=2)
    await_fenced(n2, [2])
    expect('a fenced machine opens', opens(n2).rc == 0, False)
    old = nl.refuses('fenced', 'unfence', node_id=2, fenced_at=0)['fenced-at']
    nl.do('fence', node_id=2)
    nl.refuses('fenced', 'unfence', node_id=2, fenced_at=old)
    nl.do('unfence', node_id=2)
    await_fenced(n2, [])
    for paxos in True, False:
        nl.do('change', request=election(paxos))
        lab.wait(lambda: (n1.status(VOLUME)['election'] == 'paxos') == paxos, 60, 'the election')


def refusals(lab, nl):
    n1, _, n3 = lab
    nl.refuses('not-up', 'member-remove', name='other', node_id=2)
    nl.refuses('not-found', 'member-remove', node_id=9)
    nl.refuses('exists', 'member-set', node_id=2,
               address={'ip': socket.inet_aton(n1.address), 'port': 7450})
    writer = n1.spawn(f'exec 3<>{DEVICE}; echo open; exec cat')
    lab.wait(lambda: writer.out, 60, 'the writer')
    nl.refuses('in-use', 'member-remove', node_id=1)
    writer.close_stdin()
    nl.do('fence', node_id=3)
    nl.refuses('fenced', 'fence', node_id=2)
    nl.do('unfence', node_id=3)
    await_fenced(n3, [])


def bad_requests(lab, nl):
    caught_up(lab)
    before = lab.node(1).status(VOLUME)['last']
    for command in 'member-remove', 'transfer', 'fence', 'unfence':
        for node_id in None, 0, b'\2':
            nl.rejects('node-id', command, node_id=node_id)
    for attribute, values in (('role', {}), ('role', {'role': 3}),
                              ('ip', {'address': {'port': 1}}),
                              ('ip', {'address': {'ip': b'12345', 'port': 1}}),
                              ('port', {'address': {'ip': b'1234'}})):
        nl.rejects(attribute, 'member-set', node_id=2, **values)
    for attribute, value in ('shard', 1), ('uuid', bytes(16)), ('uuid', b'1'), ('if-idle', True):
        nl.rejects(attribute, 'fence', node_id=2, **{attribute: value})
    nl.rejects('shard', 'member-list')
    for request in None, b'short', bytes(32), election(2), struct.pack('B3xI24x', 2, 2):
        nl.rejects('request', 'change', request=request)
    for capability in 'net_admin', 'sys_admin':
        for command in 'member-remove', 'member-set', 'transfer', 'fence', 'unfence':
            got = nl.start(command, ('setpriv', f'--bounding-set=-{capability}'), node_id=2)
            expect(f'{command} without {capability}', got.result().error, errno.EPERM)
    expect('the last entry', lab.node(1).status(VOLUME)['last'], before)


def leader_changes(lab, nl):
    """n3 still takes n1 for the leader when it gets the request."""
    def without_leader(command, **values):
        lead(nl, 1)
        lab.partition([1], [2, 3])
        nl.do(command, **values)
        heal(lab)

    without_leader('transfer', node_id=2)
    expect('the leader', nl.node.status(VOLUME)['leader'], 2)
    without_leader('fence', node_id=2)
    await_fenced(nl.node, [2])
    without_leader('unfence', node_id=2)
    await_fenced(nl.node, [])
    without_leader('member-set', node_id=1, role='learner')
    await_members(nl.node, n1='learner', n2='voter', n3='voter')


def tool_uses_netlink(lab, nl):
    without_tcp(nl.node, f'member set {VOLUME} n1 --role voter')
    await_members(nl.node, n1='voter', n2='voter', n3='voter')
    for command in 'transfer {} n1', 'fence {} n2', 'unfence {} n2', 'token {} --expires 1h':
        without_tcp(nl.node, command.format(VOLUME))


def no_majority(lab, nl):
    n3 = nl.node
    lead(nl, 3)
    lab.say('the leader has the entry, but cannot commit it')
    lab.partition([1, 2], [3])
    got = nl.start('fence', node_id=2).result()
    state = n3.status(VOLUME)
    expect(f'it fails: {got}', got.reply['refusal'] in ('timed-out', 'no-leader'))
    expect('it may take effect', 'may-take-effect' in got.reply, state['last'] > state['commit'])
    lab.say('there is no leader')
    killed = nl.start('fence', node_id=1).await_sent()
    killed.process.kill()
    killed.process.wait(60)
    waiting = nl.start('member-remove', node_id=2).await_sent()
    n3.run('modprobe nbd nbds_max=0 && rmmod nbd')     # that takes the locks of generic netlink
    expect('the request has ended before', waiting.process.ended(), False)
    reply = waiting.result().reply
    expect('without a leader', (reply['refusal'], 'may-take-effect' in reply), ('no-leader', False))
    heal(lab)
    await_fenced(n3, [])


def removal(lab, nl):
    """The leader hands leadership over before it leaves."""
    lead(nl, 1)
    nl.do('member-remove', node_id=1)
    await_members(nl.node, n2='voter', n3='voter')
    without_tcp(nl.node, f'member remove {VOLUME} n2 --yes')
    await_members(nl.node, n3='voter')
    nl.refuses('last-copy', 'member-remove', node_id=3)


def run(lab):
    lab.allow(*SAYS)
    form(lab, '4M')
    nl = Netlink(lab.node(3))
    for step in (each_command, bad_requests, refusals, leader_changes, tool_uses_netlink,
                 no_majority, removal):
        lab.say(step.__name__.replace('_', ' '))
        step(lab, nl)
