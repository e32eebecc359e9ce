# SPDX-License-Identifier: GPL-2.0
"""A member misses scattered writes on 1 TiB.  About that much is read, also after restarts."""

import os
import time

from _common import DEVICE, VOLUME, back, bytes_read, caught_up, expect, leader, up
from _huge import form_huge

LAB = {'nodes': 3, 'disk': '1T', 'mem': 512}
TIMEOUT = 1800
LONG = True

WRITES = int(os.environ.get('WRITES') or 12000)
LOG = os.environ.get('LOG') or '16M'
MISSED = WRITES * 4096
# With --thread, the job dies with fio.  Otherwise it has a session of its own.
FIO = (f'fio --name=w --thread --filename={DEVICE} --direct=1 --ioengine=libaio --norandommap '
       '--rw=randwrite --bs=4k --size=1000G --output-format=terse')


def comes_back(lab, away, load):
    """Bring the member up under load, and wait until it has everything.  Return the bytes read."""
    others = [node for node in lab if node is not away]
    before = sum(bytes_read(node) for node in others)
    writer = lab.node(1).spawn(f'exec {FIO} {load} --time_based --runtime=1500 >/dev/null')
    up(away)
    before += bytes_read(away)
    began = time.monotonic()
    lab.wait(lambda: away.status(VOLUME)['stats']['fetches'], 120, 'the catch-up to begin')
    lab.wait(lambda: not away.status(VOLUME).get('catchup'), 900, 'the catch-up to end')
    seconds = time.monotonic() - began
    read = sum(bytes_read(node) for node in lab) - before
    expect('the load has ended', writer.ended(), False)
    writer.kill()
    lab.say(f'{load}: missed {MISSED >> 20} MiB, level after {seconds:.0f} s, '
            f'{read >> 20} MiB read ({read / MISSED:.2f} times)')
    caught_up(lab)
    return read


def miss(lab, away, seed):
    away.raftblk('down', VOLUME, timeout=60)
    lab.node(1).run(f'{FIO} --randseed={seed} --iodepth=32 --number_ios={WRITES} --verify=crc32c '
                    '--do_verify=0 --verify_state_save=0 >/dev/null', timeout=900)


def run(lab):
    n1, n2, n3 = lab
    form_huge(lab, '--log-size', LOG)
    miss(lab, n3, 1)
    n2.kill()
    n2.start()
    up(n2)
    back(lab, n2)
    n1.raftblk('down', VOLUME, timeout=60)
    up(n1)
    leader(lab)
    expect('read at most 4 times what was missed',
           comes_back(lab, n3, '--offset=1000G --size=8G --rate_iops=20') <= 4 * MISSED)
    n3.run(f'{FIO} --randseed=1 --iodepth=32 --number_ios={WRITES} --verify=crc32c --verify_only '
           '>/dev/null', timeout=900)

    miss(lab, n2, 2)
    comes_back(lab, n2, '--offset=1000G --size=8G --iodepth=32')
    n2.run(f'{FIO} --randseed=2 --iodepth=32 --number_ios={WRITES} --verify=crc32c --verify_only '
           '>/dev/null', timeout=900)
