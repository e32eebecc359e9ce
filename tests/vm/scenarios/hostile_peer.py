# SPDX-License-Identifier: GPL-2.0
"""Noise, forgeries and protocol violations on the port, under load: nothing changes."""

import re
import socket
from concurrent.futures import ThreadPoolExecutor

from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, connected, expect, finish, up, voters
from _keys import REFUSED as REFUSED_PEER, Disk, peer, reaching, stored

LAB = {'nodes': 3, 'disk': '128M', 'extra_disks': {'old': '24M'}, 'slow': 4}
TIMEOUT = 400
DEBUG = True

# what anybody can do, and what a machine with a member's address can do
STRANGER = ('garbage', 'almost', 'unknown', 'wrong-key', 'unknown-token', 'old-way', 'replay',
            'silent', 'slow', 'flood')
SECRET = ('wrong-psk', 'wrong-private-key')
MEMBER = ('identity', 'earlier', 'clock-behind', 'versions', 'good-join', 'good', 'messages',
          'small-records', 'records', 'fuzz')
VERSION_1 = ('wrong-key', 'reflect', 'replay', 'identity', 'versions', 'good-join', 'good')
COUNT = {'hold': 40, 'flood': 160, 'fuzz': 40}

# The newcomer asks for votes in term 2^40.
REFUSED = ('ignored a message from node 1002, because it cannot be right: '
           'the message has a higher term than any member can have reached')

# Who says that it has been node 2 for long.
COPY = ('node 2 runs on two machines, at 10.0.0.2:7450 and at 192.0.2.1:7450. '
        'The volume uses the one')

# Handshakes with strangers at once (listen.c), and some that are about to be closed
STRANGERS = 16 + 4

# Anybody on a member's machine can do this: 200 connections that say nothing, always new ones.
HOG = 'while :; do for fd in $(seq 10 209); do eval "exec $fd<>/dev/tcp/{}/7450"; done; done'


def kept(server, client):
    """The inodes of the connections that the server has accepted from this client."""
    address = socket.inet_aton(client.address)[::-1].hex().upper()
    rows = [row.split() for row in server.run(['cat', '/proc/net/tcp']).out.splitlines()]
    # Before it is accepted, a connection has no inode.
    return {row[9] for row in rows if row[2].startswith(f'{address}:') and row[3] == '01'} - {'0'}


def hold(lab, frm, claim):
    """Many silent connections: only a few are accepted at a time."""
    most, before = 0, set()
    with ThreadPoolExecutor() as pool:
        holding = pool.submit(attack, lab, frm, 'hold', claim)
        while not holding.done():
            # A list is no snapshot: it can have a connection and the one that took its place.
            # Those in two successive lists were open at the same time.
            now = kept(lab.node(1), frm)
            most, before = max(most, len(before & now)), now
        holding.result()
    lab.say(f'{most} silent connections at once')
    expect(f'{most} of {COUNT["hold"]} at once: some, and at most {STRANGERS}',
           0 < most <= STRANGERS)


def attack(lab, frm, case, claim):
    """Run a case of peer.py from one machine against the first member."""
    with reaching(frm, lab.node(1), {**claim, 'count': COUNT.get(case, 0)}) as args:
        peer.CASES[case](args)
    lab.say(f'{case}: ok')


def returns(lab, node, crowded, crowd):
    """A member that restarts gets through: all places are taken, and only two ports are left."""
    hog = crowd.spawn(['bash', '-c', HOG.format(crowded.address)])
    lab.wait(lambda: len(kept(crowded, crowd)) > 100, 30, 'the port to be crowded')
    node.raftblk('down', VOLUME, timeout=60)
    node.run('cd /proc/sys/net/ipv4; cat ip_local_port_range >/tmp/ports; '
             'echo 50000 50001 >ip_local_port_range')
    up(node)
    lab.wait(lambda: connected(node), 60, f'{node.name} to get through')
    node.run('cat /tmp/ports >/proc/sys/net/ipv4/ip_local_port_range')
    hog.kill()


def strangers(lab, writer, two):
    """All that a stranger can do, and one that could be a member nobody here has heard of yet."""
    n1, n2, n3 = lab
    said = n1.console().count(REFUSED)
    for case in SECRET + STRANGER:
        attack(lab, n3, case, two)
    hold(lab, n3, two)
    expect('refused before the newcomer', n1.console().count(REFUSED), said)
    attack(lab, n2, 'newcomer', two)
    lab.wait(lambda: REFUSED in n1.console(), 10, 'what the newcomer says to be refused')
    writer.wait_acks(writer.acks + 20, 60)


def version_1(lab):
    """A volume without the feature `keys` still speaks version 1, and checks it as strictly."""
    n1, n2, _ = lab
    lab.form('old', members=[1, 2], create=['--log-size', '8M', '--compat', '0.1'],
             device='/dev/vdb')
    two = {**Disk(n2.disks[1].image).claim(), 'version': 1}
    for case in VERSION_1:
        attack(lab, n2, case, two)


def consensus(node):
    """Leader, term, members, and how often members had to connect again."""
    status = node.status(VOLUME)
    return ([status[key] for key in ('leader', 'term', 'config_index')],
            [m['reconnects'] for m in status['members'] if not m['self']])


def run(lab):
    n1, n2, n3 = lab
    lab.allow(REFUSED_PEER,
              rf'{REFUSED}\. If this repeats, check the memory of that machine$', re.escape(COPY))
    lab.form(members=[1, 2], create=['--log-size', '32M'])
    lab.wait(lambda: len(voters(n1)) == 2, 60, 'both members to vote')
    token = n1.raftblk('token', 'vol0').out.strip()
    two = {**stored(n2).claim(), 'server_key': stored(n1).public_key()}

    oracle = Oracle(DEVICE, blocks=512, qd=2)
    writer = oracle.write(n1, pause=2000)
    writer.wait_acks(50)
    # They must not even be noticed.
    before = consensus(n1)
    strangers(lab, writer, two)
    expect('leader, term, members, connections', consensus(n1), before)

    # a peer with the key and a member's identity can break connections, but no more
    for case in MEMBER:
        attack(lab, n2, case, two)
    if lab.times(True, False):
        attack(lab, n2, 'rekey', two)
    for said in ('node 2 was closed because that node sent an invalid message', COPY):
        lab.wait(lambda said=said: said in n1.console(), 10, f'the kernel to say: {said}')
    writer.wait_acks(writer.acks + 20, 120)
    writer.stop()
    expect('write errors', writer.errors, 0)
    oracle.verify(n1)

    n3.raftblk('join', n1.address, '/dev/vda', '--addr', n3.address, '--token', token, timeout=120)
    returns(lab, n3, n1, n2)
    version_1(lab)
    finish(lab)
