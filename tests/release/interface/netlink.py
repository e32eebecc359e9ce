# SPDX-License-Identifier: GPL-2.0
"""The netlink specification: its numbers and types, and messages that follow it."""

import struct
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from tree import find

INTEGERS = {'u8': 'B', 'u16': 'H', 'u32': 'I', 'u64': 'Q', 's32': 'i', 's64': 'q'}

Item = dict[str, Any]


def numbered(items: list[Item], first: int) -> dict[str, Item]:
    """The specification of release 0.1 has no values: there, they go by position."""
    return {item['name']: {'value': i, **item} for i, item in enumerate(items, first)}


def attribute(number: int, payload: bytes) -> bytes:
    return struct.pack('HH', 4 + len(payload), number) + payload + bytes(-len(payload) % 4)


class Spec:
    def __init__(self, tree: Path) -> None:
        text = find(tree, 'raftblk.yaml')[0].read_text(encoding='utf-8')
        raw = yaml.load(text, yaml.CSafeLoader)     # eight times as fast as safe_load()
        self.sets = {s['name']: numbered(s['attributes'], 1) for s in raw['attribute-sets']}
        self.enums = {d['name']: numbered(d['entries'], 0)
                      for d in raw['definitions'] if 'entries' in d}
        self.ops = numbered(raw['operations']['list'], 1)

    def lines(self) -> Iterator[str]:
        for name, attrs in self.sets.items():
            for a in attrs.values():
                more = ''.join(f' {key} {a[key]}' for key in
                               ('enum', 'nested-attributes', 'multi-attr') if key in a)
                yield f'netlink attribute {name}.{a["name"]} = {a["value"]} {a["type"]}{more}'
        for name, entries in self.enums.items():
            for e in entries.values():
                yield f'netlink entry {name}.{e["name"]} = {e["value"]}'
        for name, op in self.ops.items():
            who = ' '.join(op.get('flags', ['for anybody']))
            yield f'netlink operation {name} = {op["value"]} {op["attribute-set"]} {who}'
            messages = {f'{how} {part}': op[how][part] for how in ('do', 'dump')
                        for part in ('request', 'reply') if part in op.get(how, {})}
            if 'event' in op:
                messages[f'to group {op["mcgrp"]}'] = op['event']
            for part, message in messages.items():
                for attr in message['attributes']:
                    yield f'netlink operation {name} {part} has {attr}'

    def example(self, set_name: str, names: list[str] | None = None) -> Item:
        """A value for each attribute of a set, or for those that are named."""
        values: Item = {}
        for name in names or self.sets[set_name]:
            a = self.sets[set_name][name]
            if a['type'] == 'nest':
                values[name] = self.example(a['nested-attributes'])
            elif a['type'] == 'binary':
                checks = a.get('checks', {})
                values[name] = bytes(checks.get('exact-len', checks.get('min-len', 4)))
            elif a['type'] != 'pad':
                values[name] = {'string': 'vol0', 'flag': b''}.get(a['type'], 1)
        return values

    def encode(self, set_name: str, values: Item) -> bytes:
        """A name that the set does not have is taken for the number of an attribute."""
        out = b''
        for name, value in values.items():
            a = self.sets[set_name].get(name) or {'value': int(name), 'type': 'binary'}
            if a['type'] == 'nest':
                value = self.encode(a['nested-attributes'], value)
            elif a['type'] == 'string':
                value = value.encode() + b'\0'
            elif a['type'] in INTEGERS:
                value = struct.pack(INTEGERS[a['type']], value)
            out += attribute(a['value'], value)
        return out
