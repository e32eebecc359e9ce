# SPDX-License-Identifier: GPL-2.0
"""Disks and links that are the limit, and what they allow at best.

An emulated processor is about a hundred times slower than a real one, and a slow clock makes up
for that.  So the design decides: round trips, flushes and bytes.
Times and speeds are those that the machines see.
"""

import contextlib
import dataclasses
import itertools
import math

from rblab.lab import Together

import fua

# TCP is not to remember earlier connections.  And it misreads the pauses of an emulated machine:
# HyStart takes them for full queues, and a card that has to send two packets at a time stays idle.
TCP = '''set -e
echo 1 >/proc/sys/net/ipv4/tcp_no_metrics_save
echo {hystart} >/sys/module/tcp_cubic/parameters/hystart
echo {segments} >/proc/sys/net/ipv4/tcp_min_tso_segs
'''
# As Linux treats an NVMe disk
SSD_QUEUES = '''for queue in /sys/block/vd*/queue; do
    echo 0 >$queue/rotational && echo none >$queue/scheduler
done'''
PART = 256 << 10        # a larger request counts as several, as in tests/vm/disk.c
FAR_MS = 10             # TCP has to know a longer round trip from the start of a connection


def device(place):
    """The path of a machine's disk; the first has place 0."""
    return f'/dev/vd{chr(ord("a") + place)}'


def set_cache(lab, place, mode):
    command = f'echo {mode} >{device(place).replace("/dev/", "/sys/block/")}/cache_type'
    Together([lambda node=node: node.run(command) for node in lab]).join()


def set_delay(lab, host_ms):
    """The round trip of all links, by the host's clock."""
    for a, b in itertools.combinations(lab, 2):
        lab.slow(a.number, b.number, delay=host_ms / 2)


def delay_links(lab, round_trip_ms, later=False):
    """For connections that are made from now on.  later: these will get a delay in any case."""
    set_delay(lab, round_trip_ms * lab.about['slow'])
    for node in lab:
        node.run(TCP.format(hystart=0, segments=44) if round_trip_ms or later else
                 TCP.format(hystart=1, segments=2))        # the defaults


@dataclasses.dataclass(frozen=True)
class Disk:
    """A disk as its data sheet has it.  0 means no limit.

    flush_ms    if not 0, it has a volatile cache, so a durable write takes that much longer
    has_fua     then such writes wait side by side; without it, they need flushes, one at a time
    iops        requests a second
    scattered   random writes of 4 KiB a second, if these are fewer
    """

    write_ms: float = 0
    read_ms: float = 0
    flush_ms: float = 0
    mb_s: float = 0
    read_mb_s: float = 0
    iops: int = 0
    scattered: int = 0
    has_fua: bool = False

    @property
    def cache(self):
        """As Linux calls it."""
        return 'write back' if self.flush_ms else 'write through'

    def describe(self):
        return ', '.join([f'write {self.write_ms} ms', f'read {self.read_ms} ms',
                          f'flush {self.flush_ms} ms' if self.flush_ms else 'write-through',
                          *['FUA'] * self.has_fua,
                          *[f'{self.mb_s} MB/s'] * bool(self.mb_s),
                          *[f'{self.scattered or self.iops:,} random writes'] * bool(self.iops)])

    def serve_us(self, size, mb_s):
        return max(math.ceil(size / PART) * per(1e6, self.iops), per(size, mb_s))

    def scattered_us(self):
        return max(per(1e6, self.scattered) - self.serve_us(4096, self.mb_s), 0)

    def model(self, lag=1):
        """struct model of tests/vm/disk.c.  lag: the factor for all times"""
        return [us * lag for us in (
            *(ms * 1e3 for ms in (self.write_ms, self.read_ms, self.flush_ms)),
            per(1e6, self.iops), per(1024, self.mb_s), per(1024, self.read_mb_s),
            self.scattered_us())]

    def write_us(self, workload):
        """How long one of its writes keeps the disk busy."""
        return (self.serve_us(workload.bytes, self.mb_s)
                + self.scattered_us() * (workload.values['rw'] != 'write'))


