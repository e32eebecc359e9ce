# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: what a volume must hold.  The host judges the bytes, because that is cheap."""

import copy
import itertools
import subprocess
import tempfile

from rblab import paths
from rblab.oracle import Oracle

from _snapshots import frozen

SIZE = 4 << 20
LOG = 4 << 20
CHUNK = 64 << 10        # of a thin pool
LARGE = 4 * CHUNK

# No two areas write the same bytes, so data of another place or volume is noticed.
RUNS = 1000
_runs = itertools.count(0, RUNS)


def _area(offset, blocks, size, depth=1):
    oracle = Oracle(None, blocks=blocks, bs=size, qd=depth, offset=offset)
    oracle.run = next(_runs)
    oracle.span = slice(offset, offset + blocks * size)
    return oracle


class Record:
    """The history of one volume, in areas.

    small takes the writes that go on during a fault, and large those that fill the log.  Each of
    the others is one block of the thin pool, so that its first write changes thin metadata.
    """

    def __init__(self):
        self.areas = [_area(0, LARGE // 4096, 4096, 2), _area(LARGE, 1, LARGE),
                      *(_area(at, 1, CHUNK) for at in range(2 * LARGE, SIZE, CHUNK))]

    @property
    def small(self):
        return self.areas[0]

    @property
    def large(self):
        return self.areas[1]

    def unwritten(self):
        return next((area for area in self.areas[2:] if not area.run % RUNS), self.areas[-1])

    def used(self):
        """How many bytes to read: all that was written, and one block of the thin pool more."""
        return self.unwritten().span.stop

    def mark(self):
        """What is acknowledged now."""
        return [dict(area.acked) for area in self.areas]

    def moment(self, mark=None):
        """The record of a moment between that mark and now.  No writer may be at work."""
        then = copy.copy(self)
        then.areas = [frozen(area, acked) for area, acked in zip(self.areas, mark or self.mark())]
        return then

    def go_back(self, then):
        """The volume has the data of that moment again."""
        for area, old in zip(self.areas, then.areas):
            area.acked, area.issued = dict(old.acked), dict(old.issued)
            area.last_died = False

    def judge(self, where, data):
        """Raise Lost, or note what was found.  Each later read has to find the same.

        data: the start of the volume, or all of it
        """
        with tempfile.NamedTemporaryFile() as file:
            file.write(data)
            file.flush()
            for area in (area for area in self.areas if area.span.start < len(data)):
                area.judge(f'{where}, from byte {area.span.start}', _blocks(area, data, file.name))
                area.last_died = False


def _blocks(area, data, path):
    if not data[area.span].strip(b'\0'):
        return [f'z {block}' for block in range(area.blocks)]
    said = subprocess.run([paths.tool('guest/ackcheck'), path, '--buffered', *area.geometry],
                          check=False, capture_output=True, text=True)
    lines = said.stdout.splitlines()
    if len(lines) != area.blocks:
        raise RuntimeError(f'ackcheck: {said.stderr}')
    return lines
