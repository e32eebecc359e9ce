# SPDX-License-Identifier: GPL-2.0
"""The fake module of ../interface, with a healthy volume of three members.  It notes requests."""

import errno
import struct
from pathlib import Path

from fake_module import FAMILY, NLM_F_DUMP, NLMSG_DONE, NLMSG_ERROR, FakeModule, message
from netlink import INTEGERS, Item, Spec

VOTER = 3       # the flags 'old' and 'new'
VOLUME = {'role': 3, 'quorum': 1, 'size': 10 << 30, 'block-size': 4096, 'log-size': 64 << 20,
          'extent-size': 4 << 20, 'minor': 0, 'path': '/dev/vdb', 'leads-until': 1 << 62,
          **dict.fromkeys(('proof', 'disk-silent', 'lost-blocks', 'electing', 'leaders-lost',
                           'waiting'), 0)}
MEMBER = {'flags': VOTER, 'connected-control': 1, 'connected-data': 1,
          **dict.fromkeys(('lag', 'lag-bytes', 'lag-time'), 0)}
# A healthy volume has none of these.
ABSENT = ('catchup', 'elsewhere', 'log-path', 'log-silent', 'log-failed', 'client', 'replaces',
          'runs-at', 'copy-at', 'away', 'needs-release', 'troubles', 'unheard-id', 'alone-since',
          'failed-write')


class ListSpec(Spec):
    def encode(self, set_name: str, values: Item) -> bytes:
        """A list stands for an attribute that is repeated."""
        one = super().encode
        return b''.join(one(set_name, {name: each}) for name, value in values.items()
                        for each in (value if isinstance(value, list) else [value]))


class Module(FakeModule):
    """`volume` is None while none is up.  `requests` has those that would change something."""

    def __init__(self, tree: Path, tmp: Path) -> None:
        super().__init__(tree, tmp)
        self.spec = ListSpec(tree)
        self.example = self.volume
        self.requests: list[tuple[str, Item]] = []

    def calm(self, set_name: str, example: Item, values: Item) -> Item:
        """Flags and errors are 0."""
        attrs = self.spec.sets[set_name]
        return {name: values.get(name, 0 if attrs[name]['type'] in ('u8', 's32') else value)
                for name, value in example.items() if name not in ABSENT}

    def healthy(self) -> Item:
        volume = self.calm('volume', self.example, VOLUME)
        volume['verify'] = self.calm('verify', self.example['verify'],
                                     dict.fromkeys(('differ', 'mended', 'skipped', 'in-part'), 0))
        del volume['verify']['finding']
        volume['member'] = [
            self.calm('member', self.example['member'],
                      {**MEMBER, 'id': n, 'self': int(n == 1),
                       'address': {'ip': bytes([127, 0, 0, n]), 'port': 7450}})
            for n in (1, 2, 3)]
        return volume

    def decode(self, data: bytes) -> Item:
        attrs = {a['value']: a for a in self.spec.sets['volume'].values()}
        values = {}
        while data:
            size, number = struct.unpack_from('HH', data)
            a = attrs.get(number, {'name': str(number), 'type': 'binary'})
            values[a['name']] = (struct.unpack(INTEGERS[a['type']], data[4:size])[0]
                                 if a['type'] in INTEGERS else repr(data[4:size]))
            data = data[size + -size % 4:]
        return values

    def answer(self, request: bytes) -> bytes:
        size, family, flags, seq, _, command = struct.unpack_from('IHHIIB', request)
        if family != FAMILY:
            return super().answer(request)
        op = next((name for name, op in self.spec.ops.items() if op['value'] == command), None)
        reply, error = b'', 0
        if not op:
            error = -errno.EOPNOTSUPP
        elif not self.volume:
            error = -errno.ENODEV
        elif op == 'get':
            reply = message(family, seq, bytes(4) + self.spec.encode('volume', self.volume))
        else:
            self.requests.append((op, self.decode(request[20:size])))
        if flags & NLM_F_DUMP:
            return reply + message(NLMSG_DONE, seq, bytes(4))
        return reply + message(NLMSG_ERROR, seq, struct.pack('i', error) + request[:16])
