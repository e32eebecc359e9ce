# SPDX-License-Identifier: GPL-2.0
"""30 snapshots in a row of a busy volume, while its leader changes, and then loses its power."""

from rblab.oracle import Oracle

import _pool
from _common import expect
from _pool import POOL, attach, create
from _pool_rescue import cut_power, start
from _snapshots import clone_holds, frozen, listed

LAB = {'nodes': 3, 'disk': '512M', 'mem': 320, 'slow': 4}
TIMEOUT = 1800
LONG = True


def begin_writing(node, oracle):
    oracle.device = attach(node, 'db')
    writer = oracle.write(node, pause=100000)
    writer.wait_acks(10)
    return writer


def being_taken(node, name):
    return f'db@{name}' in listed(node)


def run(lab):
    n1, n2, n3 = lab
    create(_pool.form(lab), 'db')
    oracle = Oracle(None, blocks=256)
    writer = begin_writing(n1, oracle)
    count, moments = lab.times(30, 6), {}
    for number in range(count):
        name, acked = f's{number}', dict(oracle.acked)
        command = n2.spawn(['raftblk', 'snapshot', 'create', f'{POOL}/db@{name}'])
        if number == count // 3:
            lab.wait(lambda: being_taken(n3, name), 120, 'the record')
            lab.say('the leader changes')
            n3.raftblk('transfer', f'{POOL}/db', 'n3')
        if number == 2 * count // 3:
            lab.wait(lambda: being_taken(n3, name), 120, 'the record')
            lab.say('the machine that writes loses its power')
            kept = cut_power(n1)
            writer.died()
        said = command.wait(600 * lab.patience(), check=True)
        lab.say((said.err + said.out).strip())
        if number == 2 * count // 3:
            moments[name] = frozen(oracle, acked)
            start(n1, kept)
            oracle.device = attach(n3, 'db')
            oracle.verify(n3)
            writer = begin_writing(n3, oracle)
        else:
            writer.wait_acks(writer.acks + 8)
            moments[name] = frozen(oracle, acked)
    writer.stop()
    lab.say(f'the longest write since the power cut has taken {writer.longest_us / 1e6:.2f} s')
    expect('writes that failed', oracle.errors, 0)
    for number, (name, machines) in enumerate(listed(n1).items()):
        clone_holds(lab.node(machines[number % len(machines)]), name, moments.pop(name[3:]))
    expect('snapshots that are not listed', list(moments), [])
