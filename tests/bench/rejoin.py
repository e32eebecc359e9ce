# SPDX-License-Identifier: GPL-2.0
"""A member comes back to an idle volume.  How many scattered blocks does it get in a second?"""

from rblab.disk import parse_size

import clock
import fio
import meter

MISSED, COUNTED, BEGUN = 4096, 1536, 128       # blocks
WORKLOAD = fio.Workload('rejoin', 'a member comes back, scattered blocks of 4 KiB',
                        f'rw=randwrite bs=4k iodepth={MISSED}')
# This only pushes the missed writes out of the log.  Larger requests would go past it.
FILLER = fio.Workload('filler', '', 'rw=write bs=60k iodepth=4 size=240k')


def miss(system, device, size, offset):
    """The blocks differ from what the member has, because each run has another seed."""
    fio.measure(system.front, device, fio.named('randwrite-qd32'), size, 600,
                [f'--number_ios={MISSED}', f'--offset={offset}', '--randrepeat=0',
                 '--refill_buffers'])
    rest = max(parse_size(system.sizes['log']) - MISSED * WORKLOAD.bytes, 0) + system.batch()
    fio.measure(system.front, device, FILLER, size, 600,
                [f'--io_size={rest}', f'--offset={offset}'])


def measure(system, place, row, size, offset):
    """The figures of the member's disk, from the middle of the catch-up."""
    lab, away = system.lab, system.members[-1]
    # Without a checkpoint, the member would also fetch the sequential writes of the previous row.
    lab.wait(lambda: (state := system.status(away))['checkpoint'] == state['last'], 60,
             'a checkpoint')
    system.take_down(away)
    miss(system, system.device(), size, offset)
    lab.wait(lambda: system.level(system.members[:-1]), 120, 'the others to apply all')
    with meter.Gauge(away, system.lower) as gauge:
        coming = away.spawn(['raftblk', *system.up_words()])
        gauge.wait(lambda now: now.written > BEGUN * WORKLOAD.bytes or coming.rc, 'the catch-up')
        if coming.rc:
            coming.wait(check=True)
        with clock.slowed(lab, row.slow[system.name], row.distance_ms), \
                row.hardware.delays(lab, place):
            await_blocks(gauge, BEGUN)
            with meter.Window(gauge, away, place) as window:
                await_blocks(gauge, COUNTED)
        coming.wait(600, check=True)
        system.came_up(away)
        system.wait_level()
        if gauge.read().written - window.end.written < BEGUN * WORKLOAD.bytes:
            raise ValueError('the catch-up has ended before its window')
    if not system.status(away)['stats']['fetch_bytes']:
        raise ValueError('the member has got all from the log, without a catch-up')
    blocks = (window.end.written - window.begin.written) / WORKLOAD.bytes
    return {'rate': blocks / (window.end.time - window.begin.time), **window.figures(blocks)}


def await_blocks(gauge, blocks):
    goal = gauge.read().written + blocks * WORKLOAD.bytes
    gauge.wait(lambda now: now.written >= goal, 'the catch-up to get on')
