# SPDX-License-Identifier: GPL-2.0
"""A power cut after each step of a rollback."""

from rblab.oracle import Oracle

import _pool
from _common import expect
from _pool import POOL, SMALL, copies, create
from _pool_rescue import cut_power, start
from _shards import logical_volumes
from _snapshots import clone_holds, frozen, holds, listed, snapshot, thin_snapshots, write

LAB = {'nodes': 1, 'disk': '256M', 'mem': 384}
TIMEOUT = 1500
LONG = True

ONE = ('--copies', '1')
# It stands in for LVM, and does not come back from the change with this number.
STOPS = """#!/bin/sh
/lvm "$@" || exit
case $1 in fullreport) exit;; esac
echo $1 >>/tmp/steps
[ $(wc -l </tmp/steps) != {step} ] || {{ touch /tmp/stopped; exec sleep 600; }}
"""


def cut_after(lab, node, step, *command):
    """Return False if the command has ended with fewer steps."""
    node.run('mv /sbin/lvm /lvm && cat >/sbin/lvm && chmod +x /sbin/lvm',
             input=STOPS.format(step=step))
    running = node.spawn(['raftblk', *command])
    lab.wait(lambda: running.ended() or not node.run('test -e /tmp/stopped', check=False).rc,
             300, f'step {step}', every=0.5)
    if running.ended():
        running.wait(check=True)
        node.run('mv /lvm /sbin/lvm')
        return False
    lab.say(f'the power fails after step {step}: {node.run("tail -n 1 /tmp/steps").out.strip()}')
    start(node, cut_power(node))
    return True


def await_rest(lab, node):
    """What was entered is finished, or given up, without any command."""
    def rests():
        volumes = (_pool.catalog(node) or {}).get('volumes', [])
        return (len(volumes) == 1 and volumes[0]['state'] != 'new' and
                any(up['uuid'] == volumes[0]['uuid'] and up['quorum'] for up in node.status()))
    lab.wait(rests, 300, 'one volume that works', every=2)


def roll_back_with_cut(lab, node, step, early):
    """Return whether there was such a step."""
    late = write(node, 'db', frozen(early))
    old = node.status('db')['uuid']
    command = 'snapshot', 'rollback', f'{POOL}/db@early'
    was_cut = cut_after(lab, node, step, *command)
    await_rest(lab, node)
    if node.status('db')['uuid'] == old:
        lab.say('it has the old state')
        node.raftblk('unfence', 'db', node.name)
        holds(node, 'db', late)
        node.raftblk(*command, timeout=600)
    holds(node, 'db', early)
    before = [name for name in listed(node) if name != 'db@early']
    clone_holds(node, before[-1], late)
    snapshot(node, 'delete', *before)
    lab.wait(lambda: len(thin_snapshots(node)) == 1, 120, 'the snapshots to be freed', every=2)
    expect('logical volumes', (copies(node), len(logical_volumes(node))), (['db'], 4))
    return was_cut


def run(lab):
    n1 = _pool.form(lab)
    create(n1, 'db', *SMALL, *ONE)
    early = write(n1, 'db', Oracle(None, blocks=256))
    snapshot(n1, 'create', 'db@early')
    step = 1
    while roll_back_with_cut(lab, n1, step, early):
        step += 1
    expect('calls of LVM that change something', step - 1, 6)
