# SPDX-License-Identifier: GPL-2.0
"""create --adopt on resized, unclean and partial data that takes a kernel, and its advice."""

import contextlib
import struct

from _adopt import device_of, shell
from _common import VOLUME, expect, shell_refused
from _page import commands

LAB = {'nodes': 1, 'disk': '440M', 'extra_disks': {'b': '320M', 'c': '96M', 'd': '96M'},
       'mem': 512, 'bench': True}
TIMEOUT = 1800
LONG = True

XFS = '/dev/vda'
BTRFS = '/dev/vdb'
ONE = '/dev/vdc'
TWO = '/dev/vdd'
MIB = 1 << 20
FILL = 'for i in $(seq {0}); do cat /tmp/noise; echo $i; done'
LV = '/dev/mapper/vg-lv'


def create(node, device, options='', volume=VOLUME):
    return f'raftblk create {volume} {device} --addr {node.address} --adopt {options} </dev/null'


def written(node, device):
    counts = node.run(f'sync; cat /sys/dev/block/$(stat -Lc %Hr:%Lr {device})/stat').out.split()
    return counts[6], counts[13]


def not_adopted(node, device, why, options=''):
    """Return the lines of the refusal."""
    before = written(node, device)
    got = shell_refused(node, create(node, device, options), why, code=1)
    expect('sectors written or discarded', written(node, device), before)
    return got.err.splitlines()


def advice(node, device, why, program):
    return next(line for line in not_adopted(node, device, why) if line.split()[0] == program)


@contextlib.contextmanager
def adopted(node, device, options='', volume=VOLUME):
    """Give the volume's device.  Release the disk in the end."""
    node.run(create(node, device, options, volume), timeout=300)
    yield device_of(node, volume)
    node.run(f'raftblk down {volume} && raftblk release {device} --yes', timeout=300)


def survives(node, device, look, mib=None, options=''):
    """The script `look` says the same about the device $D, the volume and the released device."""
    before = shell(node, f'D={device}; {look}').out
    with adopted(node, device, options) as volume:
        if mib:
            expect('the size', node.status(VOLUME)['size'], mib * MIB)
        expect('on the volume', shell(node, f'D={volume}; {look}').out, before)
    expect('after release', shell(node, f'D={device}; {look}').out, before)


def clear(node):
    node.run(f'blkdiscard -fz {ONE} && blkdiscard -fz {TWO}')


# ---- LVM ----

GROUP = f'''vgchange -qqay --devices $D vg; md5sum <{LV}; vgchange -qqan --devices $D vg
vgs --devices $D -o vg_extent_count,vg_mda_used_count,vg_seqno 2>&1'''


def make_lv(mib):
    return (f'lvcreate -qy -n lv -L {mib}M vg; {FILL.format(mib - 1)} >{LV}; sync; '
            'vgchange -qan vg')


def lvm_enlarged(node):
    """The label keeps the first size."""
    shell(node, f'pvcreate -qy --setphysicalvolumesize 16M {ONE}; vgcreate -q vg {ONE}; '
          f'pvresize -q {ONE}; {make_lv(32)}')
    shell(node, advice(node, ONE, 'MiB are missing', 'pvresize') + ' --yes')
    survives(node, ONE, GROUP)


def lvm_second_area(node):
    shell(node, f'pvcreate -qy --pvmetadatacopies 2 --setphysicalvolumesize 16M {ONE}; '
          f'vgcreate -q vg {ONE}; pvresize -qy --setphysicalvolumesize 40M {ONE}; {make_lv(20)}')
    survives(node, ONE, GROUP, 40)
    shell(node, f'pvresize -qy --setphysicalvolumesize 30M {ONE}')
    survives(node, ONE, GROUP, 30)


def lvm_without_group(node):
    shell(node, f'pvcreate -qy --setphysicalvolumesize 16M {ONE}')
    for mib in 40, 24:
        shell(node, f'pvresize -qy --setphysicalvolumesize {mib}M {ONE}')
        survives(node, ONE, 'lvm pvs --devices $D -o pv_uuid,pv_size 2>&1', mib)


def text_of(node):
    """Where the metadata begins on the device, and whether it wraps around the end of its area."""
    head = node.run(f'dd if={ONE} bs=4k skip=1 count=1 iflag=direct').raw
    start, size, at, length = struct.unpack_from('<4Q', head, 24)
    return start + at, at + length > size


