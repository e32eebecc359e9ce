# SPDX-License-Identifier: GPL-2.0
"""A pool's disks are mappings: one shows its label twice, as with multipath, and one is slow."""

import _pool
from _common import expect
from _pool import POOL
from _shards import GROUP, logical_volumes

LAB = {'nodes': 1, 'disk': '128M', 'extra_disks': {'b': '32M'}, 'mem': 384}
TIMEOUT = 600

NO_UDEV = 'export DM_DISABLE_UDEV=1;'


def run(lab):
    node, = lab
    node.run('mkdir -p /etc/lvm /backup && cat >/etc/lvm/lvm.conf',
             input='devices { global_filter = [ "r|/dev/vd|" ] }')
    node.run(f'{NO_UDEV} modprobe dm_mod && '
             'dmsetup create paths --table "0 262144 linear /dev/vda 0" && '
             'dmsetup create slow --table "0 32768 linear /dev/vdb 2048"')
    _pool.form(lab, disks=['/dev/mapper/paths'])
    _pool.create(node, 'db', *_pool.SMALL, '--copies', '1')
    _pool.down(node)
    node.run(f'{NO_UDEV} lvm vgchange --activate n {GROUP}', timeout=120)
    _pool.up(node)
    _pool.attach(node, 'db')

    lab.say('a disk without a mapping falls asleep before a backup removes its snapshot')
    _pool.kill_tend(node)
    node.run('mkdir /tmp/bin && cat >/tmp/bin/lvm && chmod +x /tmp/bin/lvm', input=f'''#!/bin/sh
        /sbin/lvm "$@" || exit
        [ $1 = lvcreate ] || exit 0
        /sbin/lvm vgextend {GROUP} /dev/mapper/slow
        /sbin/lvm lvcreate -an -Zn --size 4M --name idle {GROUP} /dev/mapper/slow
        dmsetup suspend slow
        (sleep 20; dmsetup resume slow) &''')
    node.run(f'PATH=/tmp/bin:$PATH raftblk backup {POOL}/db /backup', timeout=200)
    expect('the disk is in use', 'idle' in logical_volumes(node))
    expect('missing disks',
           node.run('lvm vgs --noheadings -o vg_missing_pv_count', timeout=60).out.strip(), '0')
