# SPDX-License-Identifier: GPL-2.0
"""What the systems on a thin pool have in common."""

import contextlib
import itertools
from collections.abc import Iterator

from rblab import thin
from rblab.disk import parse_size
from rblab.node import Node

import fio
from system import System


def superblock_offset(tables: str, group: str) -> int:
    """Where the metadata of a volume group's thin pool begins on its disk.

    tables: what `dmsetup table` prints
    """
    for name, *words in map(str.split, tables.splitlines()):
        if name.startswith(f'{group}-') and name.endswith('_tmeta:') and words[0] == '0':
            return int(words[4]) * 512
    raise ValueError(f'the volume group {group} has no active thin pool')


class OnThinPool(System):
    """The first half of its volume has all its blocks, and the second half none."""

    group = ''              # the volume group on the lower device

    def __init__(self, sizes: dict[str, str]) -> None:
        super().__init__(sizes)
        self.snapshots = []
        self.numbers = itertools.count(1)

    def half(self) -> int:
        return parse_size(self.sizes['size'])

    def make_group(self, node: Node) -> None:
        thin.install(node)
        node.run(['lvm', 'vgcreate', '--physicalextentsize', '1M', self.group, self.lower])

    def commit_offset(self, node: Node) -> int:
        """dm-thin writes its superblock once in each commit, and at no other time."""
        return superblock_offset(node.run('dmsetup table').out, self.group)

    def create_snapshot(self, name: str) -> None:
        raise NotImplementedError

    def delete_snapshot(self, name: str) -> None:
        raise NotImplementedError

    def other_volume(self, size: int) -> contextlib.AbstractContextManager[None]:
        """Inside, a new volume is up in place of the usual one.  Neither is open meanwhile."""
        raise NotImplementedError

    def snapshot(self) -> None:
        """Take one on all members.  It stays until the end of area()."""
        name = f'before{next(self.numbers)}'
        self.create_snapshot(name)
        self.snapshots.append(name)

    def discard(self, offset: int) -> None:
        """Give the blocks from there on back to the thin pool."""
        self.front.run(['blkdiscard', '-f', '-o', str(offset), self.device()], timeout=600)

    @contextlib.contextmanager
    def area(self, workload: fio.Workload, offset: int) -> Iterator[int]:
        if workload.needs == fio.NEW_VOLUME:
            self.release()
            with self.other_volume(workload.span or self.half()):
                self.hold()
                yield 0
                self.release()
            self.hold()
            return
        if workload.needs == fio.SNAPSHOT:
            self.snapshot()
        self.wait_level()
        yield self.half() if workload.needs == fio.BLANK else offset
        if workload.needs == fio.BLANK:
            self.discard(self.half())
        while self.snapshots:
            self.delete_snapshot(self.snapshots.pop())
        self.wait_level()