def lvm_text(node):
    tags = ' '.join(f'--addtag {letter * 900}' for letter in 'abcdefghijkl')
    shell(node, f'pvcreate -qy --metadatasize 60k --dataalignment 64k --setphysicalvolumesize 16M '
          f'{ONE}; vgcreate -q {tags} vg {ONE}')
    for mib in range(25, 65, 4):
        shell(node, f'pvresize -qy --setphysicalvolumesize {mib * 1024 - 960}K {ONE}')
        at, wraps = text_of(node)
        if wraps:
            break
    expect('the metadata wraps', wraps)
    with adopted(node, ONE):
        expect('the size', node.status(VOLUME)['size'], mib * MIB - 960 * 1024)
    node.run(f'printf x | dd of={ONE} bs=1 seek={at + 1} conv=fsync')
    not_adopted(node, ONE, 'does not say where it ends')


def lvm_several(node):
    shell(node, f'pvcreate -qy --setphysicalvolumesize 16M {ONE}; '
          f'pvcreate -qy --setphysicalvolumesize 16M --pvmetadatacopies 0 {TWO}; '
          f'vgcreate -q vg {ONE} {TWO}; {make_lv(20)}')
    before = shell(node, f'D={ONE},{TWO}; {GROUP}').out
    not_adopted(node, ONE, 'one of several physical volumes')
    not_adopted(node, TWO, 'does not say where it ends')
    not_adopted(node, TWO, 'one of several physical volumes', '--size 16M')
    with adopted(node, ONE, '--yes') as one, adopted(node, TWO, '--size 16M --yes', 'two') as two:
        expect('the group on two volumes', shell(node, f'D={one},{two}; {GROUP}').out, before)


def lvm_in_partitions(node):
    """A guest has added a partition to its group.  Then it adds a disk."""
    shell(node, f'losetup -P --sizelimit 40M /dev/loop0 {ONE}; '
          'printf "label: gpt\\n,16M\\n,16M\\n" | sfdisk -q /dev/loop0; '
          'vgcreate -q --devices /dev/loop0p1,/dev/loop0p2 vg /dev/loop0p1 /dev/loop0p2; '
          'losetup -d /dev/loop0')
    with adopted(node, ONE):
        expect('the size', node.status(VOLUME)['size'], 40 * MIB)
    shell(node, f'lvm vgextend -q vg {TWO}')
    not_adopted(node, ONE, 'LVM2_member in partition 2')
    node.run(f'wipefs -qaf {ONE} && blockdev --rereadpt {ONE}')


# ---- other advice ----

FILES = 'mount -o ro $D /mnt; md5sum /mnt/file; umount /mnt'
PUT = f'{FILL.format(2)} >/mnt/file; sync /mnt/file'


def logical_volume(node):
    shell(node, f'vgcreate -q vg {ONE}; lvcreate -qy -n lv -L 24M vg; mkfs.ext4 -q {LV}; '
          f'mount {LV} /mnt; {PUT}; umount /mnt')
    shell(node, advice(node, LV, 'MiB are missing', 'lvextend'))
    node.run(f'echo plain {LV} none >/etc/crypttab')
    not_adopted(node, LV, 'Remove that line')
    node.run('rm /etc/crypttab')
    survives(node, LV, FILES, 24)
    shell(node, 'vgchange -qan vg')


def journal_elsewhere(node):
    shell(node, f'mke2fs -q -O journal_dev -b 4096 {TWO} 8M; '
          f'mkfs.ext4 -q -b 4096 -J device={TWO} {ONE} 24M; mount {ONE} /mnt; {PUT}; umount /mnt')
    shell(node, advice(node, ONE, 'has its journal on another device', 'tune2fs'))
    node.run(f'blkdiscard -fz {TWO}')
    survives(node, ONE, FILES, 24)


def raid(node):
    """With this metadata, each half looks like the filesystem."""
    shell(node, 'modprobe raid1; mdadm --create -q /dev/md0 --run --level 1 --metadata 1.0 '
          f'--assume-clean --raid-devices 2 {ONE} {TWO}; mkfs.ext4 -q /dev/md0 24M; '
          f'mount /dev/md0 /mnt; {PUT}; umount /mnt; mdadm -q --stop /dev/md0')
    not_adopted(node, ONE, 'name the device of the whole array', '--yes')
    shell(node, f'mdadm -q --assemble /dev/md0 {ONE} {TWO}')
    survives(node, '/dev/md0', FILES, 24)
    shell(node, 'mdadm -q --stop /dev/md0')


