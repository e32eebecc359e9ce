# SPDX-License-Identifier: GPL-2.0
"""This machine's mounts.  They are the only record of what is staged and published."""

import contextlib
import json
import os
import stat
from dataclasses import dataclass
from typing import Any

import programs
import tool
from names import VolumeId
from tool import Device


@dataclass(frozen=True)
class Mount:
    """Of a filesystem, or of a device's node.  Then it is raw, and filesystem means nothing."""

    target: str
    device: str
    raw: bool
    filesystem: str
    options: tuple[str, ...]

    @property
    def read_only(self) -> bool:
        return 'ro' in self.options


def _mount(row: Any) -> Mount:
    raw = row['fstype'] == 'devtmpfs'
    device = os.path.normpath('/dev' + row['fsroot']) if raw else row['source']
    return Mount(row['target'], device, raw, row['fstype'],
                 tuple(row['vfs-options'].split(',')))


def every() -> list[Mount]:
    said = programs.run('findmnt', '--json', '--list', '--nofsroot', '--output',
                        'TARGET,SOURCE,FSTYPE,FSROOT,VFS-OPTIONS')
    return [_mount(row) for row in json.loads(said)['filesystems']]


def at(path: str) -> Mount | None:
    """The one on top.  This does not look into it, because it may be broken."""
    real = os.path.realpath(path)
    return next((mount for mount in reversed(every()) if mount.target == real), None)


def is_of(mount: Mount, device: Device) -> bool:
    """A filesystem outlasts 'raftblk down --force', and a later device may get the same path."""
    return mount.device == device.path and (mount.raw or device.open or device.fenced)


def of(device: Device | None) -> list[Mount]:
    return [mount for mount in every() if is_of(mount, device)] if device else []


def detach_if_unused(which: VolumeId) -> None:
    """The tool does not see a mount of a device's node.  The next volume would appear there."""
    if not of(tool.device(which)):
        tool.undo('detach', which)


def mount(device: str, target: str, filesystem: str, options: tuple[str, ...]) -> None:
    os.makedirs(target, exist_ok=True)
    # A clone has the UUID of its original.
    every_option = ('nouuid' if filesystem == 'xfs' else 'defaults', *options)
    programs.run('mount', '-t', filesystem, '-o', ','.join(every_option), '--source', device,
                 '--target', target)


def bind(source: str, target: str, options: tuple[str, ...] = ()) -> None:
    if os.path.isdir(source):
        os.makedirs(target, exist_ok=True)
    elif not os.path.lexists(target):
        os.makedirs(os.path.dirname(target), exist_ok=True)
        os.mknod(target)
    programs.run('mount', '-o', ','.join(('bind', *options)), '--source', source,
                 '--target', target)


def unmount(path: str) -> None:
    while found := at(path):
        programs.run('umount', found.target)


def remove(path: str) -> None:
    """Unmount, and remove the empty directory or file that bind() has made."""
    unmount(path)
    with contextlib.suppress(FileNotFoundError):
        found = os.lstat(path)
        if stat.S_ISDIR(found.st_mode):
            os.rmdir(path)
        elif stat.S_ISREG(found.st_mode) and not found.st_size:
            os.unlink(path)


def unstage(path: str) -> None:
    """Unmount in all mount namespaces, and keep a directory for the kubelet.

    A pod that sees the host's files may have a private copy of each mount.  Linux drops such copies
    only when their mount point is removed.
    """
    real = os.path.realpath(path)
    unmount(real)
    if not os.path.isdir(real):
        remove(real)
    elif not os.listdir(real):
        mode = stat.S_IMODE(os.stat(real).st_mode)
        os.rmdir(real)
        os.mkdir(real, mode)
