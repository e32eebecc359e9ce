# SPDX-License-Identifier: GPL-2.0
"""raftblk's volume in a pool."""

import contextlib
from collections.abc import Iterator

from rblab.node import Node

import fio
from thinpool import OnThinPool
from volumes import SPARE_SLOTS, Raftblk3


class Raftblk3Pooled(OnThinPool, Raftblk3):
    """A volume in a pool, with default settings.  Its log has had its first lap."""

    name, title, settings = 'pooled3', 'raftblk, 3 members, encrypted, in a pool', []
    group = pool = 'bench'
    volume = 'usual'
    # A sudden change of the disk or the clock makes it apply in slices, for 1 MiB.
    adapts_bytes = 330 * 4096
    has_slots = False       # the spare slots have their blocks too

    def lower_size(self) -> int:
        return super().lower_size() * 2 + self.half() * 2

    def path(self) -> str:
        return f'{self.pool}/{self.volume}'

    def status(self, node: Node | None = None) -> dict:
        return (node or self.front).status(self.volume)

    @property
    def servers(self) -> list[Node]:
        """The members that have data"""
        return self.members

    def role(self, node: Node) -> list[str]:
        """What `join` is told about the machine."""
        return []

    def make_node(self, node: Node) -> None:
        super().make_node(node)
        self.make_group(node)

    def came_up(self, node: Node) -> None:
        node.detach(f'exec raftblk tend {self.pool} >/dev/null 2>&1')

    def make(self) -> None:
        self.everywhere(self.make_node)
        first = self.front
        first.raftblk('create', self.pool, '--pool', '--vg', self.group, '--addr', first.address,
                      timeout=300)
        token = first.raftblk('token', self.pool).out.strip()
        for node in self.members[1:]:
            node.raftblk('join', first.name, '--vg', self.group, '--addr', node.address,
                         '--token', token, *self.role(node), timeout=300)
        self.everywhere(self.came_up)
        self.create_volume(2 * self.half())
        first.run(['blkdiscard', '-z', '-l', str(self.half()), self.device()], timeout=600)
        self.fill('60k', self.log_bytes(), 0)      # too small for the spare slots

    def create_volume(self, size: int) -> None:
        self.front.raftblk('create', self.path(), '--size', str(size),
                           '--log-size', self.sizes['log'], *self.layout(), timeout=300)
        for node in self.servers:
            node.raftblk('attach', self.path(), timeout=120)

    def fill(self, block: str, total: int, offset: int) -> None:
        fio.measure(self.front, self.device(),
                    fio.Workload('fill', '', f'rw=write bs={block} iodepth=8'),
                    self.half() - offset, 600, [f'--offset={offset}', f'--io_size={total}'])

    def create_snapshot(self, name: str) -> None:
        self.front.raftblk('snapshot', 'create', f'{self.path()}@{name}', timeout=300)

    def delete_snapshot(self, name: str) -> None:
        self.front.raftblk('snapshot', 'delete', f'{self.path()}@{name}', timeout=300)

    @contextlib.contextmanager
    def other_volume(self, size: int) -> Iterator[None]:
        self.volume = f'new{next(self.numbers)}'
        self.create_volume(size)
        yield
        self.front.raftblk('delete', self.path(), '--yes', '--detach', timeout=300)
        del self.volume

    def area(self, workload: fio.Workload, offset: int) -> contextlib.AbstractContextManager[int]:
        if workload.unit == 'MB/s' and not self.has_slots:
            self.fill('1m', SPARE_SLOTS, offset)
            self.has_slots = True
        return super().area(workload, offset)

    def up_words(self) -> list[str]:
        return ['up', self.pool]

    def take_down(self, node: Node) -> None:
        node.raftblk('down', self.pool, timeout=120)
