# SPDX-License-Identifier: GPL-2.0
"""The instructions of each thread of a machine, from the accounts of tests/vm/count.c."""

import collections
import re
import struct

TASK, WORK = 1, 2       # kinds of account; the third is for the interrupts
FUNCTION_AT = 24        # in struct work_struct
KERNEL_THREAD = re.compile(r'raftblk\d|md\d|drbd_|kworker/|ksoftirqd/')
# Real machines spread these over their processors, so they set no ceiling.
NO_THREADS = INTERRUPTS, IDLE, REST = 'interrupts', 'idle', 'programs and the rest'
SMALL = 1 / 1000        # of all instructions: such an account is not worth a name


class Threads:
    """A work item counts as a thread, and has the name of its function."""

    def __init__(self, node, symbols):
        self.node, self.symbols = node, symbols
        self.path = f'{node.folder}/instructions.threads'
        self.name_at = self.memory(symbols.address['init_task'], 8192).index(b'swapper/0')
        with open(self.path, 'r+b') as file:
            file.write(struct.pack('Q', symbols.address['process_one_work']))

    def memory(self, address, size):
        path = f'{self.node.folder}/excerpt'
        self.node.monitor('memsave', val=address - (1 << 64), size=size, filename=path)
        with open(path, 'rb') as file:
            return file.read()

    def accounts(self):
        """{(kind, address): instructions so far}"""
        with open(self.path, 'rb') as file:
            found = collections.Counter({(kind, address): count for address, kind, count
                                         in struct.iter_unpack('3Q', file.read()[8:]) if kind})
        if len({kind for (kind, _), count in found.items() if count}) < 3:
            raise ValueError('tests/vm/count.c does not see how this kernel changes threads')
        return found

    def name(self, kind, address):
        if kind == WORK:
            function, = struct.unpack('Q', self.memory(address + FUNCTION_AT, 8))
            return f'{self.symbols.name(function)[0]}()'
        if kind != TASK:
            return INTERRUPTS
        name = self.memory(address + self.name_at, 16).split(b'\0')[0].decode(errors='replace')
        return name if KERNEL_THREAD.match(name) else IDLE if name == 'swapper/0' else REST


def by_name(accounts, name_of):
    """{name: instructions}.  Further threads of one name are numbered."""
    named, seen = collections.Counter(), collections.Counter()
    least = accounts.total() * SMALL
    for account, count in accounts.most_common():
        name = name_of(*account) if count > least else REST
        seen[name] += 1
        named[name if seen[name] == 1 or name in NO_THREADS else f'{name} {seen[name]}'] += count
    return named
