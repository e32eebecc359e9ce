# SPDX-License-Identifier: GPL-2.0
"""The last result of each step of `make test-all`, with the sources that it has used.

The file is build/test-results.json, or $TEST_RESULTS.  Several checkouts may share one.  The run
for a release takes days, so it uses tests/report.json, which is committed.
"""

import fcntl
import json
import os
import re
import time

import uses

# What a step's last result says about the present sources, the most urgent first.
FAILED, TOUCHED, NEVER_RAN, OLD, HOLDS = STATES = (
    'failed', 'touched', 'never ran', 'old', 'holds')

GUESS = 300     # seconds for a step that nobody has measured


def one_per_line(steps):
    """JSON in which a new result changes one line"""
    lines = (f'{json.dumps(name)}: {json.dumps(steps[name], sort_keys=True)}'
             for name in sorted(steps))
    return '{\n' + ',\n'.join(lines) + '\n}\n'


class Results:
    def __init__(self, path, top, costs):
        self.path, self.top, self.costs = path, top, costs
        self.sources = uses.Sources(top)
        self.steps = self._read()

    def _read(self):
        try:
            with open(self.path, encoding='utf-8') as source:
                return json.load(source)
        except FileNotFoundError:
            return {}

    def _command(self, step):
        """The command without this checkout's path and this machine's number of cores"""
        return re.sub(r'( -j| JOBS=)\d+', r'\1N', step.command.replace(f'{self.top}/', ''))

    def _changed(self, last):
        """Results of older runs list no uses."""
        return [use for use, digest in last.get('uses', {'': None}).items()
                if not digest or self.sources.digest(use) != digest]

    def state(self, step):
        """A step has failed too if any of its tests was skipped."""
        last = self.steps.get(step.name)
        if not last:
            return NEVER_RAN
        if last['failed'] or last['skipped'] or not last['passed']:
            return FAILED
        changed = self._changed(last)
        if not changed and last['command'] == self._command(step):
            return HOLDS
        own = set(changed) - {*uses.COMMON, *uses.BEARS_ON}
        near = any(word in step.name for use in changed
                   for word in uses.BEARS_ON.get(use, '').split())
        return TOUCHED if own or near else OLD

    def _seconds(self, step):
        return self.steps.get(step.name, {}).get('seconds')

    def measured(self, step):
        """How long it took when it last passed here, or else by costs.txt, or None."""
        here, cost = self._seconds(step), self.costs.of(step)
        return cost.seconds if here is None and cost else here

    def expected(self, step):
        seconds = self.measured(step)
        return GUESS if seconds is None else seconds

    def by_urgency(self, steps):
        """Leave out those that hold.  Within each state, the oldest result comes first."""
        order = {step.name: (STATES.index(self.state(step)),
                             self.steps.get(step.name, {}).get('at', '')) for step in steps}
        return sorted((step for step in steps if self.state(step) != HOLDS),
                      key=lambda step: order[step.name])

    def _digests(self, step, opened):
        """A source that has changed since the suite began may have been used in either form."""
        now, fixed = uses.Sources(self.top), uses.of_step(step.command)

        def is_fixed(path):
            return any(uses.covers(use, path) for use in fixed)
        near = filter(is_fixed, uses.BEARS_ON)
        own = [path for path in opened if path in now.sums and not is_fixed(path)]
        return {use: now.digest(use) if now.digest(use) == self.sources.digest(use) else None
                for use in (*fixed, *near, *own)}

    def keep(self, run):
        entry = {'command': self._command(run.step),
                 'uses': self._digests(run.step, run.opened()),
                 'passed': run.passed, 'failed': len(run.failures),
                 'skipped': max(run.skipped - run.step.skips, 0),
                 'seconds': self._seconds(run.step) if run.failures else round(run.seconds),
                 'at': time.strftime('%F %T')}
        with open(f'{self.path}.lock', 'w', encoding='utf-8') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.steps = self._read() | {run.name: entry}
            with open(f'{self.path}.new', 'w', encoding='utf-8') as out:
                out.write(one_per_line(self.steps))
            os.replace(f'{self.path}.new', self.path)
