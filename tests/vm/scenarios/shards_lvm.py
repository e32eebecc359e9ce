# SPDX-License-Identifier: GPL-2.0
"""Shards and LVM: a disk that is put back or dead, a volume that hangs, and an LVM that hangs."""

import _shards
from _common import DEVICE, VOLUME

LAB = {'nodes': 1, 'extra_disks': {'b': '32M', 'c': '32M'}, 'mem': 256, 'slow': 2}
TIMEOUT = 600

DRIVER = '/sys/bus/virtio/drivers/virtio_blk'
DM = 'DM_DISABLE_UDEV=1'


def pull(node, disk):
    slot = node.run(f'basename $(readlink -f /sys/block/{disk}/device)').out.strip()
    node.run(f'echo {slot} >{DRIVER}/unbind')
    return slot


def run(lab):
    lab.allow(r'^raftblk', r'I/O error', r'beyond end of device', r'^vd\w: rw=')
    n1, = lab
    _shards.make_groups([n1])
    n1.raftblk('create', VOLUME, '--vg', '/dev/vg', '--shards', '1', '--copies', '1', '--size',
               '4M', '--log-size', '4M', '--addr', n1.address, timeout=300)
    n1.run(f'head -c 64k /dev/urandom >/tmp/data; dd if=/tmp/data of={DEVICE} conv=fsync')

    def comes_up():
        n1.raftblk('up', VOLUME, timeout=100)
        n1.run(f'cmp -n 65536 /tmp/data {DEVICE}', timeout=60)
        n1.raftblk('down', VOLUME)

    lab.say('the disk is pulled, and comes back under another name')
    slot = pull(n1, 'vda')
    n1.run(f'echo {slot} >{DRIVER}/bind; until [ -b /dev/vdd ]; do sleep 0.1; done')
    n1.raftblk('down', VOLUME, '--force')
    comes_up()

    lab.say('a mapping on a volume that does not answer, and a group that lacks a disk')
    n1.run(f'{DM} lvm vgextend vg /dev/vdc && {DM} lvm vgchange -an vg', timeout=100)
    pull(n1, 'vdc')
    n1.raftblk('create', 'vol1', '/dev/vdb', '--log-size', '8M', '--size', '8M', '--addr',
               n1.address)
    n1.run(f'{DM} dmsetup create low --table "0 8192 linear /dev/raftblk0 2048" && '
           f'{DM} dmsetup create high --table "0 8192 linear /dev/mapper/low 0"')
    # LVM passes over a suspended mapping only if it is told so, and never over one above it.
    n1.run(f'{DM} dmsetup suspend low')
    n1.raftblk('probe', '--roots', timeout=100)
    n1.run(f'test -b {_shards.ROOT}')
    n1.raftblk('up', VOLUME, timeout=100)
    n1.run('cmp -n 65536 /tmp/data /dev/raftblk1', timeout=60)
    n1.run(f'{DM} dmsetup resume low')

    lab.say('an interrupt ends the wait for LVM')
    n1.run('mkdir /tmp/bin && cat >/tmp/bin/lvm && chmod +x /tmp/bin/lvm',
           input='#!/bin/sh\ntouch /tmp/hangs\nexec sleep 600\n')
    n1.run(f'PATH=/tmp/bin:$PATH raftblk balance {VOLUME} & '
           'until [ -e /tmp/hangs ]; do sleep 0.1; done; kill $!; wait $!; [ $? = 143 ]',
           timeout=40)
    lab.kill()
