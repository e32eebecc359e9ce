# SPDX-License-Identifier: GPL-2.0
"""A backup of 1 TiB costs about what one of 10 GiB does, if both have the same 256 MiB of data."""

import _pool
from _common import expect
from _pool import POOL

LAB = {'nodes': 1, 'disk': '1400M', 'mem': 768, 'volatile': False}
TIMEOUT = 1500
LONG = True

GIB = {'small': 10, 'large': 1024}
PLACES = 16     # of 16 MiB each


def fill(node, name):
    _pool.create(node, name, '--size', f'{GIB[name]}G', '--copies', '1', '--large-writes', 'once')
    node.run(f'set -e; for i in $(seq 0 {PLACES - 1}); do dd if=/tmp/data bs=1M oflag=direct '
             f'of={_pool.attach(node, name)} seek=$((i * {GIB[name] * 1024 // PLACES})); done',
             timeout=600)


def cost(lab, node, name):
    """The tool's child does all that depends on the size.  It is looked at before it ends."""
    node.run('rm -rf /backup/* /tmp/cost; echo 3 >/proc/sys/vm/drop_caches')
    begun = lab.clock()
    node.run(f'PATH=/hook:$PATH raftblk backup {POOL}/{name} /backup', timeout=600)
    took = lab.clock() - begun
    rows = [line.split() for line in node.run('cat /tmp/cost').out.splitlines()]
    # The debug kernel does not count a process's I/O.
    counted = ('VmHWM',) if lab.kernel.debug else ('VmHWM', 'rchar', 'wchar')
    found = {what: max(int(row[1]) for row in rows if row[0] == f'{what}:') for what in counted}
    found['stored'] = int(node.run('stat -c %s /backup/0001.qcow2').out)
    lab.say(f'{GIB[name]} GiB: {took:.1f} s, {found}')
    expect('it has written the data', found.get('wchar', found['stored']) > 256 << 20)
    return found


def run(lab):
    n1 = _pool.form(lab)
    n1.run('mkdir /backup /hook && mount -t tmpfs none /backup && '
           'yes | head -c 16384k >/tmp/data && cat >/hook/lvm && chmod +x /hook/lvm',
           input='#!/bin/sh\n[ $1 != lvremove ] || for pid in $(pidof raftblk); do '
                 '! grep -q backup /proc/$pid/cmdline || cat /proc/$pid/status /proc/$pid/io; '
                 'done >/tmp/cost\nexec /sbin/lvm "$@"\n')
    for name in GIB:
        fill(n1, name)
    for _ in range(lab.times(2, 1)):
        small, large = (cost(lab, n1, name) for name in GIB)
        for what in small:
            expect(f'{what} is at most a quarter more', large[what] <= 1.25 * small[what])
