# SPDX-License-Identifier: GPL-2.0
"""The rows of the tables: which systems run which workload on which hardware."""

import ext4
import fio
import pgbench
import rejoin

WORKLOADS = {one.name: one for one in [*fio.WORKLOADS, ext4.WORKLOAD, *pgbench.WORKLOADS,
                                       rejoin.WORKLOAD, *fio.THIN]}
# These systems take part in few of the usual rows.
ONLY = {'bare': ('ssd/randwrite-qd32', 'cloud/randwrite-qd32', 'cloud/seqwrite-1m',
                 'even/seqwrite-qd8', 'even/seqwrite-1m'),
        'cached3': ('desktop/randwrite-qd1', 'desktop/ext4-append',
                    'even/randwrite-qd1', 'even/ext4-append')}
# These take minutes each.  The pool's volume has them, and the plain one has their like.
LEFT_OUT = {'encrypted3': ('ssd-slow-own/randwrite-qd32', 'ssd-slow-follower/randwrite-qd32',
                           'cloud-slow-own/write-fsync', 'cloud-slow-follower/write-fsync')}
# Only these systems can run these workloads.
ABLE = {rejoin.WORKLOAD: ('pooled3', 'encrypted3', 'raftblk3'),
        **{one: ('pooled3', 'drbd-thin', 'witness2')
           for one in WORKLOADS.values() if one.needs}}


class Row:
    """A workload on some hardware or None.  slow: {system: how many times slower time passes}"""

    def __init__(self, workload, on, args):
        self.workload, self.hardware, self.seconds = workload, on, args.runtime
        self.name, self.title = workload.name, workload.title
        if on:
            self.name, self.title = f'{on.name}/{self.name}', f'{on.name}: {self.title}'
        self.systems = [system for system in args.systems if self.takes(system, args)]
        self.slow = {system: args.slow or on.slow(workload.name, system)
                     for system in self.systems if on}
        self.distance_ms = on.distance_ms if on else 0
        self.slow_machine = on.slow_machine if on else 0
        # Rows share a running load, unless it uses up its area or leaves a copy behind.
        self.load = self.name if workload.needs or self.slow_machine else workload.name
        # A system starts anew with each of these.  TCP has to learn the distance, and raftblk looks
        # at the disk's cache when it opens it.  After a hand-over, n1 has to lead again.
        self.start = (self.distance_ms, (on.disk.cache, on.disk.has_fua) if on else (),
                      self.name if self.slow_machine == 1 else '')

    def takes(self, system, args):
        if system not in ABLE.get(self.workload, [system]):
            return False
        if args.workloads or not self.hardware:
            return True
        return (self.name in ONLY.get(system, [self.name])
                and self.name not in LEFT_OUT.get(system, ()))

    def about(self):
        """As the JSON file has it."""
        about = {'title': self.title, 'unit': self.workload.unit, 'fio': self.workload.options,
                 'systems': self.systems, 'seconds': self.seconds}
        if self.hardware:
            about.update(limit=self.hardware.limit(self.workload), slow=self.slow)
            if self.hardware.healthy:
                about['healthy'] = f'{self.hardware.healthy}/{self.workload.name}'
        return about


def chosen(args):
    """Unless workloads are named, each hardware has its own."""
    rows = [Row(WORKLOADS[name], on, args) for on in args.hardware or [None]
            for name in args.workloads or (on.workloads if on else fio.USUAL)]
    return [row for row in rows if row.systems]


def in_turns(rows, systems, rounds):
    """Return (round, system, row) of each figure, in the order of measuring.

    Each round begins with another system.  Snapshots come last, because dm-thin copies a chunk
    even after the snapshot that shared it is deleted.
    """
    rows = sorted(rows, key=lambda row: (row.start, row.slow_machine,
                                         list(WORKLOADS).index(row.workload.name)))
    figures = []
    for turn in range(rounds):
        shift = turn % len(systems)
        figures += [(turn + 1, system, row) for system in systems[shift:] + systems[:shift]
                    for row in rows if system in row.systems]
    return sorted(figures, key=lambda figure: figure[2].workload.needs
                  in (fio.SNAPSHOT, fio.SNAPSHOT_UNDER_LOAD))
