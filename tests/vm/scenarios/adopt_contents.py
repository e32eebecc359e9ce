# SPDX-License-Identifier: GPL-2.0
"""XFS, btrfs, LUKS, LVM and a disk image are adopted, joined, grown, failed over and released."""

import collections
import os

from _adopt import adopt, checksum, join
from _common import DEVICE, VOLUME, caught_up, expect, settled, voters, wait_gone

LAB = {'nodes': 3, 'disk': '400M', 'mem': 512, 'systemd': [1, 2], 'bench': True,
       'packages': ['xfsprogs', 'btrfs-progs', 'cryptsetup-bin', 'lvm2', 'fdisk', 'kpartx'],
       'modules': ['xfs', 'btrfs', 'loop', 'dm_crypt', 'xts', 'ecb', 'aesni_intel',
                   'algif_skcipher']}
TIMEOUT = 2400
LONG = True

# Commands for the device $D.  `open` sets $F to that of the filesystem.
Kind = collections.namedtuple('Kind', 'mib make check open close grow options',
                              defaults=('F=$D', ':', ':', ()))
EXT4 = 'e2fsck -fn $F'
LUKS = 'printf key | cryptsetup'
KINDS = {
    'xfs': Kind(300, 'mkfs.xfs -qf $D', 'xfs_repair -n $F', grow='xfs_growfs /mnt'),
    'btrfs': Kind(256, 'mkfs.btrfs -qf $D', 'btrfs check $F',
                  grow='btrfs filesystem resize max /mnt'),
    'luks': Kind(48, f'{LUKS} luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 $D -; '
                 f'{LUKS} open -d - $D plain; mkfs.ext4 -q /dev/mapper/plain; udevadm settle; '
                 'cryptsetup close plain', EXT4, f'{LUKS} open -d - $D plain; F=/dev/mapper/plain',
                 'cryptsetup close plain', 'resize2fs $F', ('--size', '48M', '--yes')),
    'lvm': Kind(48, 'pvcreate -qy --setphysicalvolumesize 48M $D; vgcreate -q vg $D; '
                'lvcreate -qy -n lv -L 24M vg; mkfs.ext4 -q /dev/vg/lv; udevadm settle; '
                'vgchange -qan vg', f'pvck $D; {EXT4}',
                'vgchange -qay vg; F=/dev/vg/lv', 'vgchange -qan vg',
                'pvresize $D; lvextend -l +100%FREE $F; resize2fs $F'),
    'image': Kind(48, 'printf "label: gpt\\n,\\n" | sfdisk -q $D; kpartx -as $D; '
                  'mkfs.ext4 -q /dev/mapper/*p1; udevadm settle; kpartx -d $D', EXT4,
                  'kpartx -as $D; F=$(echo /dev/mapper/*1)', 'kpartx -d $D'),
}
MORE = 16


def use(node, kind, device, name=None, more=':'):
    """Check the filesystem and all its files.  Then add a file."""
    add = f'head -c 2M /dev/urandom >{name}; md5sum {name} >{name}.sum' if name else ':'
    return node.run(
        f'set -e; exec 3>&1 >&2; D={device}; {kind.open}; {kind.check}; mount $F /mnt; {more}; '
        f'cd /mnt; {add}; md5sum -c *.sum; echo *.sum >&3; cd /; umount /mnt; udevadm settle; '
        f'{kind.close}', timeout=300).out.split()


def fill(node, kind):
    """The content is made on the start of the disk, as if that had been enlarged since."""
    device = '/dev/vda'
    # LVM would see its label twice.
    if kind is not KINDS['lvm']:
        device = node.run(f'losetup --show -f --sizelimit {kind.mib}M {device}').out.strip()
    node.run(f'set -e; D={device}; {kind.make}', timeout=300)
    use(node, kind, device, 'before')
    node.run('losetup -D; udevadm settle; sync')


def story(lab, kind):
    n1, n2, n3 = lab
    size, grown = kind.mib << 20, kind.mib + MORE << 20
    fill(n1, kind)
    n1.run('vgchange -qan; udevadm settle')
    before = checksum(n1, '/dev/vda', size)
    adopt(n1, '/dev/vda', '--log-size', '16M', *kind.options)
    expect('size', n1.status(VOLUME)['size'], size)
    expect('the volume', checksum(n1, DEVICE, size), before)
    join(n2, n1, '/dev/vda')
    join(n3, n1, '/dev/vda', '--role', 'witness')
    lab.wait(lambda: len(voters(n1)) >= 2 and settled(n1), 60, 'n2 to vote')
    use(n1, kind, DEVICE, 'adopted')
    n1.raftblk('resize', VOLUME, str(grown), timeout=120)
    use(n1, kind, DEVICE, 'grown', kind.grow)
    caught_up(lab)
    lab.partition([1], [2, 3])
    wait_gone(lab, n1)
    files = use(n2, kind, DEVICE, 'elsewhere')
    expect('files', len(files), 4)
    lab.heal()
    caught_up(lab)
    last = checksum(n2, DEVICE, grown)
    for node in lab:
        node.raftblk('down', VOLUME)
    n3.raftblk('wipe', '/dev/vda', '--yes')
    for node in n1, n2:
        node.raftblk('release', '/dev/vda', '--yes', timeout=600)
        expect(f'the plain device of {node.name}', checksum(node, '/dev/vda', grown), last)
        expect(f'files on {node.name}', use(node, kind, '/dev/vda'), files)
        node.run('udevadm settle; vgchange -qan; wipefs -a /dev/vda; '
                 'dd if=/dev/zero of=/dev/vda bs=1M count=1 conv=fsync; udevadm settle')


def run(lab):
    lab.allow(r'^GPT:', r'^Alternate GPT')
    lab.load()
    for name in os.environ.get('KINDS', '').split() or KINDS:
        lab.say(name)
        story(lab, KINDS[name])
    lab.kill()
