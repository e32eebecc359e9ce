# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about the ways of a read."""

from _common import DEVICE


def fio(*options, device=DEVICE):
    """Later options override earlier ones."""
    return ' '.join([f'fio --name=job --filename={device} --thread --direct=1 --ioengine=libaio',
                     '--bs=4k --iodepth=32 --verify_fatal=1 --verify_state_save=0', *options])


def direct_reads(node):
    """How many reads have gone past the workers of this machine"""
    counts = node.run('cat /sys/kernel/debug/raftblk/*/direct_reads').out
    return sum(map(int, counts.split()))


def reads_ended(node):
    begun = int(node.run('cat /sys/block/raftblk0/stat').out.split()[0])
    return begun - int(node.run('cat /sys/block/raftblk0/inflight').out.split()[0])
