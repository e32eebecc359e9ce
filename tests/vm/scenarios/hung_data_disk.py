# SPDX-License-Identifier: GPL-2.0
"""The disk with the data hangs and its queue is full: writes go on, because the log has its own."""

import signal

from _common import DEVICE, expect, finish
from hung_disk_asked import WRITERS, hang

LAB = {'nodes': 1, 'disk': '64M', 'extra_disks': {'log': '17M'}}
TIMEOUT = 240


def run(lab):
    node = lab.node(1)
    # Whatever goes to a device mapper target may have to wait.
    node.run('modprobe dm_mod && dmsetup create log --table '
             '"0 $(cat /sys/block/vdb/size) linear /dev/vdb 0" && dmsetup mknodes')
    lab.allow(r'/dev/vda has not answered for ', r'/dev/vda answers again')
    lab.form(log_device='/dev/mapper/log')
    # A member whose disk hangs keeps the right to write, but cannot get it again.
    holder = node.spawn(f'exec 9<>{DEVICE} && echo open && cat')
    expect('the device opens', bool(holder.read(90)))
    hang(lab, node)
    lab.wait(lambda: 'has not answered for' in node.console(), 60, 'the disk to count as hanging')
    wrote = node.run(f'timeout 100 dd if=/dev/zero of={DEVICE} bs=4k count=1 seek=9 oflag=direct '
                     'conv=notrunc', check=False)
    node.disks[0].process.signal(signal.SIGCONT)
    expect('the exit code of a write', wrote.rc, 0)
    holder.close_stdin()
    holder.wait(60)
    # After SIGTERM, fio 3.33 may wait for requests that it has collected already.
    node.run('killall -KILL fio')
    lab.wait(lambda: not node.run(f'{WRITERS}; pidof fio', check=False).out, 60,
             'everybody to be done')
    finish(lab)
