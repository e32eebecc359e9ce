# SPDX-License-Identifier: GPL-2.0
"""What all measured systems have in common.  Each has a lower device of its own on every machine.

All are made at the beginning.  Then only one at a time is up, so that the
heartbeats of the others cost nobody anything.
"""

import contextlib
import time
from collections.abc import Callable, Iterator

from rblab.disk import parse_size
from rblab.lab import Lab, Together
from rblab.node import Node

from fio import Workload

FORMATS = 16 << 20          # room for superblocks and the like


class System:
    """A block device on n1, under a name, made of the members' lower devices."""

    name = title = ''
    nodes = 1               # how many machines take part
    cache_bytes = 0         # what can be written before a write has to wait
    adapts_bytes = 0        # what has to be written until it has adapted to another disk

    def __init__(self, sizes: dict[str, str]) -> None:
        self.sizes = sizes
        self.lab = self.lower = self.holder = None

    def lower_size(self) -> int:
        """Bytes that its lower devices need."""
        return parse_size(self.sizes['size']) + FORMATS

    def use(self, lab: Lab, lower: str) -> None:
        self.lab, self.lower = lab, lower

    @property
    def members(self) -> list[Node]:
        return [self.lab.node(number) for number in range(1, self.nodes + 1)]

    @property
    def front(self) -> Node:
        """The machine fio runs on."""
        return self.lab.node(1)

    def everywhere(self, function: Callable[[Node], object]) -> None:
        """Call function(node) on all members at the same time."""
        Together([lambda node=node: function(node) for node in self.members]).join()

    def make(self) -> None:
        """Format the lower devices; leaves the system up."""

    def up(self) -> None:
        """Bring it up again."""

    def down(self) -> None:
        """Take it down."""

    def device(self) -> str:
        """The path of the device on n1."""
        return self.lower

    def level(self) -> bool:
        """Do all members have everything that was written?"""
        return True

    def allow_hand_over(self) -> None:
        """Until the next start, another machine than n1 may lead."""

    def batch(self) -> int:
        """The bytes of writes that it gathers, and then writes a second time."""
        return 0

    def commit_offset(self, node: Node) -> int | None:
        """The place on the lower device that each commit of its thin pool writes, if it has one."""

    def warm_up(self, device: str, size: str, offset: int) -> None:
        """After a start, do what the first minutes of use would do to the working area."""

    def slow_links(self) -> None:
        """Make links slower than those of the hardware, until the end of the window."""

    def tune(self, workload: Workload) -> None:
        """Set what its administrator would set for this workload."""

    @contextlib.contextmanager
    def area(self, workload: Workload, offset: int) -> Iterator[int]:
        """Inside, the working area is as the workload needs it.  Yield where it begins."""
        yield offset

    def drain(self, device: str) -> None:
        """Wait for writes that have completed, but not left the memory of n1."""

    def written(self) -> int:
        """Bytes that n1 has written to its lower device, if the system says so."""
        return 0

    def version(self) -> str:
        return ''

    def start(self, make: bool = False) -> str:
        """Up, and held open; return the device."""
        if make:
            self.make()
        else:
            self.up()
        return self.hold()

    def hold(self) -> str:
        """Keep the device open, as a mounted filesystem does; return it."""
        device = self.device()
        self.holder = self.front.spawn(f'exec 9<>{device} && echo open && cat')
        if not self.holder.read(90):
            raise OSError(f'{device} cannot be opened: {self.holder.wait(5, False).err.strip()}')
        self.wait_level()
        return device

    def release(self) -> None:
        if self.holder:
            self.holder.close_stdin()
            self.holder.wait(60)
            self.holder = None
        self.wait_level()

    def settle(self) -> None:
        """Wait until no work from before is left."""
        time.sleep(1)
        self.wait_level()

    def wait_level(self) -> None:
        self.lab.wait(self.level, 120, f'{self.name}: all members to be level', 0.1)

    def stop(self) -> None:
        self.release()
        self.down()


class Bare(System):
    """The lower device itself, on one machine: the roof."""

    name, title = 'bare', 'bare device'