# ---- a power cut right after a growth ----

def grow_and_cut(node):
    shell(node, f'''echo 0 >/proc/sys/vm/dirty_writeback_centisecs
        modprobe -a xfs btrfs; echo 720000 >/proc/sys/fs/xfs/xfssyncd_centisecs
        mkfs.xfs -q -d size=300m {XFS}; mkfs.btrfs -q -b 256M {BTRFS}; mkfs.ext4 -q {ONE} 16M
        mkdir /ext4 /btrfs /xfs; mount {ONE} /ext4; mount {BTRFS} /btrfs; mount {XFS} /xfs
        resize2fs {ONE} 32M; btrfs filesystem resize max /btrfs; xfs_growfs -D {400 * 256} /xfs
        for fs in ext4 btrfs xfs; do cp /tmp/noise /$fs/file; sync /$fs/file; done''')
    expect('a dry run on what is mounted', 'until it is unmounted cleanly' in
           node.run(create(node, XFS, '--dry-run')).out)
    node.kill()
    node.start()
    node.load()
    node.run('modprobe -a xfs btrfs')


def unclean_xfs(node):
    blocks, = struct.unpack_from('>Q', node.run(f'head -c 512 {XFS}').raw, 8)
    expect('the growth is only in the log', blocks, 300 * 256)
    shell(node, advice(node, XFS, 'not unmounted cleanly', 'mount'))
    survives(node, XFS, FILES, 400)
    shell(node, f'mount {XFS} /mnt; xfs_growfs -D {396 * 256} /mnt; umount /mnt')
    survives(node, XFS, FILES, 396)


def unclean_ext4(node):
    shell(node, advice(node, ONE, 'not unmounted cleanly', 'e2fsck') + ' -y || [ $? = 1 ]')
    survives(node, ONE, FILES, 32)


def unclean_btrfs(node):
    shrink = advice(node, BTRFS, 'has 320 MiB of data', 'btrfs').replace('MOUNTPOINT', '/mnt')
    shell(node, f'mount {BTRFS} /mnt; {shrink}; umount /mnt')
    survives(node, BTRFS, FILES, int(shrink.split()[3][:-1]))


# ---- DRBD ----

RESOURCE = '''resource r0 {
    device /dev/drbd0; disk /dev/vg/data; meta-disk internal;
    on n1 { address 10.0.0.1:7789; }
    on n2 { address 10.0.0.2:7789; }
}
'''


def drbd_metadata(node):
    """The filesystem ends long before DRBD's superblock, so adoption does not overwrite that."""
    superblock = f'dd if=/dev/vg/data bs=4k skip={32 * 256 - 1} count=1 iflag=direct'
    node.run('cat >/etc/drbd.d/r0.res', input=RESOURCE)
    shell(node, f'''echo 'global {{ usage-count no; }} include "drbd.d/*.res";' >/etc/drbd.conf
        modprobe drbd; wipefs -qa {XFS}; vgcreate -q vg {XFS}; lvcreate -qy -n data -L 32M vg
        drbdadm create-md --force r0; mkfs.ext4 -qF -E nodiscard /dev/vg/data 8M''')
    expect('DRBD has a superblock', any(node.run(superblock).raw))
    for _, command in commands('3. Adopt the disk of n1', 'from-drbd.md'):
        if not command.startswith('raftblk service'):
            shell(node, command)
    expect('the size', node.status(VOLUME)['size'], 8 * MIB)
    expect('DRBD has a superblock', any(node.run(superblock).raw), False)


def run(lab):
    node = lab.node(1)
    lab.allow(r'^GPT:', r'^Alternate GPT', r'^XFS .*EXPERIMENTAL online shrink', r'^drbd')
    lab.load()
    node.run(f'modprobe -a dm_mod loop && head -c {MIB} /dev/urandom >/tmp/noise')
    for story in (lvm_enlarged, lvm_second_area, lvm_without_group, lvm_text, lvm_several,
                  lvm_in_partitions, logical_volume, journal_elsewhere, raid):
        lab.say(story.__name__)
        story(node)
        clear(node)
    for story in grow_and_cut, unclean_xfs, unclean_ext4, unclean_btrfs, drbd_metadata:
        lab.say(story.__name__)
        story(node)
