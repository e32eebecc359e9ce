# SPDX-License-Identifier: GPL-2.0
"""Stands between two machines of the lab, keeps what they send, and changes it on demand.

Each machine gets the other's address as a local one, on which guest/tunnel.c listens.  So their
connections go through the host, and both sides see the usual addresses.

A connection is cut into units: the messages of the handshake, and then records.  On a plain
connection, each message is a unit.  No key is known here.
"""

import struct
import threading
import time
from collections.abc import Callable

from rblab.agent import Command, NodeDown
from rblab.node import Node

import peer
import secure

FRAME = struct.Struct('<IHH')       # of guest/tunnel.c
READY, OPEN, DATA, CLOSE = range(4)
DATA_MAX = 32768

CLIENT, SERVER = 0, 1               # who sends
MAGIC = struct.pack('<I', peer.MAGIC)
STEPS = 6                           # of version 2 of the handshake


def is_message(unit: bytes) -> bool:
    """If not, it is a record.  No record begins like this."""
    return unit.startswith(MAGIC)


def unit_bytes(data: bytes) -> int:
    """The length of the first unit, or a lower bound if too little of it has come."""
    if len(data) < secure.FRAME.size:
        return secure.FRAME.size
    if not is_message(data):
        return secure.FRAME.size + int(secure.FRAME.unpack_from(data)[0])
    if len(data) < peer.HEADER.size:
        return peer.HEADER.size
    return peer.HEADER.size + sum(peer.HEADER.unpack_from(data)[7:9])


class Link:
    """One TCP connection.  Times are those of time.monotonic()."""

    def __init__(self, number: int, client: Node, server: Node) -> None:
        self.number = number
        self.ends = (client, server)
        self.units: tuple[list[bytes], list[bytes]] = ([], [])      # as they were sent
        self.rest = [b'', b'']
        self.greeted: float | None = None       # when the sixth step came
        self.closed: float | None = None
        self.closed_by: int | None = None

    def step(self, side: int) -> int:
        """Which step of the handshake the newest unit of this side is.  Above STEPS: none."""
        return 2 * len(self.units[side]) - 1 + side

    def role(self) -> int | None:
        return self.units[CLIENT][0][peer.HEADER.size + 40] if self.units[CLIENT] else None


# Gets each unit, with its connection and its sender.  Returns the bytes to pass on.
Edit = Callable[[Link, int, bytes], bytes]


class Between:
    """with Between(n1, n2) as between: ...  The machines must not be connected yet."""

    def __init__(self, first: Node, second: Node, port: int = 7450) -> None:
        self.other = {first: second, second: first}
        self.port = port
        self.edit: Edit | None = None
        self.links: dict[int, Link] = {}
        self.captured = bytearray()
        self.tunnels: dict[Node, Command] = {}
        self.lock = threading.Lock()

    def __enter__(self) -> 'Between':
        for node, other in self.other.items():
            node.run(f'ip address add {other.address}/32 dev lo')
            tunnel = node.spawn(['tunnel', node.address, other.address, str(self.port)])
            if tunnel.read(60 * node.lab.patience()) != FRAME.pack(0, READY, 0):
                raise RuntimeError(f'{node.name}: the tunnel does not start: {tunnel.err}')
            self.tunnels[node] = tunnel
        for node in self.other:
            threading.Thread(target=self._listen, args=(node,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        for node, tunnel in self.tunnels.items():
            if node.alive():
                tunnel.kill()

    def all_links(self) -> list[Link]:
        """In the order in which they were opened."""
        with self.lock:
            return list(self.links.values())

    def capture(self) -> bytes:
        """All that was sent since the last call."""
        with self.lock:
            data, self.captured = bytes(self.captured), bytearray()
        return data

    def cut(self, link: Link) -> None:
        with self.lock:
            link.closed = link.closed or time.monotonic()
            for node in link.ends:
                self._tell(node, link, CLOSE)

    def _tell(self, node: Node, link: Link, kind: int, data: bytes = b'') -> None:
        self.tunnels[node].write(FRAME.pack(link.number, kind, len(data)) + data, 600)

    def _listen(self, node: Node) -> None:
        data = b''
        try:
            while got := self.tunnels[node].read():
                data += got
                while len(data) >= FRAME.size:
                    number, kind, size = FRAME.unpack_from(data)
                    if len(data) < FRAME.size + size:
                        break
                    with self.lock:
                        self._hear(node, number, kind, data[FRAME.size:FRAME.size + size])
                    data = data[FRAME.size + size:]
        except NodeDown:
            pass

    def _hear(self, node: Node, number: int, kind: int, data: bytes) -> None:
        other = self.other[node]
        if kind == OPEN:
            self.links[number] = Link(number, node, other)
        link = self.links[number]
        side = link.ends.index(node)
        if link.closed:
            return
        if kind == CLOSE:
            link.closed_by, link.closed = side, time.monotonic()
        if kind != DATA:
            self._tell(other, link, kind)
            return
        out = self._pass(link, side, data)
        for at in range(0, len(out), DATA_MAX):
            self._tell(other, link, DATA, out[at:at + DATA_MAX])

    def _pass(self, link: Link, side: int, data: bytes) -> bytes:
        out, rest = b'', link.rest[side] + data
        while len(rest) >= (size := unit_bytes(rest)):
            unit, rest = rest[:size], rest[size:]
            link.units[side].append(unit)
            self.captured += unit
            if link.step(side) == STEPS:
                link.greeted = time.monotonic()
            out += self.edit(link, side, unit) if self.edit else unit
        link.rest[side] = rest
        return out
