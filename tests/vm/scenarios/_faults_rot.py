# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: bits of one machine's disk change, and the disk reports no error."""

import os

from _common import each
from _integrity import flip, sectors_with, settle
from _pool import POOL
from _shards import GROUP

FLIPS = 12


def used_sectors(data):
    return [at // 512 for at in range(0, len(data), 512) if data[at:at + 512].strip(b'\0')]


def choose_anywhere(r):
    with open(r.victim.disk_path, 'rb') as image:
        return r.random.sample(used_sectors(image.read()), FLIPS)


def choose_metadata(r):
    """Of LVM or of the thin pool.  Chance alone would seldom hit these few sectors."""
    device = r.random.choice([r.site.volume_disk(r.victim),
                              f'/dev/mapper/{GROUP}-{POOL}--thin_tmeta'])
    data = r.victim.run(f'dd if={device} bs=64k count=16 iflag=direct', check=False).raw
    if not used_sectors(data):
        return []
    return sectors_with(r.victim, 0, data[r.random.choice(used_sectors(data)) * 512:])[:1]


def bits_flip(r):
    """It is always the same machine, and that has no volume's only copy."""
    r.victim = r.user = node = r.site.rotting
    settle(node)
    sectors = choose_anywhere(r) + (choose_metadata(r) if r.random.random() < 0.25 else [])
    r.say(f'a bit flips in the sectors {sectors} of {node.name}')
    cut = r.random.choice([[], [node], [node], r.site.nodes])
    each(cut, r.site.keep_system)
    r.get_busy()
    if not cut:
        for sector in sectors:
            flip(node, 0, sector)
        return
    r.lab.sleep(r.random.random() * 3)
    r.cut(cut)
    with open(node.disk_path, 'r+b') as image:
        for at in (sector * 512 + r.random.randrange(512) for sector in sectors):
            os.pwrite(image.fileno(), bytes([os.pread(image.fileno(), 1, at)[0] ^ 4]), at)
