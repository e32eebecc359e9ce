# SPDX-License-Identifier: GPL-2.0
"""udev and systemd bring up a volume with shards at boot, and leave its copies alone."""

import _shards
from _common import DEVICE, VOLUME, expect
from _shards import await_copies, copy_path

LAB = {'nodes': 1, 'disk': '64M', 'extra_disks': {'b': '16M'}, 'systemd': [1],
       'packages': ['lvm2'], 'modules': ['dm_mod']}
TIMEOUT = 900
LONG = True

FSTAB = f'/dev/raftblk/{VOLUME} /srv ext4 _netdev,nofail 0 0'


def check_units(node):
    failed = node.run('systemctl list-units --failed --no-legend "raftblk*"').out
    expect('units that have failed', failed, '')
    units = node.run('systemctl list-units --all --no-legend "raftblk@*"').out
    expect(f'one unit, for the root ({units})', len(units.splitlines()), 1)
    node.run(f'systemctl is-active raftblk-tend@{VOLUME}')
    known = node.run(f'udevadm trigger --settle {copy_path(1)}; udevadm info {copy_path(1)}').out
    expect('what udev takes a copy for', 'ID_FS_TYPE=raftblk_shard' in known)


def run(lab):
    n1 = _shards.form(lab, shards=2, size='16M', copies=1)
    n1.run(f'mke2fs -q -t ext4 {DEVICE} && mount {DEVICE} /srv && echo one >/srv/file && '
           f'echo "{FSTAB}" >>/etc/fstab', timeout=120)
    check_units(n1)

    lab.say('it reboots')
    n1.reboot(120)
    lab.wait(lambda: ' /srv ' in n1.run('cat /proc/mounts').out, 120, 'the mount', every=2)
    expect('the file', n1.run('cat /srv/file').out, 'one\n')
    expect('the filesystem was unmounted', 'recovery complete' not in n1.run('dmesg').out)
    await_copies(lab, n1, 1)
    check_units(n1)

    lab.say('it reboots, and a disk of the group is dead')
    lab.allow(r"^lvm\[\d+\]: +WARNING: (Couldn't find device|VG \S+ is missing PV)")
    n1.run(f'lvm vgextend {_shards.GROUP} /dev/vdb && blkdiscard --force --zeroout /dev/vdb',
           timeout=120)
    n1.reboot(120)
    lab.wait(lambda: ' /srv ' in n1.run('cat /proc/mounts').out, 120, 'the mount', every=2)
    n1.run(f'lvm vgreduce --removemissing {_shards.GROUP}', timeout=120)

    lab.say('down, and up without a name')
    n1.raftblk('down', VOLUME, '--unmount', timeout=120)
    n1.run(f'lvm vgchange --activate n {_shards.GROUP}', timeout=120)
    expect('complaints', n1.raftblk('up', timeout=120).err, '')
    await_copies(lab, n1, 1)
    lab.wait(lambda: ' /srv ' in n1.run('cat /proc/mounts').out, 120, 'the mount', every=2)
    n1.raftblk('down', VOLUME, '--unmount', timeout=120)
    n1.raftblk('wipe', _shards.ROOT, '--yes', timeout=120)
    expect('logical volumes', _shards.logical_volumes(n1), {})
