# SPDX-License-Identifier: GPL-2.0
"""The state of a stand-in for the tool, which lies in a file between its calls."""

import contextlib
import json


class FakeState:
    """A subclass sets `home` to the folder of that file."""

    def store(self, state):
        with open(f'{self.home}/state', 'w', encoding='utf-8') as out:
            json.dump(state, out)

    @property
    def state(self):
        with open(f'{self.home}/state', encoding='utf-8') as source:
            return json.load(source)

    @contextlib.contextmanager
    def changed(self):
        state = self.state
        yield state
        self.store(state)
