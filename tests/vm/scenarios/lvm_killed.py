# SPDX-License-Identifier: GPL-2.0
"""A thin pool has devices that LVM does not expect.  The pool goes on, and keeps unknown data."""

import re

from rblab import paths

import _pool
import _thin_faults
from _common import expect, expect_refusal
from _pool import POOL
from _shards import GROUP, logical_volumes
from _snapshots import clone, snapshot

LAB = {'nodes': 1, 'disk': '256M', 'mem': 384, 'slow': 3}
TIMEOUT = 900
LONG = True

LVM = 'DM_DISABLE_UDEV=1 lvm'
THIN = f'{GROUP}/{POOL}-thin'
TPOOL = f'{GROUP}-{POOL}--thin-tpool'
OTHER = f'{GROUP}/other'        # a thin volume of the user's
ONE_COPY = (*_pool.SMALL, '--copies', '1')
CLASH = r'^device-mapper: thin: Creation of new .* failed'
STEPS = 12                      # more than a snapshot takes; see kill_lvm.c


def has(node, device, file):
    node.run(f'cmp -n 1048576 {file} {device}', timeout=60)


def has_others_data(node, name):
    node.run(f'{LVM} lvchange --activate y --ignoreactivationskip {GROUP}/{name}', timeout=120)
    has(node, f'/dev/{GROUP}/{name}', '/tmp/other')


def named(node, prefix):
    return [name for name in logical_volumes(node) if name.startswith(prefix)]


def snapshot_works(node, name):
    snapshot(node, 'create', f'db@{name}')
    clone(node, name, f'db@{name}', '--copies', '1')
    has(node, _pool.attach(node, name), '/tmp/db')
    expect('probes that are left', named(node, 'probe-'), [])


def kill_snapshot(node, name, step):
    node.run(f'KILL_LVM_AT={step} LD_PRELOAD=/root/kill_lvm.so {LVM} lvcreate --snapshot '
             f'--name {name} {OTHER}; DM_DISABLE_UDEV=1 dmsetup resume {TPOOL} {GROUP}-other',
             timeout=120)


def jam(node):
    """Kill LVM later and later, until it cannot remove its own snapshot.  Return that step."""
    for step in range(1, STEPS):
        kill_snapshot(node, 'first', step)
        said = node.run(f'{LVM} lvremove --yes {GROUP}/first', check=False, timeout=120)
        if 'already contain' in said.err:
            return step
    raise AssertionError('no kill has jammed LVM')


def interrupted_snapshots(lab, node):
    step = jam(node)
    lab.say(f'a kill before step {step} jams LVM')
    snapshot_works(node, 'one')
    kill_snapshot(node, 'second', step)
    _pool.create(node, 'two', *ONE_COPY)
    kill_snapshot(node, 'third', step)
    node.raftblk('delete', f'{POOL}/two', '--yes', timeout=300)
    lab.wait(lambda: not named(node, f'{POOL}-two'), 120, 'the copy to go', every=3)
    for name in 'first', 'second', 'third':
        has_others_data(node, name)


def add_unlisted(node):
    """LVM leaves such a device if the thin pool fails at the end of a snapshot."""
    def ids(of):
        return map(int, node.run(f'{LVM} lvs --noheadings -o thin_id {of}').out.split())
    node.run(f'dmsetup message {TPOOL} 0 create_snap {max(ids(GROUP)) + 1} {max(ids(OTHER))}')


def type_advice(node, text):
    command, path = re.search(r"'(lvremove (\S+))'", ' '.join(text.split())).groups()
    node.run(f'{LVM} {command}', input='y\n', timeout=120)
    expect('what the advice has left', named(node, path.split('/')[-1]), [])


def unlisted_data_is_kept(node):
    found, = named(node, 'found-')
    node.run(f'{LVM} lvchange --activate y {GROUP} && test ! -e /dev/{GROUP}/{found}', timeout=120)
    has_others_data(node, found)
    type_advice(node, _pool.tend_log(node).partition(found)[2])


