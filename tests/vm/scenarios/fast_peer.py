# SPDX-License-Identifier: GPL-2.0
"""A peer sends long messages without end, or damaged ones: memory is bounded, and answers go on."""

import contextlib
import os
import threading
from concurrent.futures import ThreadPoolExecutor

from _common import VOLUME, form, up
from _keys import peer, reaching, stored

LAB = {'nodes': 1, 'slow': 2}
LONG = True
DEBUG = True

DATA = os.urandom(32768)
# The busy loop uses up the little time that the group has.
THROTTLE = '''
cd /sys/fs/cgroup && echo +cpu >cgroup.subtree_control && mkdir slow || exit
pidof raftblk0 >slow/cgroup.procs && echo $$ >slow/cgroup.procs || exit
echo 1000 1000000 >slow/cpu.max || exit
while :; do :; done
'''


def append(crc):
    """Its term is old, so the member checks it and then drops it."""
    entry = peer.descriptor(1, len(DATA), 0, len(DATA) // 512, crc, term=1)
    return peer.Message(peer.APPEND, entry * 2, DATA * 2, nr=2, term=1).encode()


GOOD = append(peer.crc32c(DATA))


def connect(args, role):
    client = peer.Peer(args).connect(600)
    client.life = 1
    client.handshake(role)
    return client


@contextlib.contextmanager
def flooding(client):
    enough = threading.Event()

    def flood():
        while not enough.is_set():
            client.send(GOOD)
    with ThreadPoolExecutor() as pool:
        sender = pool.submit(flood)
        try:
            yield
        finally:
            enough.set()
        sender.result()


def traffic(node):
    """Bytes that have come, and how many of them wait in the member's sockets"""
    came, _, *sockets = node.run(
        'cat /sys/class/net/lo/statistics/rx_bytes /proc/net/tcp').out.splitlines()
    return int(came), sum(int(row[4].split(':')[1], 16) for row in map(str.split, sockets)
                          if row[1].endswith(f':{7450:04X}'))


def flows(node):
    before, _ = traffic(node)
    node.lab.wait(lambda: traffic(node)[0] > before + (2 << 20), 60, 'the flood', every=1)


def stops_with_the_worker(node):
    """An intake without a bound would go on reading."""
    def stands_still():
        before = traffic(node)
        node.lab.sleep(0.5)
        return before[1] and traffic(node) == before
    hog = node.spawn(THROTTLE)
    try:
        node.lab.wait(stands_still, 10, 'the member to stop reading')
    finally:
        node.run('echo max >/sys/fs/cgroup/slow/cpu.max')
        hog.kill()
    flows(node)


def run(lab):
    lab.allow('was closed because (a message arrived damaged|that node sent an invalid message)')
    node = form(lab, '8M')
    node.raftblk('down', VOLUME)
    up(node)            # in term 2
    node.run('mount -t cgroup2 none /sys/fs/cgroup')
    with reaching(node, node, stored(node).claim()) as member:
        args = peer.as_newcomer(member)
        control, data = connect(args, peer.CONTROL), connect(args, peer.DATA)
        with flooding(data):
            flows(node)
            for _ in range(5):
                control.send(peer.Message(peer.RECALL_REQ, life=control.life))
                peer.answers(control)
            stops_with_the_worker(node)
        for bad, said in (append(12345), 'arrived damaged'), (bytes(96), 'an invalid message'):
            data.send(GOOD * 4 + bad)
            lab.wait(lambda said=said: said in node.console(), 60, f'the kernel to say: {said}')
            data = connect(args, peer.DATA)
        lab.say('down in the middle of a message')
        before, _ = traffic(node)
        data.send((GOOD * 8)[:-1000])
        lab.wait(lambda: traffic(node)[0] > before + 7 * len(GOOD), 60, 'the messages')
        lab.wait(lambda: not traffic(node)[1], 60, 'the member to read them')
        node.unload()
