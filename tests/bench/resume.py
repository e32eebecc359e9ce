# SPDX-License-Identifier: GPL-2.0
"""The figures that a run goes on with: its own after a stop, or those of a shorter run."""

import hashlib
import json
import os
import pathlib

from rblab import paths

SAME = 'module', 'cpu', 'cpus', 'qemu', 'lower', 'runtime', 'size', 'log', 'systems', 'hardware'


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


def read(path: str, rows: dict) -> dict:
    """The data of a run, without the figures of rows that have changed."""
    with open(path, encoding='utf-8') as source:
        data = json.load(source)
    then = data['conditions']['workloads']
    return {**data, 'results': [one for one in data['results'] if one['workload'] in rows
                                and setup(then, one) == setup(rows, one)]}


def earlier_rounds(path: str, conditions: dict) -> dict:
    """The data of a run that is to get more rounds.  Raise ValueError if it is not alike."""
    data = read(path, conditions['workloads'])
    other = [name for name in SAME if data['conditions'].get(name) != conditions[name]]
    if other:
        raise ValueError(f'that run differs in: {", ".join(other)}')
    if data['conditions']['rounds'] > conditions['rounds']:
        raise ValueError(f'that run has {data["conditions"]["rounds"]} rounds already')
    return data


class Unfinished:
    """Other settings, or another module, have another file."""

    def __init__(self, folder, conditions):
        self.rows = conditions['workloads']
        key = json.dumps([list(self.rows), *(conditions[name] for name in ('rounds', *SAME))])
        self.path = f'{folder}/unfinished-{hashlib.sha256(key.encode()).hexdigest()[:12]}.json'

    def load(self):
        """The data of the run, or {}."""
        try:
            return read(self.path, self.rows)
        except FileNotFoundError:
            return {}

    def store(self, data):
        os.makedirs(os.path.dirname(self.path), exist_ok=True)
        with open(f'{self.path}.new', 'w', encoding='utf-8') as out:
            json.dump(data, out)
        os.rename(f'{self.path}.new', self.path)

    def remove(self):
        pathlib.Path(self.path).unlink(missing_ok=True)
