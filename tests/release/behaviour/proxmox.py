# SPDX-License-Identifier: GPL-2.0
"""Calls the plugin for Proxmox, with the stand-ins of tests/proxmox for Proxmox and the tool."""

import json
import re
import shlex
from pathlib import Path
from typing import Any

import storage
from fake_state import FakeState
from subject import Subject
from tree import Broken, output

MACHINES = [{'id': number, 'size': number << 30, 'used_percent': 10, 'away': False,
             'drained': False} for number in (1, 2, 3)]
SCAFFOLD = re.compile(r'\bclone\.[0-9a-f]{12}\b')       # its digits are random
DEFAULT = re.compile(r' --copies 3\b')      # a pool without a setting takes that by itself


class Proxmox(FakeState):
    """A node with an empty pool, in the folder @home."""

    def __init__(self, subject: Subject, home: Path) -> None:
        self.home, root = home, subject.folder / 'proxmox'
        if not root.exists():
            storage.install(root, subject.tree)
        (home / 'raftblk').symlink_to(f'{storage.HERE}/fake')
        self.store({'volumes': {}, 'devices': {}, 'machines': MACHINES, 'others': [],
                    'majority': True, 'damaged': 0, 'reach': 3, 'fails': [], 'done': []})
        daemon = storage.DAEMON.format(root).split()
        self.storage = storage.Storage(lambda line: output(*daemon, input=line),
                                       path=str(home), devices=str(home))

    def value(self, word: str) -> Any:
        return {'undef': None, 'CONFIG': self.storage.config}.get(word, word)

    def call(self, line: str, succeeds: bool) -> dict[str, Any]:
        """Return the result, and the commands that have changed the pool."""
        method, *words = shlex.split(line)
        source = words.pop()[5:] if words and words[-1].startswith('from=') else None
        arguments, how = map(self.value, words), {'scalar': False, 'migrated_from': source}
        if source:      # the guest runs there, so that node has attached its disks
            with self.changed() as state:
                for volume in state['volumes'].values():
                    volume['attached'] = [2]
        before = len(self.state['done'])
        try:
            if method in storage.ID_FIRST + storage.CONFIG_FIRST:
                result = getattr(self.storage, method)(*arguments, **how)
            else:
                result = self.storage.call(method, *arguments, **how)
        except storage.Died as error:
            if succeeds:
                raise Broken(str(error)) from error
            result = []
        else:
            if not succeeds:
                raise Broken(f'it has returned {result}')
        commands = '; '.join(self.state['done'][before:])
        if 'raftblk-copies' not in self.storage.config:
            commands = DEFAULT.sub('', commands)
        return {'result': json.loads(json.dumps(result).replace(str(self.home), '/dev/raftblk')),
                'commands': SCAFFOLD.sub('clone.*', commands)}