def per(amount, limit):
    return amount / limit if limit else 0


@dataclasses.dataclass
class Hardware:
    """Three machines.

    workloads   its usual rows: {workload: how many times slower time passes}
    other_slow  {(workload, system): the same}, for a system that is far faster
    lags        how many times as slow the disks of n1, n2 and n3 are
    healthy     the name of the same hardware without a slow disk
    """

    name: str
    disk: Disk
    round_trip_ms: float
    workloads: dict
    other_slow: dict = dataclasses.field(default_factory=dict)
    lags: tuple = (1, 1, 1)
    healthy: str = ''

    def describe(self):
        return '; '.join([self.disk.describe(),
                          *(f'{lag} times as slow on n{number}'
                            for number, lag in enumerate(self.lags, 1) if lag > 1),
                          f'round trip {self.round_trip_ms} ms'])

    def with_slow_disk(self, whose, number, workloads):
        """The same, but the disk of machine @number is ten times as slow."""
        return dataclasses.replace(
            self, name=f'{self.name}-slow-{whose}', healthy=self.name, other_slow={},
            workloads={name: self.workloads[name] for name in workloads},
            lags=tuple(10 if one == number else 1 for one in (1, 2, 3)))

    @property
    def slow_machine(self):
        """The number of the machine with a slow disk, or 0."""
        return self.lags.index(max(self.lags)) + 1 if max(self.lags) > 1 else 0

    # -- in the lab --

    @property
    def distance_ms(self):
        """The round trip outside of delays()."""
        return self.round_trip_ms if self.round_trip_ms > FAR_MS else 0

    def slow(self, workload, system):
        if self.healthy and workload not in self.workloads:
            return KINDS[self.healthy].slow(workload, system)
        return (self.other_slow.get((workload, system)) or self.workloads.get(workload)
                or max(self.workloads.values()))

    @contextlib.contextmanager
    def cache(self, lab, place):
        """Outside, the disks at this place have a volatile cache.  Start the system inside."""
        with contextlib.ExitStack() as undo:
            set_cache(lab, place, self.disk.cache)
            undo.callback(set_cache, lab, place, 'write back')
            if self.disk.has_fua:
                undo.enter_context(fua.claimed(lab, device(place)))
            yield

    @contextlib.contextmanager
    def delays(self, lab, place, stays_slow=False):
        """Outside, the disks at this place are fast.  The clock must not change inside.

        stays_slow: the slow disk stays so until the end of the next delays(), and works nothing off
        """
        slow = lab.about['slow']
        set_delay(lab, self.round_trip_ms * slow)
        for node, lag in zip(lab, self.lags):
            node.disks[place].model(us * slow for us in self.disk.model(lag))
            if self.disk.has_fua:
                fua.set_delay(node, self.disk.flush_ms * lag)
        try:
            yield
        finally:
            for node in lab:
                if not (stays_slow and node.number == self.slow_machine):
                    node.disks[place].model(Disk().model())
                if self.disk.has_fua:
                    fua.set_delay(node, 0)
            set_delay(lab, self.distance_ms * slow)

    # -- on paper --

    def write_ms(self, durable):
        """The least time until two of the three disks have a write."""
        own, *others = ((self.disk.write_ms + self.disk.flush_ms * durable) * lag
                        for lag in self.lags)
        return sorted([own, *(ms + self.round_trip_ms for ms in others)])[1]

    def read_ms(self):
        own, *others = (self.disk.read_ms * lag for lag in self.lags)
        return min(own, min(others) + self.round_trip_ms)

    def limit(self, workload):
        """The best speed of a system that writes in place and waits for two copies, or None.

        It is the lesser of two: the requests in flight over the least time of one, and what the
        disks can serve.  Each disk gets all writes, and its share of the reads.
        """
        if not workload.is_raw:
            return None
        disk, writes, reads = self.disk, workload.writes, 1 - workload.writes
        ms = reads * self.read_ms() + writes * self.write_ms('fsync' in workload.values)
        read_us = disk.serve_us(workload.bytes, disk.read_mb_s) / sum(1 / lag for lag in self.lags)
        serve_us = writes * disk.write_us(workload) + reads * read_us
        return 1e6 / max(ms * 1e3 / workload.depth, serve_us) * workload.scale

    def overloads(self, workload):
        """Do more writes come at the best speed than the slow disk can take?"""
        if not self.slow_machine or not workload.is_raw:
            return False
        writes = self.limit(workload) / workload.scale * workload.writes
        return writes * self.disk.write_us(workload) * max(self.lags) > 1e6


