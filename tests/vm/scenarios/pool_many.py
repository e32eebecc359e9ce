# SPDX-License-Identifier: GPL-2.0
"""100 volumes on three machines survive a power cut of all, and then go quiet."""

import _pool
from _common import each, expect
from _pool import POOL
from many_volumes import free_kib

LAB = {'nodes': 3, 'disk': '2G', 'mem': 1024, 'slow': 4}
TIMEOUT = 3000
LONG = True

AT_ONCE = 10
WATCH_S = 20        # four of the slow heartbeats

# Each volume gets 2 MiB of its own name.
WRITE = f'''raftblk attach {POOL}/$0 | grep -o '/dev/raftblk[0-9]*' >/tmp/$0 &&
    yes $0 | dd of=$(cat /tmp/$0) bs=256k count=8 iflag=fullblock oflag=direct status=none'''
CHECK = f'''raftblk attach {POOL}/$0 | grep -o '/dev/raftblk[0-9]*' >/tmp/$0 &&
    yes $0 | cmp -n {2 << 20} - $(cat /tmp/$0)'''


def for_each(node, names, command):
    return node.spawn(['sh', '-c', f'echo {" ".join(names)} | xargs -n 1 -P {AT_ONCE} sh -c "$0"',
                       command])


def packets_a_second(lab):
    """On all links together"""
    def total():
        return sum(link['frames'] for link in lab.net.stats().values())
    before, begun = total(), lab.clock()
    lab.sleep(WATCH_S)
    return (total() - before) / (lab.clock() - begun)


def taken_mib(lab, empty):
    return [(was - free_kib(node)) >> 10 for was, node in zip(empty, lab)]


def write_all(lab, names, empty):
    writing, most = for_each(lab.node(1), names, WRITE), [0, 0, 0]
    while not writing.ended():
        most = list(map(max, most, taken_mib(lab, empty)))
        lab.sleep(3)
    writing.wait(10, check=True)
    lab.say(f'while {AT_ONCE} at a time are written, they take up to {most} MiB')


def run(lab):
    n1, n2, _ = lab
    lab.allow(r'drop_caches: 3$')
    _pool.form(lab)
    lab.sleep(5)
    empty = [free_kib(node) for node in lab]
    # The root is never quiet, so it sends what an idle plain volume does.
    plain = packets_a_second(lab)
    names = _pool.create_many(lab, n1, lab.times(100, 8))
    lab.say(f'{len(names)} volumes are ready')
    write_all(lab, names, empty)

    lab.say('all machines lose their power')
    lab.kill()
    lab.start()
    each(lab, _pool.up)
    lab.say('all copies are up')
    _pool.await_whole(lab, n1, len(names), timeout=900)
    for_each(n2, names, CHECK).wait(3000 * lab.patience(), check=True)
    lab.say('each volume has its data')

    lab.sleep(20)
    per_volume = (packets_a_second(lab) - plain) / len(names)
    lab.say(f'idle, they take {taken_mib(lab, empty)} MiB')
    lab.say(f'each sends {per_volume:.1f} packets a second on all links, '
            f'and a plain one {plain:.1f}')
    expect('an eighth of the packets at most', per_volume <= plain / 8)
    expect('the verdict', n1.raftblk('status', POOL, check=False).rc, 0)
    lab.kill()
