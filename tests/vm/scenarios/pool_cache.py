# SPDX-License-Identifier: GPL-2.0
"""A pool's volume with the write cache: a snapshot and a failover have all that was flushed."""

import _pool
import _readme
from _cache import switch_on
from _common import expect
from _pool import POOL
from _readme import has_files, mount, write_file
from _snapshots import clone, snapshot

LAB = {'nodes': 3, 'disk': '1M', 'extra_disks': {'b': '256M'}}
TIMEOUT = 600


def run(lab):
    n1, n2, n3 = lab
    _readme.form(lab)
    n1.run('umount /mnt', timeout=120)
    switch_on(lab)
    mount(n1)
    flag = f'/sys/block/raftblk{n1.status("vol0")["minor"]}/queue/write_cache'
    expect('the cache', n1.run(['cat', flag]).out, 'write back\n')

    lab.say('a snapshot of the mounted volume')
    files = [write_file(n1, 'first')]
    snapshot(n2, 'create', 'vol0@first')
    files.append(write_file(n1, 'second'))
    clone(n3, 'old', 'vol0@first', '--copies', '1')
    mount(n3, _pool.attach(n3, 'old'))
    has_files(n3, files[:1])
    n3.run('umount /mnt', timeout=120)

    lab.say('n1 dies')
    files.append(write_file(n1, 'third'))
    n1.kill()
    mount(n2)
    has_files(n2, files)
    n2.run('umount /mnt', timeout=120)
    for node in n2, n3:
        node.raftblk('down', POOL, '--force', timeout=120)
