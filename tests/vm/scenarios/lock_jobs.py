# SPDX-License-Identifier: GPL-2.0
"""Locks for real jobs: a grace time, a least time, long names, and what `down` refuses."""

from _common import VOLUME, expect, finish, form, heal, refused, up

LAB = {'nodes': 3, 'disk': '64M', 'slow': 2}
TIMEOUT = 600

LONG_NAME = 'x' * 63


def lock(node, words):
    return node.run(f'raftblk lock {VOLUME} {words}', check=False, timeout=120)


def hold(lab, node, words):
    holder = node.spawn(f'exec raftblk lock {VOLUME} {words} -c '
                        '"echo held; until [ -e /tmp/stop ]; do sleep 1; done"')
    lab.wait(lambda: holder.out, 60, 'the holder to run')
    return holder


def lock_and_die(node, name):
    node.run(f'exec raftblk lock --grace 1h {VOLUME} {name} -c "kill -9 $$"', check=False,
             timeout=120)


def run(lab):
    n1, n2, n3 = lab
    form(lab, '8M')
    holder = hold(lab, n2, f'{LONG_NAME}a --grace 2m')
    expect('the same long name', lock(n1, f'{LONG_NAME}a -nE 75 -- true').rc, 75)
    expect('another long name', lock(n1, f'{LONG_NAME}b -n -- true').rc, 0)

    lab.say('a short job keeps its lock')
    short = n1.spawn(f'echo $$; exec raftblk lock {VOLUME} report --at-least 1h '
                     '-c "echo ran; exit 7"')
    lab.wait(lambda: 'ran' in short.out, 60, 'the job to run')
    lab.sleep(1)
    expect('a second run', lock(n3, 'report -nE 75 -- true').rc, 75)
    n1.run(f'kill {short.out.split()[0]}')
    expect('its exit code', short.wait(60).rc, 7)
    expect('after a signal', lock(n3, 'report -n -- true').rc, 0)

    lab.say('the holder leads, and is cut off')
    n2.raftblk('transfer', VOLUME, '2')
    lab.partition([2], [1, 3])
    expect('a waiter', lock(n3, f'{LONG_NAME}a -w 12 -E 75 -- true').rc, 75)
    heal(lab)
    expect('the holder', (holder.rc, holder.err), (None, ''))

    lab.say('down')
    refused(n2, f'down {VOLUME}', 'runs under a lock', code=1)
    n3.raftblk('down', VOLUME, timeout=120)
    lab.wait(lambda: 'away' in n1.status(VOLUME)['members'][2], 60, 'n3 to be away')
    refused(n1, f'down {VOLUME}', 'holds a lock', code=1)
    n2.run('touch /tmp/stop')
    expect('the holder ends', holder.wait(60).rc, 0)
    up(n3)

    lab.say('one lock too many')
    for i in range(32):     # Living holders would ask more often than this machine can answer.
        lock_and_die(n1, f'job{i}')
    expect('the 33rd', lock(n3, 'job32 -n -- true').rc, 9)
    finish(lab, force=True)     # The locks stay for an hour, so `down` may refuse.
