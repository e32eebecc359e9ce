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
import meter
import pgbench

RAMP_SLOW = 6           # so that raftblk does not take a pause of the host for the end of the load
SETTLE_TRIPS = 8        # round trips in which TCP finds its speed
SINGLES = 64            # writes of 4 KiB, during which apply writes five whole slices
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

    def __init__(self, system, place, workload, size):
        self.system, self.place, self.workload, self.size = system, place, workload, size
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
        return SINGLES if self.batch and self.workload.is_raw and not self.is_queued() else depth

    def wait(self, condition):
        self.gauge.wait(lambda now: self.load.ended() or condition(now), 'the load to get on')
        if self.load.ended():
            raise fio.FioError(f'the load has ended with {self.load.rc}: {self.load.err}')

    def wait_bytes(self, since, size):
        self.wait(lambda now: now.read + now.written >= since.read + since.written + size)

    def ramp(self, row):
        """Apply rests in the last fifth of each batch.  A short window must not fall there."""
        least = max(self.batch, PGBENCH_RAMP if self.workload is pgbench.WORKLOAD else 0)
        if self.batch and not self.takes_whole_batches(row):
            self.wait(lambda now: now.written >= least
                      and now.written % self.batch < self.batch / 2)
        else:
            self.wait(lambda now: now.written >= least)

    def settle(self, row):
        """Queues and the cache have to fill.  So has the backlog, if apply is the slower part."""
        begin, size = self.gauge.read(), self.workload.depth * self.workload.bytes
        if self.cache_bytes() or self.workload in fio.THIN:
            size += self.cache_bytes() + self.batch
        self.system.lab.sleep(SETTLE_TRIPS * row.hardware.round_trip_ms / 1e3)
        self.wait_bytes(begin, size)

    def window(self, row):
        depth, lab = self.workload.depth, self.system.lab
        self.ramp(row)
        with row.hardware.cache(lab, self.place), \
                clock.slowed(lab, row.slow[self.system.name], row.distance_ms), \
                row.hardware.delays(lab, self.place):
            self.settle(row)
            with meter.Window(self.gauge, self.system.front, self.place) as window:
                time.sleep(row.seconds * (1 if self.workload.is_raw else 2))
                self.wait_bytes(window.begin, (self.period(row) + 2 * depth) * self.workload.bytes)
        return window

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
        if self.workload in fio.THIN and len(log) * fio.CHUNK > self.size:
            raise ValueError('the writes have used up the chunks; take a larger SIZE')
        return [figures(log, self.workload, window, self.period(row))
                for row, window in zip(rows, windows)]
