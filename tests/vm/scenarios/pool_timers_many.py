# SPDX-License-Identifier: GPL-2.0
"""A round of a pool's timers with nothing due costs no more for each of 100 volumes than of 10.

The scenario counts system calls and the bytes that they read.  It only prints the times.
"""

import re

import _pool
from _common import expect
from _pool import POOL

LAB = {'nodes': 1, 'disk': '2G', 'mem': 1024, 'modules': ['dm_snapshot'], 'slow': 2}
TIMEOUT = 2400
LONG = True

FEW = 10
# The periods are so long that none ends during the scenario.
TIMERS = {'snapshots': f'raftblk snapshot create {POOL}@auto --every 1d --keep 24',
          'backups': f'raftblk backup {POOL} /backup --every 1d --keep 30'}
READ = re.compile(r'(?m)^\d+ +(?:<\.\.\. )?(?:p?read|recv|getdents).* = (\d+)$')


def add_volumes(node, first, end):
    node.run(f'set -e; for i in $(seq {first} {end - 1}); do raftblk create {POOL}/v$i '
             f'{" ".join(_pool.SMALL)} --no-wait; done', timeout=20 * end)
    _pool.await_whole(node.lab, node, end)
    for command in TIMERS.values():
        node.run(command, timeout=20 * end)


def idle_round(node, timer, volumes):
    """Return the system calls and the bytes for each volume."""
    state = f'raftblk snapshot list {POOL} --json; find /backup -name "*.qcow2"'
    before, begun = node.run(state, timeout=120).out, node.lab.clock()
    node.run(TIMERS[timer], timeout=600)
    ms = 1000 * (node.lab.clock() - begun) / volumes
    trace = node.run(f'strace -f -s 0 -o /tmp/trace {TIMERS[timer]} >/dev/null; cat /tmp/trace',
                     timeout=600).out
    expect('nothing was due', node.run(state, timeout=120).out == before)
    expect('the backups', before.count('.qcow2'), volumes)
    calls, read = trace.count('\n') // volumes, sum(map(int, READ.findall(trace))) // volumes
    node.lab.say(f'{timer} of {volumes} volumes: {ms:.0f} ms, {calls} system calls and {read} '
                 'bytes for each')
    return calls, read


def run(lab):
    n1 = _pool.form(lab)
    n1.push_program('/usr/bin/strace')
    n1.run(f'date -s 12:00 && mkdir /backup && raftblk set {POOL} copies=1')
    add_volumes(n1, 0, FEW)
    few = {timer: idle_round(n1, timer, FEW) for timer in TIMERS}
    add_volumes(n1, FEW, 100)
    for timer in TIMERS:
        many = idle_round(n1, timer, 100)
        expect(f'{timer}: {many} for each of 100, and {few[timer]} for each of {FEW}',
               all(cost <= 1.25 * least for cost, least in zip(many, few[timer])))
    lab.kill()
