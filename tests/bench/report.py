# SPDX-License-Identifier: GPL-2.0
"""Medians, ratios, and tables of them."""

import statistics

RATIOS = [('pooled3', 'drbd-thin'), ('pooled3', 'md'),
          ('encrypted3', 'md'), ('encrypted3', 'drbd'), ('cached3', 'md'),
          ('raftblk3', 'md'), ('encrypted3', 'md-wg'),
          ('shards3', 'encrypted3'), ('pooled3', 'encrypted3'), ('raftblk3', 'drbd'),
          ('raftblk2', 'drbd'), ('raftblk3', 'bare'), ('drbd', 'bare'),
          ('witness2', 'drbd-thin'), ('alone1', 'bare')]
HEADINGS = {
    'rate': 'Speed (IOPS; sequential writes in MB/s; pgbench in transactions a second)',
    'healthy': 'Speed with one slow disk : speed without',
    'busy': 'The busiest processor, % of the time; far above 50, the emulator is a limit',
    'others': "Other work on the host, % of its processors' time",
    'slow': 'How many times slower time passed in the machines',
    'p50_us': 'Latency, median, µs',
    'p99_us': 'Latency, 99th percentile, µs',
    'tail': 'Latency, 99th percentile : median',
    'disk_per_byte': 'Bytes written to a healthy disk per byte',
    'read_per_byte': 'Bytes read from that disk per byte written',
    'flushes': 'Flushes of that disk per request',
    'commits': 'Commits of the thin pool on that disk per request',
    'cpu_us': 'Processor time of the host per request, all machines together, µs',
    'frames': 'Frames on the wire per request',
}
# These are measured only there.  Each has its number of decimals.
ON_HARDWARE = {'busy': 0, 'others': 0, 'slow': 0, 'disk_per_byte': 2, 'read_per_byte': 2,
               'flushes': 2, 'commits': 2, 'healthy': 2}
SOME_ROWS = 'healthy', 'commits'      # the other rows are left out of these tables
INSTRUCTIONS = {
    'instructions': 'Thousands of instructions per request, all machines together',
    'busiest': 'Thousands of instructions per request, the busiest thread',
    'worker': "Thousands of instructions per request, the leader's worker",
}
SHORT = {'raftblk3': 'raftblk/3', 'encrypted3': 'encrypted/3', 'raftblk2': 'raftblk/2',
         'cached3': 'cached/3', 'shards3': 'shards/3', 'md-wg': 'md/WireGuard',
         'pooled3': 'pooled/3', 'drbd': 'DRBD', 'drbd-thin': 'DRBD/thin', 'md': 'md',
         'bare': 'bare', 'witness2': 'witness/2', 'alone1': 'alone/1'}


