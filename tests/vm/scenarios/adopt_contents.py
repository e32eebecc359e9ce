# SPDX-License-Identifier: GPL-2.0
"""Enlarged ext4, XFS, btrfs, LUKS, LVM and GPT are adopted, lose their power, and are released."""

import collections
import hashlib

from rblab.compare import DataArea
from rblab.lab import Together

from _adopt import device_of, shell
from _common import expect

# Commands for the device $D, which has `first` MiB and then `mib`.  `open` sets $F to the device of
# the filesystem.  `enlarge` runs before that, and `grow` while it is mounted on $M.
Kind = collections.namedtuple(
    'Kind', 'first mib make check grow open close enlarge options',
    defaults=('e2fsck -fn $F', 'resize2fs $F', 'F=$D', ':', ':', ()))
LUKS = 'printf key | cryptsetup'
KINDS = {
    'ext4': Kind(8, 24, 'mkfs.ext4 -q $D'),
    'xfs': Kind(300, 332, 'mkfs.xfs -q $D', 'xfs_repair -n $F', 'xfs_growfs $M'),
    'btrfs': Kind(128, 256, 'mkfs.btrfs -q $D', 'btrfs check $F', 'btrfs filesystem resize max $M'),
    'luks': Kind(
        10, 26, f'{LUKS} luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --offset 4096 '
        f'$D -; {LUKS} open -d - $D plain; mkfs.ext4 -q /dev/mapper/plain; cryptsetup close plain',
        open=f'{LUKS} open -d - $D plain; F=/dev/mapper/plain', close='cryptsetup close plain',
        options=('--size', '26M', '--yes')),
    'lvm': Kind(
        9, 25, 'vgcreate -q --devices $D vg $D; lvcreate -qy --devices $D -n lv -l 100%FREE vg; '
        'mkfs.ext4 -q /dev/mapper/vg-lv; vgchange -qan --devices $D vg',
        open='vgchange -qay --devices $D vg; F=/dev/mapper/vg-lv',
        close='vgchange -qan --devices $D vg',
        enlarge='pvresize -q --devices $D $D; lvextend -q --devices $D -l +100%FREE vg/lv'),
    'gpt': Kind(
        10, 26, 'printf "label: gpt\\n,8M\\n" | sfdisk -q --no-tell-kernel $D; '
        'mkfs.ext4 -qF -E offset=1048576 $D 8M',
        open='F=$(losetup --show -fP $D)p1', close='losetup -d ${F%p1}',
        enlarge='echo ,+ | sfdisk -q --no-tell-kernel -N 1 $D'),
}
DISKS = {name: f'/dev/vd{letter}' for name, letter in zip(KINDS, 'bcdefg')}

LAB = {'nodes': 3, 'disk': '8M', 'mem': 512, 'bench': True,
       'extra_disks': {'ext4': '48M', 'xfs': '360M', 'btrfs': '280M', 'luks': '48M', 'lvm': '48M',
                       'gpt': '48M'}}
TIMEOUT = 2400
LONG = True

MODULES = 'modprobe -a loop xfs btrfs dm_crypt xts ecb aesni_intel algif_skcipher'
READ = 'cd $M; md5sum -c *.sum; echo *.sum >&3; cd /'
FILES = ['first.sum', 'grown.sum', 'on-n1.sum', 'on-n2.sum']


def write(name, files=1):
    """Each file has 2 MiB, and a folder.  XFS puts each folder into another allocation group."""
    return (f'cd $M; mkdir $(seq {files} | sed s/^/{name}/); for folder in {name}?; do '
            'dd if=/dev/urandom of=$folder/data bs=2M count=1; done; '
            f'md5sum {name}?/data >{name}.sum; cd /')


def use(node, name, device, *steps):
    """Mount the data, and take these steps.  Return what READ lists."""
    return shell(node, '\n'.join([f'exec 3>&1 >&2; D={device} M=/mnt/{name}; mkdir -p $M',
                                  KINDS[name].open, 'mount $F $M', *steps])).out.split()


def verify(node, name, device, *steps):
    kind = KINDS[name]
    expect(f'the files of {name} on {node.name}',
           use(node, name, device, *steps, READ, 'umount $M', kind.check, kind.close), FILES)


