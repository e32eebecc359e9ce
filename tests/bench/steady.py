# SPDX-License-Identifier: GPL-2.0
"""Measures a workload in its steady state, on one hardware after the other.

raftblk applies writes later, in batches, so a short run would flatter it.  Here the load begins on
fast disks, and goes on without a pause.  A hardware gets its window when a batch is under way.
The load logs each request, and the figures come from those in the window.
"""

import statistics
import time

import clock
import fio
import lagging
import meter
import pgbench

RAMP_SLOW = 6           # so that raftblk does not take a pause of the host for the end of the load
SETTLE_TRIPS = 8        # round trips in which TCP finds its speed
SLICE = 32              # writes of 4 KiB that apply may gather on a thin volume
SINGLES = 64            # the least of them in a window at depth 1
THIN_SINGLES = 256      # the same for new chunks: the writes after which apply tries without slices
THIN_SECONDS = 1        # the period of a thin pool's own commits, and of its volumes' checkpoints
SETTLE_READS = 1024     # in which a system finds out how to share them among its disks
PGBENCH_RAMP = 8 << 20  # for all systems alike: the first change of a page logs all of it


def rate(ends, depth, period):
    """Requests a second, over a multiple of the period.

    Requests end in clumps.  So this takes the mean time of `depth` spans, each one request later.
    """
    count = (len(ends) - depth) // period * period
    if count <= 0:
        raise ValueError(f'only {len(ends)} requests have ended in the window')
    return count / statistics.fmean(ends[first + count] - ends[first] for first in range(depth))


def figures(log, workload, window, period):
    """log: (time of its end, microseconds) of each request"""
    inside = sorted(one for one in log if window.begin.time < one[0] <= window.end.time)
    iops = rate([end for end, _ in inside], workload.depth, period)
    times = sorted(us for _, us in inside)
    return {'rate': iops * workload.scale, 'iops': iops, 'ops': len(times), 'max_us': times[-1],
            **{field: times[int(len(times) * float(percent) / 100)]
               for field, percent in fio.PERCENTILES.items()},
            **window.figures(len(times))}