def unlisted_devices(lab, node):
    lab.say('an unlisted device has the id of the next snapshot')
    add_unlisted(node)
    snapshot_works(node, 'three')
    unlisted_data_is_kept(node)
    lab.say('an unlisted device has the id of the next copy')
    add_unlisted(node)
    _pool.create(node, 'four', *ONE_COPY)
    has(node, _pool.attach(node, 'four'), '/dev/zero')
    unlisted_data_is_kept(node)


def clone_meets_unlisted(lab, node):
    """LVM deletes that device by itself."""
    lab.say('an unlisted device has the id of the next clone')
    add_unlisted(node)
    clone(node, 'five', 'db@one', '--copies', '1')
    has(node, _pool.attach(node, 'five'), '/tmp/db')


def no_probe_without_zeroing(lab, node):
    """Without tend, nothing stops the copy meanwhile."""
    lab.say('the thin pool stops zeroing just before the snapshot of a backup')
    _pool.kill_tend(node)
    add_unlisted(node)
    said = backup_with(node, f'[ $1 != lvcreate ] || /sbin/lvm lvchange -Zn {GROUP}/{POOL}-thin')
    expect_refusal(said, 'already contain')
    node.run(f'{LVM} lvchange --zero y {GROUP}/{POOL}-thin', timeout=120)
    said = node.raftblk('backup', f'{POOL}/db', '/backup', timeout=300)
    has_others_data(node, re.search(r'found-\w+', said.err)[0])


def no_copy_without_zeroing(lab, node):
    """tend has just listed the thin pool, as it was before."""
    lab.say('the thin pool stops zeroing just before a new copy')
    add_unlisted(node)
    node.raftblk('create', f'{POOL}/six', *ONE_COPY, '--no-wait', timeout=120)
    put_hook(node, f'/sbin/lvm "$@" || exit; [ -e /tmp/done ] || /sbin/lvm lvchange -Zn {THIN}\n'
                   'exec touch /tmp/done')
    tend = node.spawn(f'PATH=/hook:$PATH exec raftblk tend {POOL}')
    lab.wait(lambda: 'does not zero' in tend.err, 120, 'tend to refuse', every=1)
    tend.kill()
    expect('the new copy', named(node, f'{POOL}-six'), [])


def rename_fails(lab, node):
    lab.say('LVM cannot rename an unlisted device')
    add_unlisted(node)
    said = backup_with(node, '[ $1 != lvrename ] || exit 1')
    has_others_data(node, re.search(r'kept as \S+/([\w-]+)', said.err)[1])
    type_advice(node, said.err)


def put_hook(node, hook):
    """hook: runs before each command of LVM"""
    node.run('mkdir -p /backup /hook && cat >/hook/lvm && chmod +x /hook/lvm',
             input=f'#!/bin/sh\n{hook}\nexec /sbin/lvm "$@"\n')


def backup_with(node, hook):
    put_hook(node, hook)
    return node.run(f'PATH=/hook:$PATH raftblk backup {POOL}/db /backup', check=False, timeout=300)


def left_by_backup(lab, node):
    lab.say("LVM is killed before it removes a backup's snapshot")
    type_advice(node, backup_with(node, '[ $1 != lvremove ] || kill -9 $$').err)


def run(lab):
    lab.allow(CLASH, *_thin_faults.SAYS)
    node = _pool.form(lab)
    node.push(paths.tool('guest/kill_lvm.so'), '/root/kill_lvm.so')
    _pool.create(node, 'db', *ONE_COPY)
    node.run(f'{LVM} lvcreate --name other -V 4M --thinpool {GROUP}/{POOL}-thin', timeout=120)
    for name, device in ('db', _pool.attach(node, 'db')), ('other', f'/dev/{OTHER}'):
        node.run(f'head -c 1024k /dev/urandom >/tmp/{name} && '
                 f'dd if=/tmp/{name} of={device} bs=1M oflag=direct conv=fsync', timeout=120)
    interrupted_snapshots(lab, node)
    unlisted_devices(lab, node)
    clone_meets_unlisted(lab, node)
    left_by_backup(lab, node)
    no_probe_without_zeroing(lab, node)
    rename_fails(lab, node)
    no_copy_without_zeroing(lab, node)
