# SPDX-License-Identifier: GPL-2.0
"""Scripts wait for a lock while there is no majority.  They must leave the members room."""

from _common import VOLUME, expect, form

LAB = {'nodes': 2, 'disk': '64M', 'slow': 5, 'mem': 512}
TIMEOUT = 900
LONG = True

START = f'''for i in $(seq 100); do
    raftblk lock {VOLUME} job -- true >/dev/null 2>&1 &
    echo $! >>/tmp/waiters
done; echo started; wait'''
# Connections to port 7450 that the tool has closed and the module has not.
LEFT = '''awk '$2 ~ /:1D1A$/ && $4 == "08"' /proc/net/tcp | wc -l'''


def run(lab):
    n1, n2 = lab
    form(lab, log='8M')
    lab.cut(1, 2)
    lab.wait(lambda: not n1.status(VOLUME)['quorum'], 60, 'n1 to lose the majority')
    waiters = n1.spawn(START)
    lab.wait(lambda: waiters.out, 120, 'the waiters to start')
    lab.sleep(4)
    left = int(n1.run(LEFT, timeout=120).out)
    expect(f'{left} questions take at most half of the places for handshakes', left <= 64)
    lab.heal()
    lab.wait(lambda: n2.status(VOLUME)['quorum'], 60, 'a majority')
    n1.run('kill $(cat /tmp/waiters)', check=False, timeout=120)
