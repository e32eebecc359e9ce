# SPDX-License-Identifier: GPL-2.0
"""A power cut during an LVM change tears nothing, and metadata that is torn can be repaired."""

from rblab.oracle import Oracle

import _lvm
import _pool
from _common import each, expect
from _pool import POOL
from _shards import GROUP, logical_volumes

LAB = {'nodes': 3, 'disk': '128M', 'mem': 384}
TIMEOUT = 900
LONG = True

# The tool never learns that this command has ended, so it cannot flush afterwards.
HOLDS = '''#!/bin/sh
[ "$1" = {command} ] || exec /tmp/lvm "$@"
/tmp/lvm "$@"
touch /tmp/held
exec sleep 9999
'''
BACKUP = f'/etc/lvm/backup/{GROUP}'


def check_copies(lab, oracle, volumes):
    _pool.await_whole(lab, lab.node(1), volumes)
    for node in lab:
        oracle.device = _pool.attach(node, 'db')
        oracle.verify(node)


def cut_during(lab, command, words, seed):
    """Cut the power of each machine as soon as its LVM has written all of the change."""
    def cut(node):
        node.run('until [ -e /tmp/held ]; do sleep 0.02; done', timeout=120)
        node.kill(seed + node.number)

    lab.say(f'all machines lose power at the end of {command}')
    for node in lab:
        node.run('cp /sbin/lvm /tmp && cat >/sbin/new && chmod +x /sbin/new && '
                 'mv /sbin/new /sbin/lvm', input=HOLDS.format(command=command))
    lab.node(1).detach(f'raftblk {words}')
    each(lab, cut)
    lab.start()
    each(lab, _pool.up)


def tear_all(lab):
    """LVM's backup is up to date on n1, missing on n2, and older than the thin pool on n3."""
    n1, n2, n3 = lab
    n3.run(f'lvm vgcfgbackup {GROUP}')
    backups = {n3: n3.run(f'cat {BACKUP}').raw}
    _pool.create(n1, 'new')
    _pool.await_whole(lab, n1, 2)
    n1.run(f'DM_DISABLE_UDEV=1 lvm lvcreate --name last --size 1M {GROUP}')
    backups[n1] = n1.run(f'cat {BACKUP}').raw
    before = {node: logical_volumes(node) for node in lab}
    each(lab, _lvm.tear)
    lab.kill()
    lab.start()
    each(lab, _pool.load)
    for node, backup in backups.items():
        node.run(f'mkdir -p /etc/lvm/backup && cat >{BACKUP}', input=backup)
    _lvm.advice(n1)
    _lvm.advice(n2, f'/dev/{GROUP}/{POOL}-root')
    for node in lab:
        said = _lvm.repair_group(lab, node)
        expect('a change is taken back', 'takes back' in said, node is not n1)
        expect(f'the logical volumes of {node.name}', logical_volumes(node), before[node])
    each(lab, _pool.start_tend)


def run(lab):
    n1 = _pool.form(lab)
    _pool.create(n1, 'db')
    _pool.await_whole(lab, n1, 1)
    oracle = Oracle(_pool.attach(n1, 'db'), blocks=256)
    oracle.write(n1, count=100, no_scan=True).wait(120)
    for seed in range(lab.times(3, 1)):
        _pool.create(n1, f'old{seed}')
        _pool.await_whole(lab, n1, 2)
        cut_during(lab, 'lvremove', f'delete {POOL}/old{seed} --yes', 10 * seed)
        check_copies(lab, oracle, 1)
    lab.say('the metadata of all machines is torn')
    tear_all(lab)
    check_copies(lab, oracle, 2)
    _pool.create(n1, 'after')
    _pool.await_whole(lab, n1, 3)
