# SPDX-License-Identifier: GPL-2.0
"""The tables that performance.md and the README take from a run on slow hardware."""

from report import INSTRUCTIONS, instructions, markdown_table, number, share

OURS = 'encrypted3'
PEERS = {'md': 'md', 'drbd': 'DRBD'}
README = ('slow-follower/write-fsync', 'ssd/write-fsync', 'ssd/pgbench', 'ssd/seqwrite-1m',
          'ssd/randwrite-qd32', 'cloud/mixed-qd32', 'desktop/randwrite-qd1')
POOL = 'randwrite-qd1', 'randwrite-qd32', 'first-write', 'after-snapshot'
MOST_OTHERS, MOST_BUSY = 15, 75         # percent
# raftblk writes each of these twice.  A window with clearly less was not in the steady state.
TWICE = 'randwrite-qd1', 'write-fsync', 'randwrite-qd32', 'mixed-qd32'
LEAST_PER_BYTE = 1.9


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
            and system in (OURS, 'cached3', 'pooled3') and workload in TWICE),
    }.items():
        if figures:
            more = f' and {len(figures) - 6} more' if figures[6:] else ''
            yield f'Do not publish this run; {why}: {", ".join(figures[:6])}{more}'


def measured(report, system):
    return {row: about for row, about in report.workloads.items() if report.median(system, row)}


def beside_peers(report, system, row):
    return [share(report.ratio(system, peer, row)) for peer in PEERS]


def speeds(report):
    yield ['', 'raftblk', *(f': {name}' for name in [*PEERS.values(), 'limit'])]
    for row, about in measured(report, OURS).items():
        rate = report.median(OURS, row)
        yield [about['title'], number(rate), *beside_peers(report, OURS, row),
               share(about['limit'] and rate / about['limit'])]
        if cached := report.median('cached3', row):
            yield ['the same with `cache=writeback`', number(cached),
                   *beside_peers(report, 'cached3', row), '-']


def pool(report):
    yield ['in a pool', 'speed', ': plain', 'KiB written', 'KiB read']
    for row, about in measured(report, 'pooled3').items():
        on, _, workload = row.partition('/')
        if workload in POOL:
            rate = report.median('pooled3', row)
            plain = report.median(OURS, row if workload in TWICE else f'{on}/randwrite-qd32')
            yield [about['title'], number(rate), share(plain and rate / plain),
                   *(number(4 * report.median('pooled3', row, field))
                     for field in ('disk_per_byte', 'read_per_byte'))]


def readme(report):
    yield ['', *(f'raftblk : {name}' for name in PEERS.values())]
    for row in README:
        if report.median(OURS, row):
            yield [report.workloads[row]['title'], *beside_peers(report, OURS, row)]


def text(report):
    tables = {'Speed': [*speeds(report)], 'A pool': [*pool(report)],
              **{heading: instructions(report.data.get(key, {}))
                 for key, heading in INSTRUCTIONS.items()},
              'For the README': [*readme(report)]}
    return '\n\n'.join(['**For performance.md**', report.conditions(),
                        *(markdown_table(*table) for table in tables.items() if table[1][1:]),
                        *doubts(report)])
