# SPDX-License-Identifier: GPL-2.0
"""A slow clock for all machines of a lab, so that their processors seem fast.

The lab's own option `slow` holds from the boot on.  This clock can change between two rows, so
that no row, and no preparation, takes longer than it has to.
"""

import contextlib
import fcntl
import functools
import os
import subprocess
import sys
import time

from rblab import paths

import hardware

SOURCE = os.path.join(os.path.dirname(os.path.realpath(__file__)), 'clock.c')
LIBRARY = os.path.join(paths.TOOLS, 'clock.so')
FACTOR = os.path.join(paths.TOOLS, 'clock.factor')
USUAL = 2           # between measurements
SLOWEST = 255
LAB = {'wrapper': ['env', f'LD_PRELOAD={LIBRARY}', f'SLOW_CLOCK={FACTOR}'],
       'append': 'tsc=unstable clocksource=hpet'}


@functools.cache
def factor_file():
    """There is one for all labs, so that they share their saved boots.  It is ours until we end."""
    os.makedirs(paths.TOOLS, exist_ok=True)
    file = os.open(FACTOR, os.O_WRONLY | os.O_CREAT, 0o644)
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit('bench: another benchmark of this checkout is running')
    return file


def store(factor):
    os.pwrite(factor_file(), bytes([factor]), 0)


def prepare():
    """Call this before a lab with the options LAB starts."""
    store(1)
    subprocess.run(['gcc', '-O2', '-Wall', '-Wextra', '-Werror', '-fPIC', '-shared', '-o', LIBRARY,
                    SOURCE], check=True)


def steps(old, new):
    """The factors on the way.  Each is at most twice the one before, and at least half of it."""
    while old != new:
        old = min(new, old * 2) if new > old else max(new, (old + 1) // 2)
        yield old


def change(lab, factor, round_trip_ms=0):
    """Meanwhile a round trip may seem twice as long, but never shorter: TCP would remember that."""
    if lab.host['kvm']:
        return
    for step in steps(lab.about['slow'], factor):
        longer = round_trip_ms * max(step, lab.about['slow'])
        if step > lab.about['slow']:
            hardware.set_delay(lab, longer)
            time.sleep(longer / 2e3)
            store(step)
        else:
            store(step)
            hardware.set_delay(lab, round_trip_ms * step)
            time.sleep(longer / 2e3)
        lab.about['slow'] = step


@contextlib.contextmanager
def slowed(lab, factor, round_trip_ms):
    before = lab.about['slow']
    change(lab, factor, round_trip_ms)
    try:
        yield
    finally:
        change(lab, before, round_trip_ms)
