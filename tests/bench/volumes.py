# SPDX-License-Identifier: GPL-2.0
"""raftblk's volumes outside of a pool."""

from rblab.disk import parse_size
from rblab.node import Node

import fio
from system import System

SPARE_SLOTS = 144 << 20     # room for `--large-writes once`


def is_level(states: list[dict], may_hand_over: bool) -> bool:
    """n1 leads, unless it may hand over, and every member has applied the leader's last entry."""
    leaders = [one for one in (states if may_hand_over else states[:1]) if one['role'] == 'leader']
    return (len(leaders) == 1 and not any(one.get('catchup') for one in states)
            and {one['applied'] for one in states} == {leaders[0]['last']})


class Raftblk(System):
    """raftblk with default settings, but without encryption, as DRBD runs."""

    settings = ['encrypt=off']
    may_hand_over = False

    def lower_size(self) -> int:
        return super().lower_size() + self.log_bytes() + SPARE_SLOTS

    def layout(self) -> list[str]:
        """What an SSD gets by default.  The lab's disks claim to rotate."""
        known = '--large-writes' in self.front.raftblk('help', 'create').out
        return ['--large-writes', 'once'] if known else []

    def creating(self) -> list[str]:
        """What `create` is told about the storage."""
        return [*self.joining(), '--log-size', self.sizes['log'], '--assume-zero']

    def joining(self) -> list[str]:
        return [self.lower, *self.layout()]

    def make_node(self, node: Node) -> None:
        node.run('! grep -qw aes /proc/cpuinfo || modprobe aesni_intel')        # as udev does
        node.load()

    def make(self) -> None:
        self.everywhere(self.make_node)
        first = self.front
        first.raftblk('create', self.name, *self.creating(), '--addr', first.address,
                      '--size', self.sizes['size'], timeout=300)
        token = first.raftblk('token', self.name).out.strip()
        for node in self.members[1:]:
            node.raftblk('join', first.name, *self.joining(), '--addr', node.address,
                         '--token', token, timeout=300)
        self.lab.wait(self.all_vote, 60, f'{self.name}: all members to vote')
        for setting in self.settings:
            first.raftblk('set', self.name, setting)

    def up_words(self) -> list[str]:
        """The tool's words that bring a member up."""
        return ['up', self.lower]

    def came_up(self, node: Node) -> None:
        """Start what else a member runs."""

    def up(self) -> None:
        self.everywhere(lambda node: node.raftblk(*self.up_words(), timeout=120))
        self.everywhere(self.came_up)

    def take_down(self, node: Node) -> None:
        node.raftblk('down', self.name, timeout=120)

    def down(self) -> None:
        """Take n1 down last, so that there is no election in between."""
        for node in reversed(self.members):
            self.take_down(node)

    def device(self) -> str:
        return f'/dev/raftblk{self.status()["minor"]}'

    def status(self, node: Node | None = None) -> dict:
        return (node or self.front).status(self.name)

    def all_vote(self) -> bool:
        return [m['part'] for m in self.status()['members']] == ['voter'] * self.nodes

    def log_bytes(self) -> int:
        return parse_size(self.sizes['log'])

    def batch(self) -> int:
        """As raftblk_batch_bytes() has it."""
        return min(self.log_bytes() // 8, 8 << 20)

    def level(self, members: list[Node] | None = None) -> bool:
        return is_level([self.status(node) for node in members or self.members], self.may_hand_over)

    def allow_hand_over(self) -> None:
        self.may_hand_over = True

    def start(self, make: bool = False) -> str:
        self.may_hand_over = False
        return super().start(make)

    def written(self) -> int:
        """The log and the data area; checkpoints are too few to matter."""
        stats = self.status()['stats']
        return stats['log_write_bytes'] + stats['apply_bytes']

    def version(self) -> str:
        return self.front.run('cat /sys/module/raftblk/srcversion', check=False).out.strip()


class Raftblk3(Raftblk):
    """Three members: two of three logs make a write durable."""

    name, title, nodes = 'raftblk3', 'raftblk, 3 members', 3


class Raftblk2(Raftblk):
    """Two members: both logs have to have it, as with DRBD."""

    name, title, nodes = 'raftblk2', 'raftblk, 2 members', 2


class Raftblk3Encrypted(Raftblk3):
    """The same as a new volume has it."""

    name, title, settings = 'encrypted3', 'raftblk, 3 members, encrypted', []


class Raftblk3Cached(Raftblk3):
    """A new volume with a write cache."""

    name, title = 'cached3', 'raftblk, 3 members, encrypted, with the cache'
    settings = ['cache=writeback']
    cache_bytes = 32 << 20

    def drain(self, device: str) -> None:
        self.front.run(['sync', device])


class Raftblk3Sharded(Raftblk3):
    """A new volume with four shards.  Each machine has a copy of each."""

    name, title, settings = 'shards3', 'raftblk, 3 members, encrypted, 4 shards', []
    shards = 4

    def creating(self) -> list[str]:
        return [*self.joining(), '--shards', str(self.shards), '--copies', str(self.nodes),
                '--log-size', str(self.log_bytes() // self.shards)]

    def joining(self) -> list[str]:
        return ['--vg', self.name]

    def make_node(self, node: Node) -> None:
        super().make_node(node)
        node.run(['lvm', 'vgcreate', '--physicalextentsize', '1M', self.name, self.lower])

    def up_words(self) -> list[str]:
        return ['up', self.name]

    def attract_leaders(self, device: str) -> None:
        """A leader moves to the machine that keeps writing, so write for a while."""
        fio.run(self.front, device, fio.named('randwrite-qd1'), self.sizes['size'], 3)

    def start(self, make: bool = False) -> str:
        device = super().start(make)
        if not make:
            self.attract_leaders(device)
        return device

    def level(self) -> bool:
        """The status does not say how far a shard has applied its log."""
        return all(group['good_copies'] == self.nodes for group in self.status()['groups'])

    def written(self) -> int:
        return 0