class Report:
    """What a complete or running benchmark has measured."""

    def __init__(self, data):
        self.data = data
        self.systems = data['conditions']['systems']
        self.workloads = data['conditions']['workloads']
        self.hardware = data['conditions'].get('hardware', {})
        self.fields = [field for field in HEADINGS if self.hardware or field not in ON_HARDWARE]

    def runs(self, system, workload):
        """Was this system to be measured in this row?"""
        return system in self.workloads[workload].get('systems', self.systems)

    def values(self, system, workload, field):
        return [row[field] for row in self.data['results']
                if (row['system'], row['workload']) == (system, workload)
                and row.get(field) is not None]

    def median(self, system, workload, field='rate'):
        """Median over the rounds; None if nothing was measured."""
        if field == 'tail':
            high, middle = (self.median(system, workload, one) for one in ('p99_us', 'p50_us'))
            return high / middle if middle else None
        if field == 'healthy':
            slow = self.median(system, workload)
            healthy = self.median(system, self.workloads[workload].get('healthy'))
            return slow / healthy if slow and healthy else None
        values = self.values(system, workload, field)
        return statistics.median(values) if values else None

    def ratio(self, over, under, workload, field='rate'):
        """Ratio of two medians, so that it can be checked against the table."""
        a, b = (self.median(one, workload, field) for one in (over, under))
        return a / b if a is not None and b else None

    def spread(self):
        """The largest difference between rounds: (share of the median, where)."""
        found = [(0, 'one round only')]
        for workload in self.workloads:
            for system in self.systems:
                values = self.values(system, workload, 'rate')
                if len(values) > 1:
                    found.append(((max(values) - min(values)) / statistics.median(values),
                                  f'{SHORT[system]}, {workload}'))
        return max(found)

    def ratios(self):
        return [pair for pair in RATIOS if set(pair) <= set(self.systems)]

    def missing(self):
        """(system, workload, rounds without a measurement), if there are any."""
        rounds = self.data['conditions']['rounds']
        counts = [(system, workload, rounds - len(self.values(system, workload, 'rate')))
                  for system in self.systems for workload in self.workloads
                  if self.runs(system, workload)]
        return [one for one in counts if one[2]]

    def summary(self):
        """Medians and ratios as the JSON file has them."""
        return {workload: {
            'medians': {system: {field: self.median(system, workload, field)
                                 for field in self.fields} for system in self.systems},
            'ratios': {f'{over}/{under}': self.ratio(over, under, workload)
                       for over, under in self.ratios()},
        } for workload in self.workloads}

    def cell(self, system, workload, field):
        if not self.runs(system, workload):
            return '-'
        if not self.values(system, workload, 'rate'):
            return 'FAILED'
        value = self.median(system, workload, field)
        if value is None:
            return '-'
        return f'{value:.{ON_HARDWARE[field]}f}' if field in ON_HARDWARE else number(value)

    def table(self, field):
        """Rows of the table, the heading first."""
        pairs = self.ratios() if field == 'rate' else []
        limits = ['limit'] if field == 'rate' and self.hardware else []
        rows = [['', *(SHORT[system] for system in self.systems), *limits, *map(versus, pairs)]]
        for workload, about in self.workloads.items():
            if field in SOME_ROWS and all(self.median(system, workload, field) is None
                                          for system in self.systems):
                continue
            rows.append([about['title'],
                         *(self.cell(system, workload, field) for system in self.systems),
                         *(number(about[key]) if about[key] else '-' for key in limits),
                         *(share(self.ratio(*pair, workload)) for pair in pairs)])
        return rows

    def tables(self):
        """(heading, rows) of each."""
        for field in self.fields:
            if (table := self.table(field))[1:]:
                yield HEADINGS[field], table
        for key, heading in INSTRUCTIONS.items():
            if self.data.get(key):
                yield heading, instructions(self.data[key])

    def hardware_lines(self):
        return [f'- {name}: {words}' for name, words in self.hardware.items()]

    def text(self):
        blocks = ['\n'.join(self.hardware_lines())] if self.hardware else []
        return '\n\n'.join(blocks + [text_table(*table) for table in self.tables()])

    def markdown(self):
        return '\n\n'.join([self.conditions(), *(markdown_table(*one) for one in self.tables())])

    def conditions(self):
        about = self.data['conditions']
        share_, where = self.spread()
        lower = ('a RAM disk in each machine (brd)' if about['lower'] == 'ram' else
                 'virtio-blk on a file of the host, cache=none')
        if self.hardware:
            lower = 'virtio-blk, throttled'
        drbd = about['versions'].get('drbd')
        return '\n'.join([
            f'- {about["date"][:10]}; raftblk at {about["commit"]}' + f'; DRBD {drbd}' * bool(drbd),
            f'- host: {about["cpu"]}, {about["cpus"]} CPUs, load {about["load_before"]:.1f} '
            f'before; {about["qemu"]}, {about["accel"]}',
            f'- guests: Linux {about["kernel"]}, one CPU, {about["mem"]} MB each',
            f'- lower device: {lower}; working area {about["size"]}, log {about["log"]}',
            f'- rounds: {about["rounds"]}, medians; '
            + f'{about["runtime"]} s per measurement; ' * (not self.hardware) +
            f'largest difference between rounds {share_:.0%} ({where})',
            *self.hardware_lines()])


def instructions(counted):
    """Rows of a table for {title: {system: instructions}}."""
    systems = list(dict.fromkeys(system for row in counted.values() for system in row))
    pairs = [pair for pair in RATIOS if set(pair) <= set(systems)]
    return [['', *(SHORT[system] for system in systems), *map(versus, pairs)],
            *([title, *(number(row[one] / 1e3) if one in row else '-' for one in systems),
               *(share(row[a] / row[b] if a in row and row.get(b) else None) for a, b in pairs)]
              for title, row in counted.items())]


def text_table(heading, rows):
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    lines = ['  '.join([row[0].ljust(widths[0])] +
                       [cell.rjust(width) for cell, width in zip(row[1:], widths[1:])])
             for row in rows]
    return '\n'.join([heading, '', *lines])


def versus(pair):
    return ' : '.join(SHORT[system] for system in pair)


def markdown_table(heading, table):
    head, *rows = table
    return '\n'.join([f'**{heading}**', '', markdown_row(head),
                      '|---|' + '---:|' * (len(head) - 1), *map(markdown_row, rows)])


def markdown_row(cells):
    return '| ' + ' | '.join(cells) + ' |'


def number(value):
    """A number with as many digits as are worth reading."""
    if value is None:
        return 'FAILED'
    return f'{value:,.0f}' if value >= 100 else f'{value:.1f}'


def share(value):
    if value is None:
        return '-'
    return f'{value:.2f}' if value >= 0.1 else f'{value:.3f}'
