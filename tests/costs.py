# SPDX-License-Identifier: GPL-2.0
"""What each step took when it was measured.  tests/costs.txt has the figures, for each suite."""

import fcntl
import re
from typing import NamedTuple

FILE = 'tests/costs.txt'
HEAD = '''\
# SPDX-License-Identifier: GPL-2.0
# `tests/run --note-costs` writes this file; testing.md names the machine.  In seconds:
# suite, step                            from begin to end, of a processor
'''


class Cost(NamedTuple):
    seconds: int
    computed: int


def parse(text):
    rows = (line.split() for line in text.splitlines() if line and not line.startswith('#'))
    return {(suite, step): Cost(int(seconds), int(computed))
            for suite, step, seconds, computed in rows}


class Costs:
    def __init__(self, top, suite):
        self.path, self.suite = f'{top}/{FILE}', suite
        with open(self.path, encoding='utf-8') as source:
            self.table = parse(source.read())

    def of(self, step):
        """None if nobody has measured the step.  Parts with other seeds cost as much."""
        first_part = re.sub(r'/\d+$', '/1', step.name)
        return (self.table.get((self.suite.name, step.name))
                or self.table.get((self.suite.name, first_part)))

    def computed(self, steps):
        return sum(cost.computed for cost in map(self.of, steps) if cost)

    def note(self, run):
        """A step that failed may have broken off early.  Steps that the suite lacks go."""
        if run.failures:
            return
        names = {step.name for step in self.suite.steps}
        with open(self.path, 'r+', encoding='utf-8') as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            table = parse(file.read())
            table[self.suite.name, run.name] = Cost(round(run.seconds), round(run.computed))
            file.seek(0)
            file.write(HEAD + ''.join(
                f'{suite:5} {step:46} {cost.seconds:5} {cost.computed:5}\n'
                for (suite, step), cost in sorted(table.items())
                if suite != self.suite.name or step in names))
            file.truncate()
