# SPDX-License-Identifier: GPL-2.0
"""The disk of a member dies: the member stops, and the others go on."""

from rblab.oracle import Oracle

from _common import DEVICE, expect, finish, form, sysfs_state

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300
LONG = True

UNPLUG = 'basename $(readlink -f /sys/block/vda/device) >/sys/bus/virtio/drivers/virtio_blk/unbind'
SAYS = (r'^raftblk0 \(vol0\): \w+ on /dev/vda failed: error \d+; check the disk$',
        r'^raftblk0 \(vol0\): this member has stopped: error \d+; check /dev/vda',
        r'^raftblk0 \(vol0\): reads and writes on this machine go on without its disk',
        r'^(Buffer )?I/O error.* dev (vda|raftblk0)',
        r'attempt to access beyond end of device$', r'^vda: rw=')


def run(lab):
    n1, n2, _ = lab
    lab.allow(*SAYS)
    form(lab, '16M')
    oracle = Oracle(DEVICE, blocks=256, qd=2)
    writer = oracle.write(n2, pause=2000)
    writer.wait_acks(50, 60)
    n1.run(UNPLUG)
    lab.wait(lambda: sysfs_state(n1) == 'failed', 60, 'n1 to stop')
    writer.wait_acks(writer.acks + 50, 60)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(n2)
    finish(lab, members=[2, 3])
