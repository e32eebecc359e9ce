# SPDX-License-Identifier: GPL-2.0
"""Making a thin pool drop a write that has succeeded."""

from contextlib import contextmanager

from rblab import thin

from _common import expect
from _page import type_on

MIB = 1 << 20
SAYS = (r'^device-mapper: ', r'^(Buffer )?I/O error,? (on )?dev (dm-|vd|raftblk)',
        r'^raftblk.*: this (copy|member) has stopped', r'go on without its disk',
        r'^raftblk.*: \w+ on /dev/mapper/\S+ failed: error 5; check the disk',
        r'^raftblk.* may have lost data, but its superblock cannot note that')
UNPLUGGED_SAYS = (r'attempt to access beyond end of device$', r'^vd\w: rw=')


def unplug(node, disk):
    node.run(f'basename $(readlink -f /sys/block/{disk}/device) '
             '>/sys/bus/virtio/drivers/virtio_blk/unbind')


def write(node, device, mib, letter):
    """Fill 64 KiB, which is one block of the thin pool."""
    node.run(f"tr '\\0' {letter} </dev/zero | dd of={device} bs=64k seek={16 * mib} count=1 "
             'iflag=fullblock oflag=direct')


def holds(node, device, mib, letter, **how):
    other = node.run(f"dd if={device} bs=64k skip={16 * mib} count=1 iflag=direct >/tmp/block && "
                     f"tr -d {letter} </tmp/block | wc -c", **how)
    return int(other.out) == 0


def go_round(node, device):
    """Then the log of 4 MiB has all its blocks, so only the data area needs new ones."""
    node.run(f'dd if=/dev/urandom of={device} bs=64k count=80 iflag=fullblock oflag=direct',
             timeout=120)


def _fail_writes(node, metadata, whole=False):
    """The first block stays writable, unless whole is set.  Then reads fail too."""
    for line in node.run(f'dmsetup table {metadata}').out.splitlines():
        at, sectors, _, _, start = line.split()
        spared = 4096 if at == '0' and not whole else 0
        node.disks[0].ask(f'fail {int(start) * 512 + spared} {int(sectors) * 512 - spared} '
                          f'{"rw" if whole else "w"}')


def drop_next_write(lab, node, thin_pool, metadata, write_one):
    """Fail a commit that the member has not asked for, between a write and the next checkpoint.

    metadata: the mapped device with the thin pool's metadata, on the machine's first disk.
    """
    def status():
        return node.run(f'dmsetup status {thin_pool}').out

    lab.sleep(3)
    expect('the thin pool works', ' rw ' in status())
    _fail_writes(node, metadata)
    # A request for the status commits.
    committer = node.spawn(f'while dmsetup status {thin_pool} | grep -q " rw "; do :; done')
    write_one()
    committer.wait(120 * lab.patience())
    node.disks[0].ask('good')


def thin_state(node, name):
    """The words of the kernel's status that say whether the thin pool takes changes"""
    words = node.run(f'dmsetup status {name}-tpool').out.split()
    return [word for word in words if word in ('rw', 'ro', 'Fail', 'needs_check')]


def fail_commit(node, name, whole=False):
    """A commit fails.  If the superblock can be written, it gets the flag needs_check.

    name: the thin pool's mapped device, without the suffix of its parts
    whole: no metadata can be read or written, so the thin pool fails all I/O from then on
    """
    _fail_writes(node, f'{name}_tmeta', whole)
    node.run(f'dmsetup message {name}-tpool 0 create_thin 1000', check=False)
    node.disks[0].ask('good')
    expect('the thin pool', thin_state(node, name), ['Fail'] if whole else ['ro', 'needs_check'])


@contextmanager
def crashing_repair(node):
    """Debian 12's thin_repair crashes only in some runs.  This one always does."""
    node.run('cd /usr/sbin && mv thin_repair /tmp && cat >thin_repair && chmod +x thin_repair',
             input='#!/bin/sh\nkill -SEGV $$\n')
    yield
    node.run('mv /tmp/thin_repair /usr/sbin')


def type_repair(node, lines, after_crash=(), **how):
    """Type the commands of a repair.  Return False if thin_repair has crashed.

    after_crash: the commands that then follow `lvconvert --repair`
    """
    node.lab.allow(thin.CRASH_SAYS)
    repaired = True
    for command in lines:
        said = type_on(node, command, check='--repair' not in command, **how)
        if '--repair' in command and said.rc:
            expect('why the repair has failed', 'failed (status:-1)' in said.err)
            repaired = False
            for remedy in after_crash:
                type_on(node, remedy, **how)
    return repaired