def make_and_enlarge(node, name):
    """A loop device stands for the disk at each size.  Small kinds outgrow their first size."""
    kind, loop = KINDS[name], '/dev/loop7'
    shell(node, f'D={loop}; losetup --sizelimit {kind.first}M $D {DISKS[name]}; {kind.make}')
    use(node, name, loop, write('first'), 'umount $M', kind.close)
    shell(node, f'D={loop}; losetup -d $D; losetup --sizelimit {kind.mib}M $D {DISKS[name]}; '
          f'{kind.enlarge}')
    use(node, name, loop, kind.grow, write('grown', 5), 'umount $M', kind.close)
    node.run(f'losetup -d {loop}; sync {DISKS[name]}')


def image_of(node, name):
    return node.disks[node.lab.disk_names().index(name)].image


def on_disk(node, name):
    """The sum of the data on a plain device.  All has to be flushed."""
    with open(image_of(node, name), 'rb') as image:
        return hashlib.md5(image.read(KINDS[name].mib << 20)).hexdigest()


def on_member(node, name):
    """The same for a member that is down."""
    with open(image_of(node, name), 'rb') as image:
        return hashlib.md5(DataArea(image.name).read(image, 0, KINDS[name].mib << 20)).hexdigest()


def blank_disk(node, join):
    join(node)


def unclean_disk(node, join):
    """A joiner gets its size from the volume."""
    node.run(f'mkfs.ext4 -q {DISKS["ext4"]} 8M && '
             f'debugfs -w -R "feature needs_recovery" {DISKS["ext4"]}')
    join(node, '--adopt', '--yes')


def larger_disk(node, join):
    """The label of the physical volume is smaller than the volume, but its extents are not."""
    shell(node, f'D={DISKS["lvm"]}; pvcreate -qy --setphysicalvolumesize 9M $D; '
          'vgcreate -q old $D; pvresize -qy --setphysicalvolumesize 29M $D; sync $D')
    before = on_disk(node, 'lvm')
    got = join(node, '--adopt', '--yes', check=False)
    expect(got.err, got.rc == 1 and 'larger than the volume' in got.err and '--force' in got.err)
    expect('the disk', on_disk(node, 'lvm'), before)
    join(node, '--force', '--yes')


OLD_DISKS = {'ext4': unclean_disk, 'lvm': larger_disk}


def adopt(lab, name):
    n1, n2, n3 = lab
    kind = KINDS[name]
    n1.raftblk('create', name, DISKS[name], '--addr', n1.address, '--adopt', *kind.options,
               timeout=120)
    expect(f'the size of {name}', n1.status(name)['size'], kind.mib << 20)
    token = n1.raftblk('token', name).out.strip()

    def join(node, *options, check=True):
        return node.raftblk('join', n1.address, DISKS[name], '--addr', node.address, '--token',
                            token, *options, check=check, timeout=600)
    OLD_DISKS.get(name, blank_disk)(n2, join)
    join(n3, '--role', 'witness')


def bring_up(*nodes):
    Together([lambda node=node: node.run(
        f'set -e; {MODULES}; for disk in {" ".join(DISKS.values())}; do raftblk up $disk; done',
        timeout=300) for node in nodes]).join()


def is_level(lab, name):
    states = [node.status(name) for node in (lab.node(1), lab.node(2))]
    leads = [state for state in states if state['role'] == 'leader']
    return (leads and not any('catchup' in state for state in states)
            and {state['applied'] for state in states} == {leads[0]['last']})


def all_level(lab):
    for name in KINDS:
        lab.wait(lambda: is_level(lab, name), 120, f'n1 and n2 to have all of {name}', every=1)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(r'^GPT:', r'^Alternate GPT')
    lab.load()
    n1.run(MODULES)
    for name in KINDS:
        lab.say(f'{name} is made and enlarged')
        make_and_enlarge(n1, name)
    for name in KINDS:
        lab.say(f'{name} is adopted')
        adopt(lab, name)

    lab.say('all are mounted and written on n1, and all machines lose their power')
    for name in KINDS:
        use(n1, name, device_of(n1, name), write('on-n1'), 'sync -f $M')
    # A witness has no data, so n2 must have all of it to go on without n1.
    all_level(lab)
    lab.kill()
    lab.start()
    lab.load()
    bring_up(n2, n3)
    for name in KINDS:
        lab.say(f'n2 reads {name}')
        verify(n2, name, device_of(n2, name), write('on-n2'))

    lab.say('n1 is back')
    bring_up(n1)
    all_level(lab)
    lab.unload_all()
    for name, disk in DISKS.items():
        lab.say(f'n1 releases {name}')
        n1.raftblk('release', disk, '--yes', timeout=300)
        expect(f'the plain device of {name}', on_disk(n1, name), on_member(n2, name))
        verify(n1, name, disk)
