# SPDX-License-Identifier: GPL-2.0
"""Brings a volume with one slow disk into the state that a long load ends in.

Backlog and log hide a slow disk for many seconds, so a short window would flatter raftblk.
"""

import contextlib
import signal
from collections.abc import Iterator

from rblab.node import Node

import fio
import meter
from volumes import Raftblk

BURST = fio.named('randwrite-qd32')
HELD_SECONDS = 5        # a leader that keeps a full backlog for this time will not hand over
MOST_LOGS = 4           # the most to write until the slow copy falls behind, in sizes of the log
CATCHES_UP = 'catches up'
POLL = 2                # seconds of the host


class Overflow:
    """Follows the status of the member with the slow disk."""

    def __init__(self, first: dict, backlog_entries: int) -> None:
        self.fetched, self.backlog_entries = first['stats']['fetch_bytes'], backlog_entries
        self.full_since = None

    def outcome(self, state: dict, now: float) -> str:
        """What the slow disk has led to, or '' if that is still open."""
        if state['stats']['fetch_bytes'] > self.fetched:
            return CATCHES_UP
        if state['role'] != 'leader':
            self.full_since = None
        elif self.full_since is None and state['last'] - state['applied'] >= self.backlog_entries:
            self.full_since = now
        if self.full_since is not None and now - self.full_since >= HELD_SECONDS:
            return 'still leads'
        return ''


@contextlib.contextmanager
def burst(node: Node, device: str, size: int, offset: int) -> Iterator[object]:
    """Inside, writes with a deep queue run beside the load."""
    command = node.spawn(['fio', *fio.COMMON[:-1], '--output=/dev/null', f'--filename={device}',
                          f'--size={size}', f'--offset={offset}', '--time_based', '--runtime=1d',
                          '--randrepeat=0', '--refill_buffers', *BURST.options])
    try:
        yield command
    finally:
        command.kill(signal.SIGTERM)
    command.wait(600)


def overflow(system: Raftblk, slow: Node, gauge: meter.Gauge, size: int, offset: int) -> str:
    """Write until the slow copy's log is full, or until it is clear that it holds the writes up.

    When a catch-up begins, its source applies all that it has gathered.  That happens only once, so
    the writes go on until it is over.
    """
    watch = Overflow(system.status(slow), 2 * system.batch() // BURST.bytes)
    most = gauge.read().written + MOST_LOGS * system.log_bytes()
    with burst(system.front, system.device(), size, offset) as command:
        def outcome() -> str:
            if command.ended():
                raise fio.FioError(f'the burst has ended with {command.rc}: {command.err}')
            now = gauge.read()
            if now.written > most:
                raise ValueError('the slow disk keeps up, so the processors are the limit')
            return watch.outcome(system.status(slow), now.time)

        result = system.lab.wait(outcome, 60, 'the slow copy to fall behind', POLL)
        if result == CATCHES_UP:
            enough = gauge.read().written + 2 * system.batch()
            gauge.wait(lambda now: now.written >= enough, 'the source to apply its backlog')
        return result
