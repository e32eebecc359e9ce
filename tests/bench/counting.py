# SPDX-License-Identifier: GPL-2.0
"""Counts the instructions of a request, in machines that run in an emulator that counts."""

import bisect
import collections
import contextlib
import dataclasses
import re

from rblab import Lab
from rblab.lab import Together

import fio
import hardware
import threads

AREA = {'ram': '64M', 'disk': '1G'}
SLOW = 16           # so that few timer interrupts and heartbeats fall into a request
USER = 1            # the address that stands for all code of programs
AFTERWARDS = 0.8    # seconds in which raftblk does what it has left for later


class Symbols:
    """Names of the addresses of a machine's kernel."""

    def __init__(self, node):
        found, self.address = [], {}
        listed = node.run('cp /proc/kallsyms /tmp && cat /tmp/kallsyms', timeout=120).out
        for line in listed.splitlines():
            address, kind, name, *module = line.split()
            self.address[name] = int(address, 16)
            if kind in 'tTwW':
                found.append((int(address, 16), name, module[0] if module else '[kernel]'))
        self.found = sorted(found)
        self.addresses = [symbol[0] for symbol in self.found]

    def name(self, address):
        """(function, module)"""
        at = bisect.bisect_right(self.addresses, address) - 1
        return self.found[at][1:] if at >= 0 else ('programs', '[user]')


@dataclasses.dataclass
class Cost:
    """Instructions per request.

    functions   {machine: {(function, module): instructions}}
    threads     {machine: {thread: instructions}}
    written     bytes written to the lower device of n1 per byte, or 0
    """

    functions: dict
    threads: dict
    written: float = 0

    def total(self):
        return sum(sum(functions.values()) for functions in self.functions.values())

    def busiest(self):
        """(instructions, name) of the busiest thread of all machines."""
        return max(((count, f'{name} on {machine}') for machine, named in self.threads.items()
                    for name, count in named.items() if name not in threads.NO_THREADS),
                   default=(0, 'none'))

    def enter(self, tables, system, workload):
        """tables: {key of report.INSTRUCTIONS: {title: {system: instructions}}}"""
        worker = max((count for name, count in self.threads['n1'].items()
                      if re.match(r'raftblk\d', name)), default=0)
        for key, count in (('instructions', self.total()), ('busiest', self.busiest()[0]),
                           ('worker', worker)):
            if count:
                tables.setdefault(key, {}).setdefault(workload.title, {})[system.name] = count


def per_request(short, long, requests):
    """What the long run has cost more, for each of its further requests."""
    return collections.Counter({key: (long[key] - short[key]) / requests
                                for key in long.keys() | short.keys()})


class Profile:
    """Systems on RAM disks or virtual ones.  They share the machines, but take turns."""

    def __init__(self, kinds, requests, lower='ram'):
        self.requests, self.size, self.on_ram = requests, AREA[lower], lower == 'ram'
        self.systems = [kind({'size': self.size, 'log': '64M'}) for kind in kinds]
        self.symbols, self.threads = {}, {}     # by machine
        sizes = {system.name: system.lower_size() for system in self.systems}
        storage = ({'volatile': False, 'mem': 544 + (sum(sizes.values()) >> 20)} if self.on_ram
                   else {'extra_disks': sizes, 'mem': 1024})
        self.lab = Lab(f'profile-{kinds[0].name}', nodes=max(kind.nodes for kind in kinds),
                       smp=1, bench=True, counted=True, disk='1M', slow=SLOW,
                       append='transparent_hugepage=never', **storage)

    def run(self, usual, own=None):
        """Yield (system, workload, Cost).  own: {name: workloads} of systems that run others."""
        with self.machines():
            for system in self.systems:
                workloads = (own or {}).get(system.name, usual)
                device = system.start()
                if self.on_ram and any(workload.side != 'write' for workload in workloads):
                    fio.fill(system.front, device, self.size)
                system.warm_up(device, self.size, 0)
                for workload in workloads:
                    yield system, workload, self.cost(system, device, workload)
                system.stop()

    @contextlib.contextmanager
    def machines(self):
        """Inside, all systems are made, and down."""
        with self.lab as lab:
            Together([lambda node=node: self.make_disks(node) for node in lab]).join()
            for number, system in enumerate(self.systems):
                system.use(lab, f'/dev/ram{number}' if self.on_ram else hardware.device(number + 1))
                if not self.on_ram:
                    hardware.set_cache(lab, number + 1, 'write through')
                system.start(make=True)
                system.stop()
            Together([lambda node=node: self.learn_names(node) for node in lab]).join()
            yield lab

    def make_disks(self, node):
        """A RAM disk gets a page when that is first written.  No request is to pay for this."""
        if not self.on_ram:
            node.run(hardware.SSD_QUEUES)
            return
        size = max(system.lower_size() for system in self.systems)
        node.run(f'modprobe brd rd_nr={len(self.systems)} rd_size={size >> 10}')
        for number, system in enumerate(self.systems):
            node.run(['blkdiscard', '-z', '-l', str(system.lower_size()), f'/dev/ram{number}'])

    def learn_names(self, node):
        self.symbols[node] = Symbols(node)
        self.threads[node] = threads.Threads(node, self.symbols[node])

    def cost(self, system, device, workload):
        few = workload.requests(self.requests // 4)
        many = max(workload.requests(self.requests), 2 * few)
        fio.run_requests(system.front, device, workload, self.size, few)    # these cost more
        system.drain(device)
        system.wait_level()
        if workload.side == 'mixed' and system.batch():
            # A read costs more the more writes are pending, so count all of the second batch.
            few = workload.requests_to_write(system.batch())
            many = 2 * few
        few, short, _ = self.count(system, device, workload, few)
        many, long, written = self.count(system, device, workload, many)
        cost = Cost({}, {}, written)
        for node in system.members:
            blocks, accounts = (per_request(a, b, many - few)
                                for a, b in zip(short[node], long[node]))
            del blocks[USER]    # fio spins to calibrate its clock, as fast as the host lets it
            functions = cost.functions[node.name] = collections.Counter()
            for address, count in blocks.items():
                functions[self.symbols[node].name(address)] += count
            cost.threads[node.name] = threads.by_name(accounts, self.threads[node].name)
        return cost

    def so_far(self, system):
        return {node: (node.instructions(), self.threads[node].accounts())
                for node in system.members}

    def count(self, system, device, workload, requests):
        """(requests, {machine: instructions by address and by account}, bytes written per byte).

        Work that is left for later counts.  The question whether it is done does not, unless the
        answer is no.
        """
        written, before = system.written(), self.so_far(system)
        got = fio.run_requests(system.front, device, workload, self.size, requests)
        system.drain(device)
        self.lab.sleep(AFTERWARDS if system.batch() else 0)
        after = self.so_far(system)
        if not system.level():
            system.wait_level()
            after = self.so_far(system)
        return (got['ops'],
                {node: [b - a for a, b in zip(before[node], after[node])] for node in after},
                (system.written() - written) / got['bytes'])
