# SPDX-License-Identifier: GPL-2.0
"""The filesystem at the start of a system's device, and the workload that appends to a file."""

import contextlib

import fio

ROOM = 160 << 20        # bytes of the filesystem
FILE = '/mnt/appended'
# Nothing is allocated ahead, so each fsync needs the journal.
WORKLOAD = fio.Workload('ext4-append', 'ext4, 4 KiB append, each with fsync',
                        'rw=write bs=4k fsync=1 ioengine=psync direct=0 fallocate=none '
                        'create_on_open=1')


def make(node, device):
    node.run('modprobe ext4 && mkfs.ext4 -qF -b 4096 -N 4096 '
             f'-E nodiscard,lazy_itable_init=0,lazy_journal_init=0 {device} {ROOM >> 10}k',
             timeout=300)


@contextlib.contextmanager
def mounted(node, device, where='/mnt'):
    node.run(['mount', '-t', 'ext4', '-o', 'noatime', device, where])
    try:
        yield
    finally:
        node.run(['umount', where])


@contextlib.contextmanager
def appending(node, device):
    """Inside, FILE can be made."""
    with mounted(node, device):
        yield
        node.run(['rm', FILE])