class Run:
    """One workload on one system.  It begins when all that was written before is applied."""

    def __init__(self, system, place, workload, size, offset):
        self.system, self.place, self.workload = system, place, workload
        self.size, self.offset = size, offset       # of the working area
        self.batch = system.batch() if workload.writes else 0
        self.gauge = self.load = None

    def is_queued(self):
        """Are so many requests under way that the disks always have work?"""
        return self.workload.is_raw and (self.workload.depth > 1 or self.cache_bytes())

    def cache_bytes(self):
        fills = self.workload.is_raw and 'fsync' not in self.workload.values
        return self.system.cache_bytes if fills and self.workload.writes else 0

    def takes_whole_batches(self, row):
        return self.batch and self.is_queued() and row.hardware.disk.mb_s

    def period(self, row):
        """The number of requests after which all repeats."""
        depth = self.workload.depth
        if self.takes_whole_batches(row):
            return max(self.workload.requests_to_write(self.batch), depth)
        return SLICE if self.batch and self.workload.is_raw and not self.is_queued() else depth

    def least_requests(self, row):
        """The least number of requests that a window has to count."""
        if self.is_queued() or not self.workload.is_raw:
            return self.period(row)
        if self.workload.needs:
            return THIN_SINGLES if self.batch else SLICE
        return SINGLES if self.batch else self.period(row)

    def least_seconds(self):
        """Of the machines' time.  DRBD's thin pool commits for each of fio's writes anyway."""
        is_periodic = self.workload.needs and (self.batch or not self.workload.is_raw)
        return THIN_SECONDS if is_periodic else 0

    def settling_bytes(self):
        """Queues and the cache have to fill.  So has the backlog, if apply is the slower part."""
        if not self.workload.writes:
            return SETTLE_READS * self.workload.bytes if self.is_queued() else self.workload.bytes
        size = self.workload.depth * self.workload.bytes
        if self.cache_bytes() or (self.workload.needs and self.is_queued()):
            size += self.cache_bytes() + self.batch
        return max(size, round(self.system.adapts_bytes / self.workload.writes))

    def wait(self, condition):
        self.gauge.wait(lambda now: self.load.ended() or condition(now), 'the load to get on')
        if self.load.ended():
            raise fio.FioError(f'the load has ended with {self.load.rc}: {self.load.err}')

    def wait_bytes(self, since, size):
        self.wait(lambda now: now.read + now.written >= since.read + since.written + size)

    def ramp(self, row):
        """Apply ends a batch before the next one is full.  A short window must not fall there."""
        least = max(self.batch, PGBENCH_RAMP if self.workload in pgbench.WORKLOADS else 0)
        if self.batch and not self.takes_whole_batches(row):
            self.wait(lambda now: now.written >= least
                      and now.written % self.batch < self.batch / 2)
        else:
            self.wait(lambda now: now.written >= least)

    def overflow(self, row):
        """Return what became of a slow copy.  The processors may be the limit meanwhile."""
        if not (self.batch and row.hardware.overloads(self.workload)):
            return None
        lab, on = self.system.lab, row.hardware
        with clock.slowed(lab, on.slow(lagging.BURST.name, self.system.name) // 2,
                          row.distance_ms), on.delays(lab, self.place, stays_slow=True):
            return lagging.overflow(self.system, lab.node(on.slow_machine), self.gauge, self.size,
                                    self.offset)

    def settle(self, row):
        begin = self.gauge.read()
        self.system.lab.sleep(SETTLE_TRIPS * row.hardware.round_trip_ms / 1e3)
        self.wait_bytes(begin, self.settling_bytes())

    def watch(self, row):
        """Return a window on the first machine whose disk is not slow."""
        node = self.system.lab.node(2 if row.hardware.slow_machine == 1 < self.system.nodes else 1)
        offset = self.system.commit_offset(node)
        if offset is not None:
            node.disks[self.place].watch(offset)
        return meter.Window(self.gauge, node, self.place, offset is not None)

    def window(self, row):
        """Return the window, and what became of a slow copy."""
        lab, window = self.system.lab, self.watch(row)
        if self.workload.needs == fio.SNAPSHOT_UNDER_LOAD:
            self.ramp(row)
            self.system.snapshot()
        self.ramp(row)
        slow_copy = self.overflow(row)
        requests = self.least_requests(row) + 2 * self.workload.depth
        with clock.slowed(lab, row.slow[self.system.name], row.distance_ms), \
                row.hardware.delays(lab, self.place):
            self.system.slow_links()
            self.settle(row)
            with window:
                time.sleep(row.seconds * (1 if self.workload.is_raw else 2))
                self.wait_bytes(window.begin, requests * self.workload.bytes)
                self.wait(lambda now: now.time >= window.begin.time + self.least_seconds())
        return window, slow_copy

    def measure(self, device, rows, start, stop):
        """Return the figures of each row.  start() returns the load, and stop(load) its log."""
        with meter.Gauge(self.system.front, device) as self.gauge:
            self.load = start()
            try:
                self.wait(lambda now: now.written if self.workload.writes else now.read)
                distance = rows[0].distance_ms
                with clock.slowed(self.system.lab, clock.USUAL if distance else RAMP_SLOW,
                                  distance):
                    windows = [self.window(row) for row in rows]
                log = stop(self.load)
            finally:
                self.load.kill()
        if self.workload in fio.STRIDING and len(log) * fio.CHUNK > self.size:
            raise ValueError('the writes have used up the chunks; take a larger SIZE')
        return [{**figures(log, self.workload, window, self.period(row)), 'slow_copy': slow_copy}
                for row, (window, slow_copy) in zip(rows, windows)]
