# SPDX-License-Identifier: GPL-2.0
"""A reader that gets no processor in the middle of its requests is not taken for a hanging disk."""

from _cache import held_open
from _common import VOLUME, expect, finish, form
from _reads import direct_reads, fio

LAB = {'nodes': 1, 'smp': 1, 'slow': 1}

READER = fio('--rw=randread --time_based --runtime=1d --iodepth_batch=32',
             '--iodepth_batch_complete_min=32')
# Beside the busy loop, the reader waits about 20 s for each tick.  But that may begin anywhere, so
# look for a time in which the volume has reads, and none of them ends.
STARVE = '''
reads() { read -r count rest </sys/block/raftblk0/inflight; [ "$count" -gt 0 ]; }
ended() { read -r count </sys/kernel/debug/raftblk/vol0/direct_reads; }
starves()
{
        sleep 1; ended; before=$count
        for second in 1 2 3 4 5 6 7 8; do
                reads && ended && [ "$count" = "$before" ] || return 1
                sleep 1
        done
}
while :; do :; done &
until starves; do kill -STOP $!; sleep 0.3; kill -CONT $!; done
kill $!
'''


def run(lab):
    node = form(lab, '8M')
    node.run('echo 0 >/proc/sys/kernel/sched_autogroup_enabled', check=False)
    with held_open(node):
        reader = node.spawn(f'exec nice -n 39 {READER}')
        lab.wait(lambda: direct_reads(node) > 100, 60, 'the reads to begin', every=1)
        node.run(['nice', '-n', '-39', 'sh', '-c', STARVE], timeout=120)
        expect('the kernel blames the disk', 'has not answered' in node.console(), False)
        reader.kill()
        reader.wait(120)
    expect('errors', node.status(VOLUME)['stats']['errors'], 0)
    finish(lab)
