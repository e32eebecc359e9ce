# SPDX-License-Identifier: GPL-2.0
"""A machine of a pool dies under writers, and all copies come back with no command typed."""

from rblab.oracle import Oracle

import _pool
from _common import expect
from _pool import POOL, attach, copies, places

LAB = {'nodes': 4, 'disk': '512M', 'mem': 512, 'slow': 3}
TIMEOUT = 1500
LONG = True

PAUSE_US = 500000


def start_writers(lab, names):
    """On n1 to n3 in turn, so that some machines write with a copy and some without."""
    writers = []
    for number, name in enumerate(names):
        node = lab.node(1 + number % 3)
        oracle = Oracle(attach(node, name), blocks=64, qd=1)
        writers.append(oracle.write(node, pause=PAUSE_US))
    go_on(writers)
    return writers


def go_on(writers):
    for writer, acks in [(writer, writer.acks) for writer in writers]:
        writer.wait_acks(acks + 3, 300)


def check_writers(writers):
    go_on(writers)
    for writer in writers:
        writer.stop()
    for writer in writers:
        expect('writes that failed', writer.oracle.errors, 0)
        expect('blocks that were written', writer.oracle.verify(writer.node) > 0)
    return sum(writer.oracle.writes for writer in writers)


def lose_machine(lab, names):
    n1, n2, _, n4 = lab
    writers = start_writers(lab, names)
    before, lost = places(n1), len(copies(n4))
    expect('n4 has copies', lost > 0)
    lab.say(f'n4 dies with {lost} copies')
    n4.kill()
    lab.wait(lambda: places(n1) != before, 600, 'a rebuild to begin', every=5)
    _pool.kill_tend(n2)
    _pool.start_tend(n2)
    _pool.await_whole(lab, n1, len(names), without=[4], timeout=900)
    lab.say(f'all copies are back, after {check_writers(writers)} writes without an error')
    for node in lab.node(1), lab.node(2), lab.node(3):
        expect(f'copies on {node.name}', copies(node), sorted(names))


def come_back(lab, names):
    n1, _, _, n4 = lab
    n4.start()
    _pool.up(n4)
    lab.wait(lambda: places(n1) == dict.fromkeys(names, {1, 2, 3}), 600, 'n4 to free its copies',
             every=5)
    expect('copies on n4', copies(n4), [])


def lose_root(lab, name):
    """Two of the root's four machines are no majority, but two of a volume's three copies are."""
    n1, n2, n3, _ = lab
    devices = {node: attach(node, name) for node in (n1, n2, n3)}
    for node in lab:
        _pool.kill_tend(node)
    oracle = Oracle(devices[n1], blocks=64, offset=1 << 20)
    writer = oracle.write(n1)
    writer.wait_acks(20, 300)
    lab.kill(1, 4)
    writer.died()
    lab.wait(lambda: not n2.status(POOL)['quorum'], 120, 'the root to lose its majority', every=1)
    oracle.device = devices[n2]
    oracle.verify(n2)
    writer = oracle.write(n2)
    writer.wait_acks(20, 300)
    writer.stop()
    oracle.device = devices[n3]
    oracle.verify(n3)
    expect('writes that failed', oracle.errors, 0)
    lab.kill(2, 3)


def run(lab):
    n1 = _pool.form(lab)
    n1.raftblk('set', POOL, 'replace-after=20s')
    names = _pool.create_many(lab, n1, lab.times(20, 4))
    lab.say(f'{len(names)} volumes are ready')
    lose_machine(lab, names)
    lab.say('n4 comes back')
    come_back(lab, names)
    lab.say('no tend runs, the root loses its majority, and a writer dies')
    lose_root(lab, names[0])
