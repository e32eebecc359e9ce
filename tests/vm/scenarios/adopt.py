# SPDX-License-Identifier: GPL-2.0
"""An ext4 is adopted, joined in three ways, written, grown, failed over and released."""

import random

from _adopt import adopt, checksum, join
from _common import (DEVICE, REMOVED_SAYS, VOLUME, bytes_sent, caught_up, expect, settled,
                     shell_refused, up, voters, wait_gone)

LAB = {'nodes': 3, 'disk': '232M'}
TIMEOUT = 600
DEBUG = True

BLOCK = 4096
SIZE = 48 << 20
GROWN = 72 << 20

FILL = '''set -e
dd if=/dev/urandom of=/tmp/noise bs=1M count=4
for i in $(seq 0 11); do dd if=/tmp/noise of=/dev/vda bs=4M seek=$i; done
mkfs.ext4 -q -F -E nodiscard /dev/vda 48M
mkdir -p /mnt && mount /dev/vda /mnt && cp /tmp/noise /mnt/old
'''


def copy_nearly(source, target):
    """The other disk gets the same data, but for one block in a hundred.  Both are off."""
    with open(source.disk_path, 'rb') as image:
        data = bytearray(image.read(SIZE))
    chance = random.Random(1)
    for block in chance.sample(range(1, SIZE // BLOCK), SIZE // BLOCK // 100):
        data[block * BLOCK:(block + 1) * BLOCK] = chance.randbytes(BLOCK)
    with open(target.disk_path, 'r+b') as image:
        image.write(data)


def joins_cheaply(lab, node):
    before = bytes_sent(lab)
    join(node, lab.node(1), '/dev/vda', '--adopt', '--yes')
    share = (bytes_sent(lab) - before) / SIZE
    lab.say(f'{node.name} has joined, with {share:.2%} of the volume on the wire')
    expect('less than 2 %', share < 0.02)


def prepare(lab):
    n1, n2, _ = lab
    create = f'raftblk create {VOLUME} /dev/vda --addr {n1.address} --adopt'
    n1.run(FILL, timeout=120)
    n1.load()
    shell_refused(n1, create, 'is in use', code=1)
    expect('a dry run', 'it is now: ' in n1.run(f'{create} --dry-run').out)
    n1.run('umount /mnt && echo /dev/vda /mnt ext4 defaults >/etc/fstab')
    shell_refused(n1, create, '/etc/fstab names /dev/vda', code=1)
    n1.run('rm /etc/fstab && sync')
    lab.kill(1, 2)
    copy_nearly(n1, n2)
    lab.start(1, 2)
    lab.load()


def write(node, name):
    node.run(f'set -e; mkdir -p /mnt; mount {DEVICE} /mnt; cd /mnt; '
             f'dd if=/dev/urandom of={name} bs=1M count=4; md5sum {name} >{name}.sum; cd /; '
             'umount /mnt', timeout=120)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*REMOVED_SAYS)
    prepare(lab)
    before = checksum(n1, '/dev/vda', SIZE)
    adopt(n1, '/dev/vda', '--log-size', '8M')
    expect('what blkid finds', n1.run('blkid -p /dev/vda', check=False).out, '')
    expect('the volume', checksum(n1, DEVICE, SIZE), before)
    joins_cheaply(lab, n2)
    join(n3, n1, '/dev/vda', '--large-writes', 'once')
    lab.wait(lambda: len(voters(n1)) == 3 and settled(n1), 60, 'all to vote')

    lab.say('it is written, and grows')
    write(n1, 'first')
    n1.raftblk('resize', VOLUME, str(GROWN), timeout=120)
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=50 count=20 oflag=direct', timeout=120)

    lab.say('n3 is removed, and comes back with its disk')
    caught_up(lab)
    n3.raftblk('down', VOLUME)
    n1.raftblk('member', 'remove', VOLUME, '3', '--yes')
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=4K seek=12800 count=3 oflag=direct')
    joins_cheaply(lab, n3)
    lab.wait(lambda: len(voters(n1)) == 3 and settled(n1), 60, 'all to vote')

    lab.say('n1 dies')
    n1.kill()
    wait_gone(lab, n1)
    write(n2, 'second')
    n1.start()
    up(n1)
    caught_up(lab)
    last = checksum(n2, DEVICE, GROWN)
    shell_refused(n2, 'raftblk release /dev/vda --yes', 'is in use', code=1)
    for node in lab:
        node.raftblk('down', VOLUME)
    for node in lab:
        node.unload()
        node.raftblk('release', '/dev/vda', '--yes', timeout=300)
        expect(f'the plain device of {node.name}', checksum(node, '/dev/vda', GROWN), last)
        node.run('set -e; e2fsck -fn /dev/vda; mkdir -p /mnt; mount -o ro /dev/vda /mnt; cd /mnt; '
                 'md5sum -c first.sum second.sum', timeout=120)
