# SPDX-License-Identifier: GPL-2.0
"""The filesystem on a device: which one it is, making it, checking it, and growing it."""

import contextlib
import errno
import logging
import mmap
import os
from collections.abc import Iterator

import programs
from errors import Code, Refusal
from mounts import Mount
from tool import Device

BLOCK = 4096
UNMADE, OTHER = 'unmade', 'other'
E2FSCK_REPAIRED, E2FSCK_DAMAGED = range(1, 4), range(4, 8)      # exit codes

# A new volume has nothing to discard.  It may grow, so a small one gets the layout of a large one.
MKFS = {'ext4': ('mkfs.ext4', '-q', '-T', 'default', '-m', '0', '-E', 'nodiscard'),
        'xfs': ('mkfs.xfs', '-q', '-f', '-K')}


@contextlib.contextmanager
def opened(device: Device, mode: int) -> Iterator[int]:
    """With O_RDWR, this machine has the right to write meanwhile."""
    try:
        descriptor = os.open(device.path, mode | os.O_DIRECT)
    except OSError as error:
        # With a final code, each new attempt would attach and detach, which restarts a copy.
        if error.errno == errno.EBUSY:
            raise Refusal(Code.UNAVAILABLE,
                          f'{device.id} is in use on {device.writer or "another machine"}, and '
                          'only one machine can write') from error
        raise _unreachable(device, error) from error
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def _unreachable(device: Device, error: OSError) -> Refusal:
    return Refusal(Code.UNAVAILABLE, f"{device.id}: {error.strerror}; 'raftblk status {device.id}' "
                                     f'on {os.uname().nodename} says why')


def kind_of(head: bytes) -> str:
    """By the first block: ext4, xfs, UNMADE or OTHER.

    mkfs.ext4 writes this block last.  mkfs.xfs marks it until the rest is there.
    """
    if head == bytes(BLOCK):
        return UNMADE
    if head[:4] == b'XFSB':
        return UNMADE if head[126] else 'xfs'
    return 'ext4' if head[1080:1082] == b'\x53\xef' else OTHER


def find(device: Device, descriptor: int) -> str:
    """blkid cannot be asked, because it takes a device that it cannot read for blank."""
    with mmap.mmap(-1, BLOCK) as head:      # O_DIRECT needs aligned memory
        try:
            length = os.preadv(descriptor, [head], 0)
        except OSError as error:
            raise _unreachable(device, error) from error
        return kind_of(head[:length])


def make_once(device: Device, kind: str) -> None:
    """Make a filesystem, unless the volume has one, or other data."""
    with opened(device, os.O_RDONLY) as reader:     # a pod may write elsewhere
        if find(device, reader) != UNMADE:
            return
    # If another machine takes the volume after this second look, all that mkfs writes fails.
    with opened(device, os.O_RDWR) as writer:
        if find(device, writer) == UNMADE:
            logging.info('making %s on %s, whose first block shows no data', kind, device.id)
            programs.run(*MKFS[kind], device.path, keep=(writer,))


def is_mounted(device: Device) -> bool:
    """In any mount namespace"""
    try:
        os.close(os.open(device.path, os.O_RDONLY | os.O_EXCL))
    except OSError as error:
        if error.errno == errno.EBUSY:
            return True
        raise _unreachable(device, error) from error
    return False


def check_ext4(device: Device, writer: int) -> None:
    """Repair what needs no decision.  Otherwise ext4 keeps an error's mark, and never grows."""
    if is_mounted(device):
        return
    try:
        programs.run('e2fsck', '-p', device.path, keep=(writer,))
    except programs.Failure as failure:
        if failure.exit_code in E2FSCK_REPAIRED:
            logging.warning('e2fsck has repaired the filesystem of %s', device.id)
        elif failure.exit_code in E2FSCK_DAMAGED:
            raise Refusal(Code.FAILED_PRECONDITION, f'the filesystem of {device.id} is damaged. '
                          'Take a snapshot, attach the volume, and run e2fsck on it') from failure
        else:
            raise


def grow(mount: Mount) -> None:
    if mount.filesystem == 'xfs':
        programs.run('xfs_growfs', '-d', mount.target)
    else:
        programs.run('resize2fs', mount.device)
