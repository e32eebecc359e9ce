# SPDX-License-Identifier: GPL-2.0
"""LVM refuses, fails or hangs.  The tool names the true cause, and takes no doubt for good."""

import _pool
from _common import VOLUME, expect, refused, up
from _pool import POOL
from _shards import GROUP

LAB = {'nodes': 1, 'disk': '128M', 'extra_disks': {'b': '64M'}, 'mem': 384}
TIMEOUT = 600

DM = 'DM_DISABLE_UDEV=1 dmsetup'
WORDY = 'for n in $(seq 40); do echo "  WARNING: remark $n"; done >&2; exec /lvm "$@"'
BROKEN = 'echo "  Out of order." >&2; exit 5'
WHOLE = 'exec /lvm "$@"'


def replace_lvm(node, script):
    node.run('cat >/sbin/new && chmod +x /sbin/new && mv /sbin/new /sbin/lvm',
             input=f'#!/bin/sh\n{script}\n')


def status(node):
    return ' '.join(node.raftblk('status', POOL, check=False, timeout=60).out.split())


def snapshot_is_refused(node):
    """LVM makes no thin volume above its threshold."""
    node.run(f'DM_DISABLE_UDEV=1 lvm lvcreate --thinpool {POOL}-thin -V 56M -n filler {GROUP} && '
             f'dd if=/dev/zero of=/dev/{GROUP}/filler bs=1M count=56 oflag=direct', timeout=120)
    node.run('echo "activation { thin_pool_autoextend_threshold = 50 }" >/etc/lvm/lvm.conf')
    replace_lvm(node, WORDY)
    said = node.raftblk('snapshot', 'create', f'{POOL}/db@one', check=False, timeout=200)
    node.lab.say(said.err)
    expect("LVM's reason is shown", bool(said.rc) and 'reached threshold' in said.err)
    expect('time is blamed', 'within 2 s' in said.err or 'writes went on' in said.err, False)
    expect('status has the reason', 'reached threshold' in status(node))
    _pool.await_said(node.lab, node, 'has failed to make its last snapshot')
    node.run('rm /etc/lvm/lvm.conf')


def status_does_without(lab, node):
    _pool.kill_tend(node)
    replace_lvm(node, BROKEN)
    _pool.start_tend(node)
    _pool.await_said(lab, node, 'does not answer')
    _pool.kill_tend(node)
    replace_lvm(node, 'exec sleep 600')
    expect('status while LVM hangs', 'Out of order' in status(node))
    replace_lvm(node, WHOLE)


def create_and_stop(node, name, path):
    node.raftblk('create', name, path, '--addr', node.address, '--size', '8M', '--log-size', '4M')
    node.raftblk('down', name)


def plain_members(node):
    """Only LVM knows whether it has repaired a thin pool."""
    path = f'/dev/{GROUP}/filler'
    create_and_stop(node, VOLUME, path)
    replace_lvm(node, BROKEN)
    refused(node, f'up {path}', 'LVM does not tell')
    node.run(f'{DM} create meta --table "0 8192 linear /dev/vdb 0" && '
             f'{DM} create data --table "0 98304 linear /dev/vdb 8192" && {DM} create pool '
             '--table "0 98304 thin-pool /dev/mapper/meta /dev/mapper/data 128 0" && '
             f'{DM} message pool 0 "create_thin 0" && '
             f'{DM} create thin --table "0 65536 thin /dev/mapper/pool 0"')
    create_and_stop(node, 'vol1', '/dev/mapper/thin')
    up(node, '/dev/mapper/thin')
    replace_lvm(node, WHOLE)
    node.push('/usr/bin/env', '/root/env')
    node.run(f'/root/env --ignore-signal=CHLD raftblk up {path}', timeout=120)


def run(lab):
    node = _pool.form(lab)
    node.run('cp /sbin/lvm /lvm && mkdir -p /etc/lvm')
    _pool.create(node, 'db', *_pool.SMALL, '--copies', '1')
    snapshot_is_refused(node)
    status_does_without(lab, node)
    plain_members(node)
