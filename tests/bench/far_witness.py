# SPDX-License-Identifier: GPL-2.0
"""raftblk's volume on two servers, with a witness behind a slow link."""

from rblab.lab import Lab
from rblab.node import Node

from pooled import Raftblk3Pooled

WITNESS = 3
MBIT = 10
ROUND_TRIP_MS = 30


def slow_witness(lab: Lab) -> None:
    """Put the witness behind its slow link."""
    slow = lab.about['slow']
    for number in 1, 2:
        lab.slow(number, WITNESS, delay=ROUND_TRIP_MS / 2 * slow, rate=MBIT / slow)


class Raftblk2Witness(Raftblk3Pooled):
    """Both servers work."""

    name, title = 'witness2', 'raftblk, 2 servers and a far witness, in a pool'
    group = pool = 'pair'
    volume = 'paired'

    @property
    def servers(self) -> list[Node]:
        return [node for node in self.members if node.number != WITNESS]

    def role(self, node: Node) -> list[str]:
        return ['--role', 'witness'] if node.number == WITNESS else []

    def level(self, members: list[Node] | None = None) -> bool:
        return super().level(members or self.servers)

    def slow_links(self) -> None:
        slow_witness(self.lab)


class Raftblk1Witness(Raftblk2Witness):
    """n2 has been away for long, so n1 goes on alone."""

    name, title = 'alone1', 'raftblk, 1 of 2 servers and a far witness, in a pool'
    group = pool = 'alone'
    volume = 'lonely'
    away = False

    @property
    def members(self) -> list[Node]:
        return [node for node in super().members if not (self.away and node.number == 2)]

    def is_alone(self) -> bool:
        return any('alone_since' in member for member in self.status()['members'])

    def make(self) -> None:
        super().make()
        self.take_down(self.lab.node(2))
        self.away = True
        self.fill('60k', self.log_bytes(), 0)
        self.lab.wait(self.is_alone, 60, f'{self.name}: n1 to go alone')
