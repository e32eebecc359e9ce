# SPDX-License-Identifier: GPL-2.0
"""A volume with shards: bad input, a filesystem, the writer's machine dies, down and up."""

from rblab.oracle import Oracle

import _shards
from _common import DEVICE, VOLUME, expect, refused
from _shards import GROUP, ROOT, copy_path, logical_volumes

LAB = {'nodes': 3, 'disk': '64M'}
TIMEOUT = 600

MIB = 1 << 20
NAMES = {f'{VOLUME}-{part}' for part in ('root', 'shard-1', 'shard-2')}
# The filesystem has the first 8 MiB, and the checked writer two stripes behind it.
MKFS = f'mke2fs -q -t ext4 {DEVICE} 8M'
FILL = (f'mount {DEVICE} /mnt && head -c 3000000 /dev/urandom >/mnt/file && md5sum /mnt/file && '
        'umount /mnt')
CHECK = f'mount -o ro {DEVICE} /mnt && md5sum /mnt/file && umount /mnt'


def create_badly(node):
    create = f'create {VOLUME} --addr {node.address} --log-size 4M --shards 2 --vg'
    refused(node, f'{create} other --size 12M', "no volume group 'other'")
    refused(node, f'{create} {GROUP} --size 1G', 'are needed for all shards')
    refused(node, f'{create} {GROUP} --size 4M', 'each shard needs 4 MiB')


def change_badly(lab):
    n1, n2, _ = lab
    refused(n1, f'member remove {VOLUME} 3', 'each shard needs 3 machines')
    refused(n1, f'member replace {VOLUME} 3', '--drain 3')
    refused(n1, f'member set {VOLUME} 3 --role learner', 'there are no roles')
    refused(n1, f'resize {VOLUME} 8M', 'cannot shrink')
    refused(n2, f'wipe {ROOT} --yes', 'is in use')


def run(lab):
    n1, n2, n3 = lab
    _shards.make_groups(lab)
    create_badly(n1)
    lab.say('create and join')
    _shards.create(n1, shards=2, size='11M')
    refused(n2, ['join', 'n1', '--vg', GROUP, '--addr', n2.address, '--role', 'witness',
                 '--token', n1.raftblk('token', VOLUME).out.strip()], 'does not go with --vg', 2)
    for node in n2, n3:
        _shards.join(node, n1)
    expect('size, in whole stripes', n3.status(VOLUME)['size'], 12 * MIB)
    _shards.await_copies(lab, n1)
    change_badly(lab)
    n1.run(MKFS, timeout=120)
    written = n1.run(FILL, timeout=120).out

    lab.say("the writer's machine dies")
    oracle = Oracle(DEVICE, blocks=64, bs=32768, offset=8 * MIB)
    writer = oracle.write(n1)
    writer.wait_acks(100, 120)
    n1.kill()
    writer.died()
    oracle.verify(n2, timeout=180)
    writer = oracle.write(n2)
    writer.wait_acks(50, 120)
    refused(n3, f'down {VOLUME}', 'there is no majority')
    n1.start()
    _shards.up(n1)
    _shards.await_copies(lab, n2)

    lab.say('down and up')
    n3.raftblk('down', VOLUME)
    refused(n3, f'up {copy_path(1)}', 'only with the whole volume')
    writer.wait_acks(writer.acks + 50, 120)
    n3.raftblk('up', ROOT, timeout=120)
    _shards.await_copies(lab, n3)
    expect('errors', writer.stop().errors, 0)
    oracle.verify(n3, timeout=180)
    expect('the file', n3.run(CHECK, timeout=120).out, written)
    expect('logical volumes', set(logical_volumes(n3)), NAMES)

    lab.say('wipe')
    lab.unload_all()
    refused(n3, f'wipe {ROOT}', 'the copies of 2 of its 2 shards')
    n3.raftblk('wipe', ROOT, '--yes', timeout=120)
    expect('logical volumes', logical_volumes(n3), {})
