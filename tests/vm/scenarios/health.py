# SPDX-License-Identifier: GPL-2.0
"""Each machine says who is dead, who catches up and what the volume waits for."""

from _common import DEVICE, VOLUME, caught_up, expect, finish, form, up
from rblab import agent

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300


def says(lab, node, state, text):
    """Wait until its first line says so."""
    def look():
        volume = node.status(VOLUME)
        return volume['state'] == state and text in volume['why']
    lab.wait(look, 60, f'{node.name} to say: {state}, {text}')


def exits(lab, node, code):
    """Wait until the exit code of its status is this."""
    lab.wait(lambda: node.raftblk('status', check=False).rc == code, 60,
             f'the status of {node.name} to exit with {code}')


def run(lab):
    n1, n2, n3 = lab
    form(lab, '32M')
    events = n2.spawn(['raftblk', 'events', VOLUME])
    monitor = n1.spawn(['raftblk', 'monitor', VOLUME, '--run',
                        'echo "$RAFTBLK_BEFORE $RAFTBLK_STATE" >>/tmp/changes'])
    owner = n1.spawn(f'exec 9<>{DEVICE}; exec sleep 1000')
    for node in lab:
        says(lab, node, 'ok', 'any one of n1, n2 and n3 may fail')
        lab.wait(lambda n=node: 'open for writing on n1' in n.raftblk('status').out, 60, 'the owner to show')

    for change in ['remove', VOLUME, '3'], ['set', VOLUME, '3', '--role', 'learner']:
        asked = n1.spawn(['raftblk', 'member', *change], agent.TERMINAL)
        asked.write('no\n')
        asked.wait(60 * lab.patience())
        expect('on a terminal it has to be confirmed', asked.rc != 0 and 'Type the' in asked.out)

    n3.kill()
    # "ok degraded", unless there was an election in between
    lab.wait(lambda: ' degraded\n' in n1.run('cat /tmp/changes', check=False).out, 60,
             'the monitor to run its command')
    monitor.kill()
    changes = [line.split() for line in n1.run('cat /tmp/changes').out.splitlines()]
    expect('what was before each change', [before for before, _ in changes],
           ['ok', *(state for _, state in changes[:-1])])
    for node in (n1, n2):
        says(lab, node, 'degraded', 'n3 away since')
        exits(lab, node, 11)
    lab.wait(lambda: '"member-away"' in events.out, 60, 'n2 to be told that n3 is away')
    n2.kill()
    says(lab, n1, 'stopped', 'no majority answers, and I/O waits')
    exits(lab, n1, 13)
    lab.wait(lambda: 'no majority answers' in n1.run('dmesg').out, 60, 'the log to say so')

    for node in (n2, n3):
        node.start()
        up(node)
    caught_up(lab)
    for node in lab:
        says(lab, node, 'ok', 'may fail')
    lab.wait(lambda: 'a majority answers again' in n1.run('dmesg').out, 60, 'the log to say so')
    demoted = n1.raftblk('member', 'set', VOLUME, '3', '--role', 'learner')
    expect('a script is only warned', 'one more failure' in demoted.err)
    n1.raftblk('member', 'set', VOLUME, '3', '--role', 'voter')
    says(lab, n1, 'ok', 'any one of n1, n2 and n3 may fail')
    owner.kill()
    owner.wait(60 * lab.patience())
    finish(lab)
