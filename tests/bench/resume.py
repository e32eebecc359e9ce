# SPDX-License-Identifier: GPL-2.0
"""The figures of a run that has not finished, so that the same command can go on with it."""

import hashlib
import json
import os
import pathlib

from rblab import paths

SAME = 'cpu', 'cpus', 'qemu', 'lower', 'runtime', 'rounds', 'size', 'log', 'systems', 'hardware'


def sources():
    """A hash of the module's sources."""
    digest = hashlib.sha256()
    for path in sorted(pathlib.Path(paths.TOP, 'kernel').rglob('*.[ch]')):
        digest.update(path.read_bytes())
    return digest.hexdigest()


def setup(rows, figure):
    """The row of a figure, without the clocks of the other systems."""
    row = rows[figure['workload']]
    return {**row, 'slow': row.get('slow', {}).get(figure['system'])}


class Unfinished:
    """Other settings, or another module, have another file."""

    def __init__(self, folder, conditions):
        self.rows = conditions['workloads']
        key = json.dumps([sources(), list(self.rows), *(conditions[name] for name in SAME)])
        self.path = f'{folder}/unfinished-{hashlib.sha256(key.encode()).hexdigest()[:12]}.json'

    def load(self):
        """The data of the run, without the figures of rows that have changed; or {}."""
        try:
            with open(self.path, encoding='utf-8') as source:
                data = json.load(source)
        except FileNotFoundError:
            return {}
        then = data['conditions']['workloads']
        return {**data, 'results': [one for one in data['results']
                                    if setup(then, one) == setup(self.rows, one)]}

    def store(self, data):
        os.makedirs(os.path.dirname(self.path), exist_ok=True)
        with open(f'{self.path}.new', 'w', encoding='utf-8') as out:
            json.dump(data, out)
        os.rename(f'{self.path}.new', self.path)

    def remove(self):
        pathlib.Path(self.path).unlink(missing_ok=True)
