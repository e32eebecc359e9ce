# SPDX-License-Identifier: GPL-2.0
"""Disks and links that are the limit, and what they allow at best.

An emulated processor is about a hundred times slower than a real one.  These disks and links are
slow too, and a slow clock does the rest.  So the design decides: round trips, flushes and bytes.
Times and speeds are those that the machines see.
"""

import collections
import contextlib
import dataclasses
import itertools

from rblab.lab import Together

# TCP is not to remember earlier connections.  And it misreads the pauses of an emulated machine:
# HyStart takes them for full queues, and a card that has to send two packets at a time stays idle.
TCP = '''set -e
echo 1 >/proc/sys/net/ipv4/tcp_no_metrics_save
echo {hystart} >/sys/module/tcp_cubic/parameters/hystart
echo {segments} >/proc/sys/net/ipv4/tcp_min_tso_segs
'''
SLOW = 4
# These systems take part in few of the usual rows.
ONLY = {'bare': ('even/seqwrite-qd8', 'even/seqwrite-1m'),
        'cached3': ('even/randwrite-qd1', 'even/ext4-append')}


def device(place):
    """The path of a machine's disk; the first has place 0."""
    return f'/dev/vd{chr(ord("a") + place)}'


def block_stats(node, place):
    name = node.disks[place].serial
    return next(one for one in node.monitor('query-blockstats') if one.get('node-name') == name)


def disk_work(node, place):
    """What a disk has done so far, as QEMU counts it."""
    stats = block_stats(node, place)['stats']
    return collections.Counter(read=stats['rd_bytes'], written=stats['wr_bytes'],
                               flushes=stats['flush_operations'])


def set_delay(lab, host_ms):
    """The round trip of all links, by the host's clock."""
    for a, b in itertools.combinations(lab, 2):
        lab.slow(a.number, b.number, delay=host_ms / 2)


def delay_links(lab, round_trip_ms):
    """For connections that are made from now on."""
    set_delay(lab, round_trip_ms * lab.about['slow'])
    for node in lab:
        node.run(TCP.format(hystart=0, segments=44) if round_trip_ms else
                 TCP.format(hystart=1, segments=2))        # the defaults


@dataclasses.dataclass
class Hardware:
    """Three machines.

    disk_ms        what a request or a flush takes, on n1, n2 and n3
    mb_s           what each disk reads and writes together; 0: no limit
    cache          a disk has a volatile cache and no FUA, so a durable write needs a flush
    workloads      its usual rows
    slow           {workload: how many times slower time passes}, where that is not SLOW
    """

    name: str
    workloads: tuple = ('write-fsync',)
    slow: dict = dataclasses.field(default_factory=dict)
    disk_ms: tuple = (5, 5, 5)
    mb_s: int = 6
    round_trip_ms: int = 5
    cache: bool = True

    def describe(self):
        times = self.disk_ms if len(set(self.disk_ms)) > 1 else self.disk_ms[:1]
        return ', '.join([f'disks {" / ".join(map(str, times))} ms',
                          *[f'{self.mb_s} MB/s'] * bool(self.mb_s),
                          'volatile cache without FUA' if self.cache else 'write-through',
                          f'round trip {self.round_trip_ms} ms'])

    # -- in the lab --

    @contextlib.contextmanager
    def disks(self, lab, place):
        """The disks at this place are like this inside.  Outside they are fast."""
        try:
            self.throttle(lab, place)
            self.set_cache(lab, place, 'write through')
            yield
        finally:
            UNLIMITED.throttle(lab, place)
            self.set_cache(lab, place, 'write back')

    def throttle(self, lab, place):
        for node, ms in zip(lab, self.disk_ms):
            node.disks[place].delay(ms * 1000 * lab.about['slow'])
            node.monitor('block_set_io_throttle', id=block_stats(node, place)['qdev'],
                         bps=self.mb_s * 10**6, bps_rd=0, bps_wr=0, iops=0, iops_rd=0, iops_wr=0)

    def set_cache(self, lab, place, mode):
        if not self.cache:
            command = f'echo {mode} >{device(place).replace("/dev/", "/sys/block/")}/cache_type'
            Together([lambda node=node: node.run(command) for node in lab]).join()

    # -- on paper --

    def write_ms(self, durable):
        """The least time until two of the three disks have a write."""
        steps = 2 if durable and self.cache else 1
        own, *others = (ms * steps for ms in self.disk_ms)
        return sorted([own, *(ms + self.round_trip_ms for ms in others)])[1]

    def limit(self, workload):
        """The speed that no system with two copies at once can pass; None on a filesystem.

        It is the lesser of two: the requests in flight over the least time of one, and the bytes
        that a disk takes.  Reads go to the own disk.
        """
        values = workload.values
        if 'iodepth' not in values:
            return None
        size = workload.bytes
        reads = 1 if workload.side == 'read' else int(values.get('rwmixread', 0)) / 100
        ms = reads * self.disk_ms[0] + (1 - reads) * self.write_ms('fsync' in values)
        limits = [int(values['iodepth']) * 1e3 / ms]
        if self.mb_s:
            limits.append(self.mb_s * 1e6 / size)
        return min(limits) * (size / 1e6 if workload.unit == 'MB/s' else 1)

    def account(self, got, requests, asked, done):
        """What a run has cost the disk of n1, and the speed that this disk could keep up.

        A short run may leave work for later, and seem faster than a long one.  So its speed is cut
        down to that at which the disk moves all the bytes, also those that came after the run.

        got: the run's figures; asked: bytes of all its requests; done: disk_work() for them
        """
        share = 1
        if self.mb_s:
            needed = got['iops'] * (done['read'] + done['written']) / requests
            share = self.mb_s * 1e6 / max(needed, self.mb_s * 1e6)
        return {'rate': got['rate'] * share, 'seen_rate': got['rate'],
                'disk_per_byte': done['written'] / asked['written'] if asked['written'] else None,
                'flushes': done['flushes'] / requests}


UNLIMITED = Hardware('unlimited', disk_ms=(0, 0, 0), mb_s=0, round_trip_ms=0)
KINDS = {one.name: one for one in [
    Hardware('even', ('randwrite-qd1', 'write-fsync', 'randwrite-qd32', 'mixed-qd32',
                      'seqwrite-qd8', 'seqwrite-1m', 'ext4-append', 'pgbench'),
             {'randwrite-qd1': 6, 'randwrite-qd32': 10, 'mixed-qd32': 6, 'ext4-append': 8,
              'pgbench': 6}),
    Hardware('write-through', cache=False),
    Hardware('slow-follower', disk_ms=(5, 5, 50)),
    Hardware('slow-own', disk_ms=(50, 5, 5)),
    Hardware('far', ('randwrite-qd32', 'seqwrite-1m'), {'randwrite-qd32': 6, 'seqwrite-1m': 48},
             disk_ms=(1, 1, 1), mb_s=0, round_trip_ms=50),
]}
