# SPDX-License-Identifier: GPL-2.0
"""Filling a pool's thin pools, and a mounted filesystem that has to wait for room."""

import re

import _pool
from _common import expect
from _page import show, type_on
from _pool import POOL
from _shards import GROUP

THIN = f'{GROUP}-{POOL}--thin-tpool'
SAYS = (r'^device-mapper: (thin|space map)', r'^Buffer I/O error on dev dm-',
        r'^raftblk.*: this copy has stopped', r'^raftblk.*: reads and writes on this machine go on',
        r'^raftblk.*: \w+ on /dev/mapper/\S+ failed: error (5|28); check the disk')


def add_thin(node, name, options=''):
    node.run(f'DM_DISABLE_UDEV=1 lvm lvcreate --name {name} -V 1G --thinpool {GROUP}/{POOL}-thin '
             + options, timeout=120)


def wait_less(node):
    node.run('echo 3 >/sys/module/dm_thin_pool/parameters/no_space_timeout')


def fill_up(node):
    """The thin volume 'filler' takes all room that is left."""
    wait_less(node)
    said = node.run(f'dd if=/dev/zero of=/dev/{GROUP}/filler bs=1M oflag=direct', check=False,
                    timeout=120)
    expect(f'the thin pool is full ({said.err})', 'No space left' in said.err)


def await_status(node, *patterns):
    """Return the pool's status, once it has all of these."""
    seen = ['']

    def has_all():
        seen.append(node.raftblk('status', POOL, check=False).out)
        return all(re.search(pattern, seen[-1]) for pattern in patterns)
    try:
        node.lab.wait(has_all, 30, f'status to say {patterns}', every=3)
    finally:
        show(seen[-1])
    return seen[-1]


def type_advice(node, status, start):
    type_on(node, 'lvm ' + re.search(f"'({start}[^']*)'", status)[1], timeout=30, input='y\n')


def mount(node, name):
    device = _pool.attach(node, name)
    node.run(f'mkdir -p /mnt && mke2fs -q -t ext4 {device} && mount {device} /mnt && '
             'head -c 1024k /dev/urandom >/tmp/file', timeout=120)


def begin_writing(node):
    return node.spawn('dd if=/tmp/file of=/mnt/file bs=1M conv=fsync')


def expect_written(node, name, writer):
    writer.wait(40 * node.lab.patience())
    expect(f'the exit code of the writer ({writer.err})', writer.rc, 0)
    node.run('dd if=/mnt/file bs=1M iflag=direct | cmp - /tmp/file && touch /mnt/more && '
             f'umount /mnt && e2fsck -fn {_pool.attach(node, name)}', timeout=120)
