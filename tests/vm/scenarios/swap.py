# SPDX-License-Identifier: GPL-2.0
"""Swap on the volume, with more data than memory: it survives that all connections break."""

import _clients
from _common import DEVICE, VOLUME, expect, finish, form, pause

LAB = {'nodes': 3, 'disk': '160M', 'mem': 256}
TIMEOUT = 600
LONG = True
VARIANTS = {'swap_client': {'TITLE': 'The same on a machine that is only a client',
                            'ARGS': {'client': True}, 'LAB': {'nodes': 2}}}

# Four at a time copy 4 MiB into tmpfs, 24 MiB more in all than there is memory.
FILL = '''
set -e
avail=$(sed -n 's/^MemAvailable: *\\([0-9]*\\) kB/\\1/p' /proc/meminfo)
dd if=/dev/urandom of=/tmp/hog/0 bs=1M count=4 2>/dev/null
fill()
{
        for n in $(seq $(((avail / 1024 + 24) / 16))); do
                cp /tmp/hog/0 /tmp/hog/$1.$n
        done
}
fill 1 & fill 2 & fill 3 & fill 4 & wait
for file in /tmp/hog/*.1; do
        cmp $file /tmp/hog/0
done
awk '/raftblk/ { print $4 / 4 }' /proc/swaps
'''


def run(lab, client=False):
    lab.allow(r'^Adding \d+k swap on /dev/raftblk0\.')
    members = [2] if client else None
    form(lab, '16M', create=('--size', '96M'), members=members)
    first = lab.node(1)
    if client:
        _clients.attach(first, *_clients.add(lab.node(2), first.name))
    first.run(f'mkswap {DEVICE} && swapon {DEVICE} && mkdir /tmp/hog && '
              'mount -t tmpfs -o size=400M none /tmp/hog')
    full = lab.node(2).status(VOLUME)['applied'] + 200
    filling = first.spawn(FILL)
    lab.wait(lambda: lab.node(2).status(VOLUME)['applied'] > full, 120, 'memory to be full')
    lab.partition()
    pause(8)                    # TCP gives up after 5
    lab.heal()
    filling.wait(300)
    expect(f'filling memory ({filling.err.strip()})', filling.rc, 0)
    pages = int(filling.out)
    print(f'# {pages} pages are swapped out', flush=True)
    expect('swapped out', pages > 1000)
    first.run(f'umount /tmp/hog && swapoff {DEVICE}', timeout=60)
    finish(lab, members)
