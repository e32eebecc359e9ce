# SPDX-License-Identifier: GPL-2.0
"""The tables that performance.md and the README take from a run on slow hardware."""

import fio
from report import INSTRUCTIONS, instructions, markdown_table, number, share

POOLED, PLAIN = 'pooled3', 'encrypted3'
PEERS = {POOLED: {'drbd-thin': 'DRBD on thin LVM', 'md': 'md'}, PLAIN: {'drbd': 'DRBD', 'md': 'md'}}
NAMES = {POOLED: 'in a pool', PLAIN: 'plain'}
README = ('cloud-slow-own/randwrite-qd32', 'ssd-slow-follower/write-fsync', 'ssd/write-fsync',
          'ssd/pgbench', 'ssd/seqwrite-1m', 'ssd/randwrite-qd32', 'cloud/randread-qd32',
          'cloud/mixed-qd32', 'desktop/randwrite-qd1', 'desktop/first-write-fsync')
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
            and system in (POOLED, PLAIN, 'cached3') and workload in TWICE),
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


def speed(report, system, row):
    rate = report.median(system, row)
    return number(rate) if rate else '-'


def beside_peers(report, system, row, peers):
    return [share(report.ratio(system, peer, row)) for peer in peers]


def speeds(report):
    yield ['', *(cell for system, peers in PEERS.items()
                 for cell in [NAMES[system], *(f'raftblk / {name}' for name in peers.values())]),
           'limit']
    for row, about in measured(report, *PEERS).items():
        yield [about['title'],
               *(cell for system, peers in PEERS.items()
                 for cell in [speed(report, system, row),
                              *beside_peers(report, system, row, peers)]),
               number(about['limit']) if about['limit'] else '-']
        if report.median('cached3', row):
            yield ['the same with `cache=writeback`, a weaker promise', '-', '-', '-',
                   speed(report, 'cached3', row),
                   *beside_peers(report, 'cached3', row, PEERS[PLAIN]), '-']


def slow_disk(report):
    names = {POOLED: NAMES[POOLED], 'drbd-thin': PEERS[POOLED]['drbd-thin'], PLAIN: NAMES[PLAIN],
             **PEERS[PLAIN]}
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


def readme(report):
    yield ['', *(f'raftblk / {name}' for name in PEERS[POOLED].values())]
    for row in README:
        if report.median(POOLED, row):
            yield [report.workloads[row]['title'],
                   *beside_peers(report, POOLED, row, PEERS[POOLED])]


def text(report):
    tables = {'Speed': [*speeds(report)], 'One slow disk': [*slow_disk(report)],
              'A pool': [*pool(report)],
              **{heading: instructions(report.data.get(key, {}))
                 for key, heading in INSTRUCTIONS.items()},
              'For the README': [*readme(report)]}
    return '\n\n'.join(['**For performance.md**', report.conditions(),
                        *(markdown_table(*table) for table in tables.items() if table[1][1:]),
                        *doubts(report)])
