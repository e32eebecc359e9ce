# SPDX-License-Identifier: GPL-2.0
"""Counts the instructions of a request, in machines that run in an emulator that counts."""

import bisect
import collections

from rblab import Lab

import fio

SIZES = {'size': '64M', 'log': '64M'}


class Symbols:
    """Names of the addresses of a machine's kernel."""

    def __init__(self, node):
        found = []
        for line in node.run('cat /proc/kallsyms', timeout=120).out.splitlines():
            address, kind, name, *module = line.split()
            if kind in 'tTwW':
                found.append((int(address, 16), name, module[0] if module else '[kernel]'))
        self.found = sorted(found)
        self.addresses = [symbol[0] for symbol in self.found]

    def name(self, address):
        """(function, module)"""
        at = bisect.bisect_right(self.addresses, address) - 1
        return self.found[at][1:] if at >= 0 else ('programs', '[user]')


class Profile:
    """One system on machines of its own."""

    def __init__(self, kind, requests):
        self.system, self.requests = kind(SIZES), requests
        self.lab = Lab(f'profile-{kind.name}', nodes=kind.nodes, smp=1, bench=True, counted=True,
                       volatile=False, disk='1M', mem=768)

    def run(self, workloads):
        """Yield (workload, {machine: {(function, module): instructions per request}}, bytes
        written to n1's lower device per byte)."""
        with self.lab as lab:
            for node in lab:
                node.run(f'modprobe brd rd_nr=1 rd_size={self.system.lower_size() >> 10}')
            self.system.use(lab, '/dev/ram0')
            device = self.system.start(make=True)
            # These writes pass through raftblk's log, so the RAM disk has its pages afterwards.
            fio.fill(self.system.front, device, SIZES['size'], block='32k')
            self.system.settle()
            symbols = {node.name: Symbols(node) for node in lab}
            for workload in workloads:
                yield workload, *self.cost(device, workload, symbols)
            self.system.stop()

    def cost(self, device, workload, symbols):
        requests = self.requests * workload.many
        few, some, _ = self.count(device, workload, requests // 4)
        many, all_, written = self.count(device, workload, requests)
        cost = {}
        for name, table in symbols.items():
            cost[name] = collections.Counter()
            for address in all_[name]:
                cost[name][table.name(address)] += (
                    (all_[name][address] - some[name][address]) / (many - few))
        return cost, written

    def count(self, device, workload, requests):
        """(requests, {machine: {address: instructions}}, bytes written per byte), with work left
        for later."""
        written = self.system.written()
        before = {node.name: node.instructions() for node in self.lab}
        got = fio.run_requests(self.system.front, device, workload, SIZES['size'], requests)
        self.system.settle()
        after = {node.name: node.instructions() for node in self.lab}
        for name, counts in after.items():
            counts.subtract(before[name])
        return got['ops'], after, (self.system.written() - written) / got['bytes']


def total(cost):
    return sum(sum(functions.values()) for functions in cost.values())
