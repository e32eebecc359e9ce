# SPDX-License-Identifier: GPL-2.0
"""Runs the tool beside a fake module that has a volume of each kind.

usage: kinds.py WORD...    prints the requests that would change something, one on each line
"""

import errno
import os
import struct
import sys
import tempfile
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
sys.path += [str(TOP / 'tests/release' / folder) for folder in ('behaviour', 'interface')]

from fake_module import FAMILY, NLM_F_DUMP, NLMSG_DONE, NLMSG_ERROR, message  # noqa: E402
from module import Module  # noqa: E402
from netlink import attribute  # noqa: E402

CTRL_ATTR_FAMILY_ID, CTRL_ATTR_OPS, CTRL_ATTR_OP_ID = 1, 6, 1
VOLUMES = (
    {'minor': 900, 'name': 'plain'},
    {'minor': 901, 'name': 'wide', 'shards': 2, 'copies': 3},
    {'minor': 902, 'name': 'tank', 'is-pool': 1},
    {'minor': 903, 'name': 'db', 'pool': 'tank'},
    {'minor': 909, 'name': 'my-vol'},
    # A copy without a device, whose name another volume has.
    {'minor': 904, 'name': 'plain', 'pool': 'tank', 'bare': 1},
    # A device, and a copy that came later.
    {'minor': 905, 'name': 'late', 'pool': 'tank', 'client-name': 'n1'},
    {'minor': 906, 'name': 'late', 'pool': 'tank', 'bare': 1},
    {'minor': 907, 'name': 'far', 'client-name': 'web1'},
    # After it was listed, it goes down, and another volume gets its minor.
    {'minor': 908, 'name': 'brief', 'pool': 'tank'},
)


class Kinds(Module):
    def __init__(self, tmp):
        super().__init__(TOP, tmp)
        self.volumes = [{**self.healthy(), 'path': str(tmp / 'no-disk'), 'features': 0xffff, **own}
                        for own in VOLUMES]

    def fields(self, set_name, data):
        names = {a['value']: a['name'] for a in self.spec.sets[set_name].values()}
        while data:
            size, number = struct.unpack_from('HH', data)
            name, value = names[number & 0x3fff], data[4:size]
            yield name, value[:-1].decode() if name == 'name' else int.from_bytes(value, 'little')
            data = data[size + -size % 4:]

    def find(self, asked):
        """Like the module, it finds no copy without a device by its name."""
        if asked.get('minor') == 908:
            return [{**self.volumes[-1], 'name': 'other'}]
        return [v for v in self.volumes if v['minor'] == asked.get('minor') or
                (v['name'] == asked.get('name') and 'bare' not in v)]

    def family(self):
        change = attribute(CTRL_ATTR_OP_ID, struct.pack('I', self.spec.ops['change']['value']))
        return (attribute(CTRL_ATTR_FAMILY_ID, struct.pack('H', FAMILY)) +
                attribute(CTRL_ATTR_OPS, attribute(1, change)))

    def answer(self, request):
        size, family, flags, seq, _, command = struct.unpack_from('IHHIIB', request)
        replies, error = [], 0
        if family != FAMILY:
            replies = [self.family()]
        else:
            op = next(op for op in self.spec.ops.values() if op['value'] == command)
            asked = dict(self.fields(op['attribute-set'], request[20:size]))
            found = self.volumes if flags & NLM_F_DUMP else self.find(asked)
            if not found:
                error = -errno.ENODEV
            elif op['name'] == 'get':
                replies = [self.spec.encode('volume', v) for v in found]
            else:
                self.requests.append((op['name'], {**asked, 'minor': found[0]['minor']}))
        end = (message(NLMSG_DONE, seq, bytes(4)) if flags & NLM_F_DUMP else
               message(NLMSG_ERROR, seq, struct.pack('i', error) + request[:16]))
        return b''.join(message(family, seq, bytes(4) + reply) for reply in replies) + end


def main():
    with tempfile.TemporaryDirectory() as tmp:
        module = Kinds(Path(tmp))
        module.tool = os.environ['RAFTBLK']
        done = module.run(*sys.argv[1:])
    for op, asked in module.requests:
        print(op, '/'.join(str(asked[key]) for key in ('minor', 'shard') if key in asked))
    sys.stderr.write(done.stderr)
    return done.returncode


if __name__ == '__main__':
    sys.exit(main())
