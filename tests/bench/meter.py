# SPDX-License-Identifier: GPL-2.0
"""Readings of a running lab, and what has happened between two of them."""

import collections
import os
import time

TICK = os.sysconf('SC_CLK_TCK')
# It starts no process for a reading, because that would hold up the requests.
GAUGE = 'while read; do read -a n <{stat}; echo $EPOCHREALTIME ${{n[2]}} ${{n[6]}}; done'
POLL = 0.3      # seconds of the host

Traffic = collections.namedtuple('Traffic', 'time read written')


class Gauge:
    """A context that tells a machine's time, and the bytes that a device has got inside."""

    def __init__(self, node, device):
        self.lab, self.zero = node.lab, Traffic(0, 0, 0)
        stat = f'/sys/class/block/{os.path.basename(device)}/stat'
        self.shell = node.spawn(['bash', '-c', GAUGE.format(stat=stat)])
        self.lines = self.shell.lines(300)

    def __enter__(self):
        self.zero = self.read()
        return self

    def __exit__(self, *_):
        self.shell.close_stdin()

    def read(self):
        self.shell.write('\n')
        now, read, written = next(self.lines, '').split()
        return Traffic(float(now), int(read) * 512 - self.zero.read,
                       int(written) * 512 - self.zero.written)

    def wait(self, condition, what):
        """Return the first reading that meets the condition."""
        return self.lab.wait(lambda: condition(now := self.read()) and now,
                             100 / self.lab.about['slow'], what, POLL)


def cpu_seconds(pid):
    with open(f'/proc/{pid}/stat', encoding='ascii') as stat:
        fields = stat.read().rpartition(')')[2].split()
    return (int(fields[11]) + int(fields[12])) / TICK


def costs(lab):
    """What the machines have used so far."""
    links = lab.net.stats().values()
    return {'cpu_us': sum(cpu_seconds(node.process.pid()) for node in lab) * 1e6,
            'frames': sum(link['frames'] for link in links),
            'wire_bytes': sum(link['bytes'] for link in links)}


def growth(before, after, per=1):
    return {name: (value - before[name]) / per for name, value in after.items()}


def busy_seconds(node):
    """A processor is busy while its thread runs on the host, and while it waits for its turn."""
    thread = node.monitor('query-cpus-fast')[0]['thread-id']
    with open(f'/proc/{thread}/schedstat', encoding='ascii') as stat:
        return sum(map(int, stat.read().split()[:2])) / 1e9


def spare_seconds(lab):
    """The time in which the host's processors were idle, or worked for this lab."""
    with open('/proc/stat', encoding='ascii') as stat:
        idle = sum(map(int, stat.readline().split()[4:6])) / TICK
    own = [os.getpid(), *(process.pid() for process in lab.processes().values())]
    return idle + sum(cpu_seconds(pid) for pid in own if pid)


def disk_work(node, place):
    """What a disk has done so far, as QEMU counts it."""
    stats = next(one['stats'] for one in node.monitor('query-blockstats')
                 if one.get('node-name') == node.disks[place].serial)
    return {'read': stats['rd_bytes'], 'written': stats['wr_bytes'],
            'flushes': stats['flush_operations'], 'commits': node.disks[place].watched()}


class Window:
    """The time that counts, as a context.  It watches one disk of one machine.

    has_pool: the disk counts the commits of a thin pool
    """

    def __init__(self, gauge, node, place, has_pool=False):
        self.gauge, self.node, self.place, self.has_pool = gauge, node, place, has_pool
        self.slow = self.begin = self.end = self.before = self.after = None

    def counters(self):
        lab = self.node.lab
        return {'disk': disk_work(self.node, self.place), 'costs': costs(lab),
                'busy': {node: busy_seconds(node) for node in lab},
                'host': {'seconds': time.monotonic(), 'spare': spare_seconds(lab)}}

    def __enter__(self):
        self.slow = self.node.lab.about['slow']
        self.begin, self.before = self.gauge.read(), self.counters()
        return self

    def __exit__(self, *_):
        self.end, self.after = self.gauge.read(), self.counters()

    def growth(self, kind, per=1):
        return growth(self.before[kind], self.after[kind], per)

    def figures(self, requests):
        host, disk = self.growth('host'), self.growth('disk')
        written = self.end.written - self.begin.written
        return {**self.growth('costs', requests), 'slow': self.slow,
                'busy': 100 * max(self.growth('busy', host['seconds']).values()),
                'others': 100 * max(1 - host['spare'] / host['seconds'] / os.cpu_count(), 0),
                'disk_per_byte': disk['written'] / written if written else None,
                'read_per_byte': disk['read'] / written if written else None,
                'flushes': disk['flushes'] / requests,
                'commits': disk['commits'] / requests if self.has_pool else None}
