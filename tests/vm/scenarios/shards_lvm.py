# SPDX-License-Identifier: GPL-2.0
"""With shards, a disk is put back, LVM hangs, and another volume has no majority."""

import _shards
from _common import DEVICE, VOLUME, expect

LAB = {'nodes': 2, 'extra_disks': {'b': '32M'}}
TIMEOUT = 600
LONG = True

DRIVER = '/sys/bus/virtio/drivers/virtio_blk'
READ = f'dd if={DEVICE} bs=1M count=2 iflag=direct | md5sum'


def disk_is_put_back(node):
    node.run(f'dd if=/dev/urandom of={DEVICE} bs=1M count=2 oflag=direct', timeout=120)
    before = node.run(READ).out
    node.raftblk('down', VOLUME)
    slot = node.run('basename $(readlink -f /sys/block/vda/device)').out.strip()
    node.run(f'echo {slot} >{DRIVER}/unbind; echo {slot} >{DRIVER}/bind; '
             'until [ -b /dev/vdc ]; do sleep 0.1; done')
    node.raftblk('up', VOLUME, timeout=120)
    expect('the data', node.run(READ, timeout=120).out, before)


def lvm_hangs(lab, node):
    node.run("mkdir /tmp/slow; printf '#!/bin/sh\\ntouch /tmp/began; sleep 100\\n' >/tmp/slow/lvm; "
             'chmod +x /tmp/slow/lvm')
    balance = node.spawn(f'PATH=/tmp/slow:$PATH raftblk balance {VOLUME} & echo $! >/tmp/pid; '
                         'wait $!; echo $? >/tmp/code')
    lab.wait(lambda: not node.run('test -e /tmp/began', check=False).rc, 60, 'LVM to begin')
    node.run('kill $(cat /tmp/pid)')
    balance.wait(30)
    expect('the exit code', node.run('cat /tmp/code').out.strip(), '143')


def other_volume_waits(lab, n1, n2):
    lab.form('vol1', create=['--log-size', '8M', '--size', '8M'], device='/dev/vdb')
    n1.run('DM_DISABLE_UDEV=1 dmsetup create vol1p1 --table "0 8192 linear /dev/raftblk1 2048"')
    n1.raftblk('down', VOLUME)
    n2.kill()
    lab.wait(lambda: not n1.status('vol1')['quorum'], 60, 'vol1 to lose the majority')
    n1.raftblk('up', VOLUME, timeout=45)
    n1.run('DM_DISABLE_UDEV=1 dmsetup remove vol1p1')


def run(lab):
    lab.allow(r'attempt to access beyond end of device$', r'^vd\w: rw=', r'I/O error')
    n1, n2 = lab
    _shards.make_groups([n1])
    n1.raftblk('create', VOLUME, '--vg', f'/dev/{_shards.GROUP}/', '--shards', '2', '--copies', '1',
               '--size', '8M', '--log-size', '4M', '--addr', n1.address, timeout=300)
    disk_is_put_back(n1)
    lvm_hangs(lab, n1)
    other_volume_waits(lab, n1, n2)
