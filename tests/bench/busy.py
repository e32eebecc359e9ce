# SPDX-License-Identifier: GPL-2.0
"""How busy the machines' processors are during a measurement.

A processor is busy while its thread runs on the host, and while it waits for its turn there.
"""

import threading
import time

EVERY = 0.2         # seconds


def seconds_busy(thread):
    with open(f'/proc/{thread}/schedstat', encoding='ascii') as stat:
        return sum(map(int, stat.read().split()[:2])) / 1e9


def percent(samples, seconds):
    """Of the busiest processor, in the last seconds.  A sample is (time, [seconds_busy(), ...])."""
    end, after = samples[-1]
    begin, before = min(samples[:-1], key=lambda sample: abs(end - seconds - sample[0]))
    return 100 * max(b - a for a, b in zip(before, after)) / (end - begin)


class Watch:
    """A context that takes samples."""

    def __init__(self, lab):
        self.processors = [node.monitor('query-cpus-fast')[0]['thread-id'] for node in lab]
        self.samples = []
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.watch)

    def sample(self):
        self.samples.append((time.monotonic(), [seconds_busy(one) for one in self.processors]))

    def watch(self):
        self.sample()
        while not self.ended.wait(EVERY):
            self.sample()
        self.sample()

    def __enter__(self):
        self.thread.start()
        return self.samples

    def __exit__(self, *_):
        self.ended.set()
        self.thread.join()
