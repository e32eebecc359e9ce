# SPDX-License-Identifier: GPL-2.0
"""A run as an SVG image.

Latency by percentile: a panel for each workload, a line for each system.  On slow hardware it is
the speed instead: a group of bars for each row.
"""

import math
from xml.sax.saxutils import escape

from report import SHORT, number

PANELS = ['randwrite-qd1', 'write-fsync', 'randwrite-qd32']     # those of them that were measured
PERCENTILES = {'50': 'p50_us', '90': 'p90_us', '95': 'p95_us', '99': 'p99_us', '99.9': 'p999_us'}
LEFT, TOP, HEIGHT = 70, 96, 300
STEP, GAP = 54, 24          # from one percentile to the next, and between two panels
WIDTH = STEP * len(PERCENTILES)
BARS_LEFT, BARS_WIDTH, BAR = 400, 330, 13      # where bars begin; the longest one; their height

# Colours that can be told apart without seeing red or green; lighter ones on a dark page.
STYLE = '''
text { font: 12px sans-serif; fill: #1f2328 }
.title { font-size: 15px; font-weight: bold }
.page { fill: #ffffff }
.grid { stroke: #d1d9e0 }
.line { fill: none; stroke: currentColor; stroke-width: 2 }
.dot { fill: currentColor }
.raftblk3 { color: #0550ae }
.raftblk2 { color: #1b9ad6 }
.encrypted3 { color: #8250df }
.cached3 { color: #116329 }
.shards3 { color: #bf3989 }
.pooled3, .witness2, .alone1 { color: #a40e26 }
.md-wg { color: #6c4400 }
.drbd { color: #d15704 }
.drbd-thin { color: #1b7c83 }
.md { color: #bf8700 }
.bare { color: #6e7781 }
@media (prefers-color-scheme: dark) {
text { fill: #f0f6fc }
.page { fill: #0d1117 }
.grid { stroke: #3d444d }
.raftblk3 { color: #4f8ff7 }
.raftblk2 { color: #9be0ff }
.encrypted3 { color: #c297ff }
.cached3 { color: #56d4bc }
.shards3 { color: #ff9bce }
.pooled3, .witness2, .alone1 { color: #ff7b72 }
.md-wg { color: #b08a3e }
.drbd { color: #ff9d4d }
.drbd-thin { color: #7ee787 }
.md { color: #f2e05a }
.bare { color: #9198a1 }
}
'''


def text(x, y, words, anchor='middle', kind='label'):
    return (f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" class="{kind}">'
            f'{escape(words)}</text>')


def duration(exponent):
    """A power of ten, in µs, as people write it."""
    thousands, rest = divmod(exponent + 3, 3)
    return f'{10 ** rest} {("ns", "µs", "ms", "s", "ks")[thousands]}'


class Scale:
    """Whole powers of ten around all values, from the bottom of a panel to its top."""

    def __init__(self, values):
        self.low = math.floor(math.log10(min(values)))
        self.high = max(math.ceil(math.log10(max(values))), self.low + 1)

    def y(self, value):
        return TOP + HEIGHT * (self.high - math.log10(value)) / (self.high - self.low)

    def lines(self):
        """(exponent, y) of each power of ten."""
        return [(exponent, self.y(10 ** exponent)) for exponent in range(self.low, self.high + 1)]

    def grid(self, x):
        return [f'<path class="grid" d="M{x} {y:.1f}h{WIDTH}"/>' for _, y in self.lines()]

    def labels(self):
        return [text(LEFT - 8, y + 4, duration(exponent), 'end') for exponent, y in self.lines()]


def curve(system, values, x, scale):
    """Each dot tells its value when a pointer rests on it."""
    at = [(x + STEP * (i + 0.5), scale.y(value)) for i, value in enumerate(values)]
    yield f'<g class="{system}"><path class="line" d="M' + 'L'.join(
        f'{a:.1f} {b:.1f}' for a, b in at) + '"/>'
    for (a, b), value, name in zip(at, values, PERCENTILES):
        yield (f'<circle class="dot" cx="{a:.1f}" cy="{b:.1f}" r="3.5">'
               f'<title>{SHORT[system]}, {name} %: {number(value)} µs</title></circle>')
    yield '</g>'


def legend(systems):
    for i, system in enumerate(systems):
        x = LEFT + 125 * i
        yield f'<path class="line {system}" d="M{x} 48h22"/>'
        yield text(x + 28, 52, SHORT[system], 'start')


def panel(x, title, curves, scale):
    """All systems on one workload; curves: {system: values}."""
    yield text(x + WIDTH / 2, TOP - 14, title)
    yield from scale.grid(x)
    for i, name in enumerate(PERCENTILES):
        yield text(x + STEP * (i + 0.5), TOP + HEIGHT + 20, f'{name} %')
    for system, values in curves.items():
        yield from curve(system, values, x, scale)


def measured(report):
    """{workload: {system: values}}"""
    found = {}
    for workload in PANELS:
        for system in report.systems:
            values = [report.median(system, workload, field) for field in PERCENTILES.values()]
            if all(values):
                found.setdefault(workload, {})[system] = values
    return found


def image(report, title, width, height, parts):
    """The page, with what every chart has."""
    about = report.data['conditions']
    disks = 'throttled' if report.hardware else 'RAM' if about['lower'] == 'ram' else 'virtual'
    width = max(width, 530, LEFT + 125 * len(report.systems))         # room for the words
    return '\n'.join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}">',
        f'<style>{STYLE}</style>', f'<rect class="page" width="{width}" height="{height}"/>',
        text(LEFT, 24, title, 'start', 'title'), *legend(report.systems),
        text(LEFT, height - 12, f'{about["date"][:10]}; raftblk at {about["commit"]}; '
             f'{disks} disks; rounds: {about["rounds"]}, medians', 'start'),
        *parts, '</svg>', ''])


def bars(y, about, rates):
    """All systems in one row; rates: {system: speed}.  The fastest has the full length."""
    yield text(BARS_LEFT - 10, y + BAR * len(rates) / 2 + 4, about['title'], 'end')
    for i, (system, rate) in enumerate(rates.items()):
        top, length = y + BAR * i, BARS_WIDTH * rate / max(rates.values())
        yield (f'<rect class="dot {system}" x="{BARS_LEFT}" y="{top}" width="{length:.1f}" '
               f'height="{BAR - 2}"><title>{SHORT[system]}</title></rect>')
        yield text(BARS_LEFT + length + 6, top + BAR - 3, f'{number(rate)} {about["unit"]}',
                   'start')


def speeds(report):
    parts, y = [], 72
    for workload, about in report.workloads.items():
        rates = {system: rate for system in report.systems
                 if (rate := report.median(system, workload))}
        if rates:
            parts += bars(y, about, rates)
            y += BAR * (len(rates) + 1)
    if not parts:
        return ''
    return image(report, 'Speed where disks and links are the limit; longer is faster',
                 BARS_LEFT + BARS_WIDTH + 90, y + 24, parts)


def latencies(report):
    found = measured(report)
    if not found:
        return ''
    scale = Scale([value for curves in found.values() for line in curves.values()
                   for value in line])
    parts = scale.labels()
    for i, (workload, curves) in enumerate(found.items()):
        parts += panel(LEFT + (WIDTH + GAP) * i, report.workloads[workload]['title'], curves, scale)
    return image(report, 'Latency by percentile', LEFT + (WIDTH + GAP) * len(found),
                 TOP + HEIGHT + 60, parts)


def chart(report):
    """The image; '' if none of its workloads was measured."""
    return speeds(report) if report.hardware else latencies(report)
