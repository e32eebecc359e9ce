# SPDX-License-Identifier: GPL-2.0
"""Two volumes on one port and a third on IPv6 come and go without disturbing each other."""

import os
import sys

from rblab.oracle import Oracle
from rblab.paths import TOP

sys.path.insert(0, os.path.join(TOP, 'tests', 'vm', 'net'))

import peer                                     # noqa: E402
from relay import Relay                         # noqa: E402

from _common import connected, expect

LAB = {'nodes': 2, 'disk': '48M', 'extra_disks': {'b': '48M', 'c': '48M'}, 'slow': 3}
TIMEOUT = 400
DEBUG = True
ROUNDS = 8
HANDSHAKE = 5           # seconds that a handshake may take


def form_on(lab, name, device, addresses):
    n1, n2 = lab
    n1.raftblk('create', name, device, '--addr', addresses[0], '--log-size', '8M')
    token = n1.raftblk('token', name).out.strip()
    n2.raftblk('join', addresses[0], device, '--addr', addresses[1], '--token', token, timeout=120)


def stability(node, name):
    """What changes only if members lose each other."""
    state = node.status(name)
    return state['leader'], state['term'], [m.get('reconnects') for m in state['members']]


def silent_connections(n2, n1, count):
    """Handshakes that have begun on n1's port and do not continue."""
    relay = Relay(n2, n1.address, 7450)
    port = relay.__enter__()
    hello = peer.Message(peer.HELLO_T, bytes(96)).encode()
    held = []
    for i in range(count):
        held.append(peer.socket.create_connection(('127.0.0.1', port)))
        held[-1].sendall(hello[:40 * (i % 3)])
    return relay, held


def come_and_go(lab, took):
    """volb goes and comes on either side, in half of the rounds while handshakes hang.

    took: gets the time of each 'down', by node and by number of these handshakes.
    """
    n1, n2 = lab
    for i in range(ROUNDS):
        node, count = (n1, n2)[i % 2], (0, 6)[i // 2 % 2]
        relay, held = silent_connections(n2, n1, count)
        begun = lab.clock()
        node.raftblk('down', 'volb')
        took.setdefault((node.name, count), []).append(lab.clock() - begun)
        node.raftblk('up', '/dev/vdb')
        lab.wait(lambda: connected(n1, 'volb'), 60, 'volb to be connected')
        for sock in held:
            sock.close()
        relay.__exit__()


def at_once(took):
    """Nobody waits for the time-out of somebody else."""
    for (name, count), times in took.items():
        usual = min(took[name, 0])
        expect(f'{name}: down took {min(times):.1f} s beside {count} handshakes that hang, and '
               f'{usual:.1f} s without them', min(times) < usual + HANDSHAKE - 1)


def run(lab):
    n1, n2 = lab
    lab.load()
    plain = [n.address for n in lab]
    form_on(lab, 'vola', '/dev/vda', plain)
    form_on(lab, 'volb', '/dev/vdb', plain)
    form_on(lab, 'volc', '/dev/vdc', [f'[{n.address6}]:7450' for n in lab])
    for name in ('vola', 'volb', 'volc'):
        lab.wait(lambda name=name: connected(n1, name), 60, f'{name} to be connected')

    # vola works on while volb goes and comes, on the same port, on either side,
    # with handshakes on the port that hang
    minor = next(v['minor'] for v in n1.status() if v['name'] == 'vola')
    oracle = Oracle(f'/dev/raftblk{minor}', blocks=512, qd=2)
    writer = oracle.write(n1, pause=2000)
    writer.wait_acks(20)
    took = {}
    before = stability(n1, 'vola')
    come_and_go(lab, took)
    expect('leader, term and reconnects of vola', stability(n1, 'vola'), before)
    at_once(took)
    writer.wait_acks(writer.acks + 20, 60)
    writer.stop()
    expect('write errors', writer.errors, 0)
    oracle.verify(n1)
    lab.wait(lambda: connected(n1, 'volc'), 60, 'volc to be connected')

    # the last one on the port closes it, whatever hangs there
    relay, held = silent_connections(n2, n1, 6)
    for name in ('vola', 'volb'):
        n1.raftblk('down', name)
    expect('listeners left', n1.run("netstat -ltn | grep -c ' 10.0.0.*:7450 '",
                                    check=False).out.strip(), '0')
    for sock in held:
        sock.close()
    relay.__exit__()
    lab.unload_all()
    for node in lab:
        expect(f'{node.name}: leaks', node.check_kmemleak().strip(), '')