SSD = Disk(0.4, 1.6, mb_s=175, read_mb_s=325, iops=45_000, scattered=10_000)   # 1/20 of an NVMe
CLOUD = Disk(0.7, 0.6, mb_s=131, read_mb_s=131, iops=3000)
SLOW_DISK = Disk(5, 5, 5, mb_s=6, read_mb_s=6)
ONE_AT_A_TIME = 'randwrite-qd1', 'write-fsync', 'ext4-append', 'pgbench'
THIN_FSYNC = 'first-write-fsync', 'after-snapshot-fsync'
BESIDE_SLOW_DISK = 'write-fsync', 'randwrite-qd32'
ON_SSD = Hardware(
    'ssd', SSD, 1,
    {**dict.fromkeys([*ONE_AT_A_TIME, 'pgbench-new', 'pgbench-snapshots'], 48),
     **dict.fromkeys(THIN_FSYNC, 32),
     'seqwrite-1m': 48, 'randwrite-qd32': 52, 'mixed-qd32': 64, 'randread-qd32': 96,
     'first-write': 12, 'after-snapshot': 10, 'first-write-large': 16},
    {('mixed-qd32', 'md'): 96, ('randwrite-qd32', 'md'): 72})
ON_CLOUD = Hardware(
    'cloud', CLOUD, 0.3,
    {**dict.fromkeys(ONE_AT_A_TIME, 64), 'seqwrite-1m': 36, 'randwrite-qd32': 16,
     'mixed-qd32': 28, 'randread-qd32': 48, 'rejoin': 24},
    {('randwrite-qd32', 'md'): 22})
ON_DESKTOP = Hardware(      # SATA
    'desktop', dataclasses.replace(SSD, flush_ms=20), 1,
    {**dict.fromkeys(['randwrite-qd1', *THIN_FSYNC], 4), 'ext4-append': 6, 'randwrite-qd32': 10},
    {('randwrite-qd1', 'md'): 48, ('randwrite-qd1', 'cached3'): 48, ('randwrite-qd32', 'md'): 72})
ALL = [
    ON_SSD, ON_CLOUD, ON_DESKTOP,
    dataclasses.replace(ON_DESKTOP, name='desktop-nvme',
                        disk=dataclasses.replace(ON_DESKTOP.disk, has_fua=True),
                        workloads={name: slow for name, slow in ON_DESKTOP.workloads.items()
                                   if name != 'after-snapshot-fsync'}),
    # DRBD has no third machine, so the slow follower is n2.
    ON_SSD.with_slow_disk('follower', 2, BESIDE_SLOW_DISK),
    ON_CLOUD.with_slow_disk('follower', 2, BESIDE_SLOW_DISK),
    ON_SSD.with_slow_disk('own', 1, BESIDE_SLOW_DISK),
    ON_CLOUD.with_slow_disk('own', 1, [*BESIDE_SLOW_DISK, 'randread-qd32']),
    Hardware('far', Disk(1, 1, 1), 50, {'randwrite-qd32': 6, 'seqwrite-1m': 40}),
]
# These are like no real disk, so they run only if they are named.
OTHERS = [
    Hardware('even', SLOW_DISK, 5,
             {**dict.fromkeys(ONE_AT_A_TIME, 6), 'randwrite-qd32': 10, 'mixed-qd32': 6,
              'seqwrite-qd8': 4, 'seqwrite-1m': 4}),
    Hardware('write-through', dataclasses.replace(SLOW_DISK, flush_ms=0), 5, {'write-fsync': 4}),
]
KINDS = {one.name: one for one in ALL + OTHERS}
