# SPDX-License-Identifier: GPL-2.0
"""The tables that performance.md takes from a run on slow hardware."""

import fio
from report import INSTRUCTIONS, instructions, markdown_table, number, share

POOLED, PLAIN, CACHED = 'pooled3', 'encrypted3', 'cached3'
# The names in the first two columns.  The loads have this order.
DISKS = {'ssd': "server's SSD", 'cloud': 'cloud volume', 'desktop': 'desktop SSD, SATA',
         'desktop-nvme': 'desktop SSD, NVMe',
         'ssd-slow-follower': "server's SSD, slow on a peer",
         'ssd-slow-own': "server's SSD, slow on the writer",
         'cloud-slow-follower': 'cloud volume, slow on a peer',
         'cloud-slow-own': 'cloud volume, slow on the writer',
         'far': 'fast, 50 ms away'}
LOADS = {'randwrite-qd1': 'single writes', 'write-fsync': 'writes with fsync',
         'first-write-fsync': 'first writes with fsync',
         'after-snapshot-fsync': 'the same after a snapshot', 'ext4-append': 'ext4 appends',
         'pgbench': 'pgbench', 'pgbench-new': 'pgbench, new volume',
         'pgbench-snapshots': 'pgbench with snapshots', 'seqwrite-1m': 'sequential writes',
         'randwrite-qd32': '32 writes', 'first-write': '32 first writes',
         'first-write-large': 'the same in 250 GiB', 'after-snapshot': '32 writes after a snapshot',
         'randread-qd32': '32 reads', 'mixed-qd32': '32 mixed'}
MOST_OTHERS, MOST_BUSY = 15, 75         # percent
# raftblk writes each of these twice.  A window with clearly less was not in the steady state.
TWICE = 'randwrite-qd1', 'write-fsync', 'randwrite-qd32', 'mixed-qd32'
LEAST_PER_BYTE = 1.9
# Each of these costs a whole chunk.  A window with clearly less has met chunks that were there.
CHUNKS = [one.name for one in fio.THIN]
LEAST_PER_CHUNK_BYTE = 0.9 * fio.CHUNK / 4096


def doubts(report):
    """Yield each reason not to publish the run."""
    def where(field, is_bad):
        return [f'{system} {row}' for row in report.workloads for system in report.systems
                if (value := report.median(system, row, field)) is not None
                and is_bad(value, system, row.partition('/')[2])]

    for why, figures in {
        'not measured': [f'{system} {row}' for system, row, _ in report.missing()],
        'the host had other work': where('others', lambda value, *_: value > MOST_OTHERS),
        'a processor was the limit': where('busy', lambda value, *_: value > MOST_BUSY),
        'work was left for later': where(
            'disk_per_byte', lambda value, system, workload: value < LEAST_PER_BYTE
            and system in (POOLED, PLAIN, CACHED) and workload in TWICE),
        'not each write took a new chunk': where(
            'disk_per_byte', lambda value, _, workload: value < LEAST_PER_CHUNK_BYTE
            and workload in CHUNKS),
    }.items():
        if figures:
            more = f' and {len(figures) - 6} more' if figures[6:] else ''
            yield f'Do not publish this run; {why}: {", ".join(figures[:6])}{more}'


def measured(report, *systems):
    return {row: about for row, about in report.workloads.items()
            if any(report.median(system, row) for system in systems)}


def ratios(report, row, *pairs):
    return [share(ratio) if (ratio := report.ratio(*pair, row)) else '' for pair in pairs]


def speeds(report):
    """The first table of performance.md.  Only a plain volume is measured with the cache."""
    yield ['disks', 'load', 'raftblk / DRBD', 'raftblk / md', 'plain / DRBD']
    for hardware, disks in DISKS.items():
        for workload, load in LOADS.items():
            row = f'{hardware}/{workload}'
            if report.median(POOLED, row):
                yield [disks, load,
                       *ratios(report, row, (POOLED, 'drbd-thin'), (POOLED, 'md'), (PLAIN, 'drbd'))]
                disks = ''
            if report.median(CACHED, row):
                yield ['', 'plain, with `cache=writeback`',
                       *ratios(report, row, (CACHED, 'drbd'), (CACHED, 'md')), '']


def slow_disk(report):
    names = {POOLED: 'in a pool', 'drbd-thin': 'DRBD on thin LVM', PLAIN: 'plain', 'drbd': 'DRBD',
             'md': 'md'}
    yield [': the healthy speed', *names.values()]
    for row, about in measured(report, *names).items():
        if about.get('healthy') in report.workloads:
            yield [about['title'], *(share(report.median(one, row, 'healthy')) for one in names)]


def pool(report):
    yield ['for a write of 4 KiB', 'commits', "DRBD's commits", 'KiB written', 'KiB read']
    for row, about in measured(report, POOLED).items():
        if row.partition('/')[2] in CHUNKS or row in ('ssd/randwrite-qd1', 'ssd/randwrite-qd32'):
            yield [about['title'],
                   *(share(report.median(one, row, 'commits')) for one in (POOLED, 'drbd-thin')),
                   *(number(4 * report.median(POOLED, row, field))
                     for field in ('disk_per_byte', 'read_per_byte'))]


def text(report):
    tables = {'Speed': [*speeds(report)], 'One slow disk': [*slow_disk(report)],
              'A pool': [*pool(report)],
              **{heading: instructions(report.data.get(key, {}))
                 for key, heading in INSTRUCTIONS.items()}}
    return '\n\n'.join(['**For performance.md**', report.conditions(),
                        *(markdown_table(*table) for table in tables.items() if table[1][1:]),
                        *doubts(report)])
