# SPDX-License-Identifier: GPL-2.0
"""Two processors read and write shards: through the cache, beyond the budget, and during down."""

import _shards
from _cache import held_open, switch_on
from _common import DEVICE, VOLUME, expect
from _reads import direct_reads, fio

LAB = {'nodes': 1, 'disk': '96M', 'smp': 2, 'slow': 2}
DEBUG = True

SPREAD = '--cpus_allowed=0-1 --cpus_allowed_policy=split'


def verified(node, *options):
    node.run(fio(SPREAD, '--rw=randwrite --verify=crc32c', *options), timeout=300)


def down_under_reads(lab, node):
    with held_open(node):
        before = direct_reads(node)
        readers = [node.spawn(fio(SPREAD, '--numjobs=2 --time_based --runtime=1d --iodepth=8',
                                  '--iodepth_batch=4 --rw=randread --bsrange=4k-256k')),
                   node.spawn(f'while dd if={DEVICE} of=/dev/null iflag=nocache bs=1M; '
                              f'do [ -b {DEVICE} ] || break; done')]
        lab.wait(lambda: direct_reads(node) > before + 500, 120, 'direct reads', every=1)
        node.raftblk('down', VOLUME, '--force', timeout=120)
        # A disk that is gone has size 0, and fio repeats a read that gives no bytes for ever.
        # It still cannot exit while a read is pending.
        node.run('killall fio', check=False)
        for reader in readers:
            reader.wait(120)


def run(lab):
    lab.allow(r'^(Buffer )?I/O error.* dev raftblk0',       # whom --force cuts off
              r'^(dd|fio): attempt to access beyond end of device$')
    node = _shards.form(lab, shards=2, copies=1, size='48M')
    lab.say('more writes than the budget has room for')
    verified(node, '--numjobs=6 --size=8m --offset_increment=8m --bs=512k')
    lab.say('each write to the cache is read at once')
    switch_on(lab)
    verified(node, '--numjobs=4 --size=1m --offset_increment=1m --bsrange=4k-16k --iodepth=4',
             '--verify_backlog=4')
    lab.say('down')
    down_under_reads(lab, node)
    lab.unload_all()
    expect('leaks', node.check_kmemleak().strip(), '')
