# SPDX-License-Identifier: GPL-2.0
"""With LARGE_WRITES=once in the environment, the members of any scenario write once."""

import os
from collections.abc import Sequence

ROOM = 129 << 20        # place map and spare slots of a small volume
NOT_WITH = {'--large-writes', '--log-device', '--compat', 'witness'}


def _wanted() -> bool:
    return os.environ.get('LARGE_WRITES') == 'once'


def extra_bytes() -> int:
    """How much larger each machine's first disk is."""
    return ROOM if _wanted() else 0


def extra_words(words: Sequence[str], device: str) -> list[str]:
    """What a command of the tool gets in addition.  device: the machine's first disk."""
    if not _wanted() or device not in words or not NOT_WITH.isdisjoint(words):
        return []
    return ['--large-writes', 'once'] if words[0] in ('create', 'join') else []
