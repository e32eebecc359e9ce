# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about keys.  They read the keys from the members' disks."""

import argparse
import contextlib
import errno
import os
import struct
import sys
from collections.abc import Iterator
from typing import Any

from rblab.node import Node
from rblab.paths import TOP

from _common import VOLUME, expect

sys.path.insert(0, os.path.join(TOP, 'tests', 'vm', 'net'))

import peer                                     # noqa: E402
import secure                                   # noqa: E402
from relay import Relay                         # noqa: E402

Claim = dict[str, Any]      # who the lab's peer says it is, and its keys; see peer.arguments()

REFUSED = r'^raftblk\d+ \(\w+\): refused '

SECTION_KEYS = 7
PLACES = 16                 # of secrets, members and tokens in a keyring
KEYRING = struct.Struct(f'<QII{PLACES * 32}s{PLACES * 40}s{PLACES * 48}s')


class Disk:
    """The keys on the image of a member's disk, as of its newest checkpoint."""

    def __init__(self, path: str) -> None:
        with open(path, 'rb') as image:
            head = image.read(192 * 512)
        self.uuid, self.incarnation, self.first = head[32:48], head[48:64], head[64:96]
        self.id = int.from_bytes(head[128:132], 'little')
        self.private = head[408:440]
        rings = [KEYRING.unpack_from(ring) for ring in (head[440:], *self._keyrings(head))]
        _, self.number, _, secrets, _, tokens = max(rings)
        self.secrets = {n: secrets[n % PLACES * 32:][:32]
                        for n in range(max(1, self.number - PLACES + 1), self.number + 1)}
        self.secrets[0] = self.first
        self.tokens = [key for (key,) in struct.iter_unpack('32s16x', tokens) if any(key)]

    @staticmethod
    def _keyrings(head: bytes) -> Iterator[bytes]:
        for slot in (0, 1):
            size, crc = struct.unpack_from('<II', head, (32 + 8 * slot) * 512 + 3976)
            sections = head[(64 + 64 * slot) * 512:][:size]
            if peer.crc32c(sections) != crc:    # The member is just writing this slot.
                continue
            while len(sections) >= 8:
                kind, size = struct.unpack_from('<II', sections)
                if kind == SECTION_KEYS:
                    yield sections[8:8 + size]
                sections = sections[8 + (size + 7) // 8 * 8:]

    def public_key(self) -> bytes:
        return secure.public_key(self.private)

    def claim(self) -> Claim:
        """This member, with the newest secret that it has."""
        return {'uuid': self.uuid, 'incarnation': self.incarnation, 'id': self.id,
                'private': self.private, 'number': self.number, 'key': self.secrets[self.number]}

    def all_keys(self) -> dict[str, bytes]:
        return {f'the private key of node {self.id}': self.private,
                **{f'secret {n}': key for n, key in self.secrets.items()},
                **{f'token {secure.token_number(key):x}': key for key in self.tokens}}


def secret_number(node: Node) -> int:
    return int(node.status(VOLUME)['secret_number'])


def stored(node: Node) -> Disk:
    """The keys of a running member, once its disk has the newest secret that it uses."""
    number = secret_number(node)
    node.lab.wait(lambda: Disk(node.disk_path).number >= number, 60,
                  f'secret {number} to be on the disk of {node.name}')
    return Disk(node.disk_path)


def new_token(node: Node, *words: str) -> str:
    return str(node.raftblk('token', VOLUME, *words).out.strip())


def with_token(token: str) -> Claim:
    """A machine that has nothing but this token."""
    uuid, key = peer.read_token(token)
    return {'uuid': uuid, 'key': key, 'passes': True, 'incarnation': os.urandom(16)}


@contextlib.contextmanager
def reaching(source: Node, target: Node, claim: Claim) -> Iterator[argparse.Namespace]:
    """The arguments for a peer that connects from one machine of the lab to another."""
    peer.slow_factor = target.lab.about['slow']
    with Relay(source, target.address, 7450) as port:
        yield peer.arguments(port=port, **{'to': target.number, **claim})


def verdict(source: Node, target: Node, claim: Claim, role: int = peer.CONTROL) -> str:
    """How a handshake ends: 'accepted', or the name of the errno."""
    with reaching(source, target, claim) as args:
        client = peer.Peer(args).connect()
        client.life = 1
        try:
            client.handshake(role)
        except peer.Refused as refusal:
            return errno.errorcode[refusal.status]
        finally:
            client.close()
    return 'accepted'


def encrypted(node: Node, volume: str = VOLUME) -> dict[int, bool | None]:
    """For each other member, whether its connections are encrypted.  None: it is not connected."""
    return {m['id']: m.get('encrypted') if m['connected_control'] and m['connected_data'] else None
            for m in node.status(volume)['members'] if not m['self']}


def rotate(node: Node) -> int:
    """Change the key.  Return the number of the new secret."""
    before = secret_number(node)
    node.raftblk('key', 'rotate', VOLUME)
    node.lab.wait(lambda: secret_number(node) > before, 60, f'{node.name} to have a new secret')
    expect('the number of the new secret', secret_number(node), before + 1)
    return before + 1
