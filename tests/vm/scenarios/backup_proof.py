# SPDX-License-Identifier: GPL-2.0
"""A backup that succeeds restores the volume: after a repair, a set-back disk, or late entries.

n2 is on a thick logical volume, and n3 on a thin one, whose pool fills while a target hangs.  The
volume begins without any feature.
"""

import glob
import os
import re

from rblab import thin
from rblab.lab import Together

import verify
from _cache import held_open, write
from _common import DEVICE, VOLUME, caught_up, expect, pause, voters
from _page import chapter
from backup import DIR, DISK, MIB, Volume, after_lvm, back_up, give, holds, lvm, qemu_img, take
from cache import all_wait

LAB = {'nodes': 3, 'disk': '32M', 'extra_disks': {'b': '96M'}, 'modules': ['dm_snapshot'],
       'slow': 4}
TIMEOUT = 1200

SIZE = 4 * MIB
SMALL = ('--size', str(SIZE), '--log-size', '4M', '--extent-size', '256K')
MENDED = r'^raftblk0 \(vol0\): sectors \d+ to \d+ of \S+ differed from another member, and were '
DM = 'DM_DISABLE_UDEV=1 dmsetup'
THIN_MIB = 24


def form(lab, *options):
    n1, n2, n3 = lab
    lab.allow(MENDED, *verify.SAYS)
    lab.load()

    def prepare(node, *commands):
        thin.install(node)
        node.run('mkdir /backup')
        for words in 'vgcreate -s 1M plain /dev/vdb', *commands:
            lvm(node, words)
    Together([lambda: prepare(n2, 'lvcreate -n data -L 16M plain', 'lvcreate -n one -L 16M plain'),
              lambda: prepare(n3, f'lvcreate -n data -V 16M -L {THIN_MIB}M --thinpool thin plain')
              ]).join()
    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, *SMALL, *options, timeout=300)
    token = n1.raftblk('token', VOLUME).out.strip()
    for node in n2, n3:
        node.raftblk('join', n1.name, DISK, '--addr', node.address, '--token', token, timeout=300)
    lab.wait(lambda: len(voters(n1)) == 3, 60, 'all members to vote')
    volume = Volume(n1, DEVICE, SIZE)
    volume.write(0, MIB // 4)
    caught_up(lab)
    return volume


def forget(path):
    """Take the newest file out of the chain again."""
    for name in glob.glob(path.removesuffix('qcow2') + '*'):
        os.remove(name)


def repair(lab, volume):
    """The bad block gets into the chain on n2.  Either member gets it out again."""
    n1, n2, n3 = lab
    volume.write(MIB, 4096)
    written = n1.status(VOLUME)['commit']
    # Before a checkpoint, the log would give the right block.
    while n2.status(VOLUME)['checkpoint'] < written:
        volume.write(3 * MIB, MIB // 2)
    caught_up(lab)
    n2.raftblk('down', VOLUME, timeout=120)
    start = n2.raftblk('dump', DISK, '--json')['super']['data_start']
    n2.run(f'yes | dd of={DISK} bs=512 count=1 seek={start + MIB // 512} conv=fsync')
    n2.raftblk('up', DISK, timeout=120)
    caught_up(lab)
    bad = back_up(lab, n2)
    qemu_img('convert', '-f', 'qcow2', '-O', 'raw', bad, f'{lab.state}/raw')
    with open(f'{lab.state}/raw', 'rb') as raw:
        expect('the chain has the bad block', raw.read()[MIB:MIB + 4], b'y\ny\n')
    verify.verify(n1, '--repair')
    path = back_up(lab, n3)
    holds(lab, path, volume)
    forget(path)
    n3.run(f'rm {DIR}/{os.path.basename(path)}*')
    holds(lab, back_up(lab, n2), volume)


def late_entries(lab, volume):
    """Heartbeats reach n3, and entries do not.  It may refuse after a lag of ten seconds."""
    n1, _, n3 = lab
    give(lab, n3)
    hook = after_lvm(n3, 'fullreport', 'touch /tmp/begun')
    with held_open(n1):
        lab.net.mtu(1, 3, 1200)
        volume.write(2 * MIB, 65536)
        command = n3.spawn(f'{hook} raftblk backup {VOLUME} {DIR}')
        lab.wait(lambda: not n3.run('test -e /tmp/begun', check=False).rc, 120, 'it to begin')
        lab.sleep(4)
        lab.net.mtu(1, 3)
        command.wait(300)
    lab.say(f'n3: {command.out.strip()} {command.err.strip()}')
    if command.rc:
        expect(f'the reason for the refusal ({command.err})', 'lags' in command.err)
    else:
        holds(lab, take(lab, n3), volume)
    caught_up(lab)


def set_back(lab, *options):
    """The second history gets more entries than the first one had."""
    n2, disk, folder = lab.node(2), '/dev/plain/one', '/backup/one'

    def restart(meanwhile):
        n2.raftblk('down', 'one', timeout=120)
        n2.run(f'dd {meanwhile} bs=1M conv=fsync', timeout=120)
        n2.raftblk('up', disk, timeout=120)
        return Volume(n2, n2.status('one')['device'], SIZE)

    n2.raftblk('create', 'one', disk, '--addr', n2.address, *SMALL, *options, timeout=300)
    restart(f'if={disk} of=/tmp/older').write(0, 4096)
    back_up(lab, n2, 'one', folder)
    volume = restart(f'if=/tmp/older of={disk}')
    for block in range(8):
        volume.write(MIB + block * 4096, 4096)
    holds(lab, back_up(lab, n2, 'one', folder), volume)
    n2.raftblk('down', 'one', timeout=120)


def flushes(lab):
    """The command that the manual advises waits for the write cache."""
    n1 = lab.node(1)
    advice, = re.findall(r'has the device open \| `(.*?)`',
                         chapter('What a backup has', 'backup.md'))
    n1.raftblk('upgrade', VOLUME, timeout=120)
    n1.raftblk('set', VOLUME, 'cache=writeback', timeout=120)
    with held_open(n1):
        all_wait(lab, n1, advice.replace(f'/dev/raftblk/{VOLUME}', DEVICE), before=write('cached'))


def target_hangs(lab):
    """LVM would hang too, if it read the target's disk."""
    n3 = lab.node(3)
    n3.run(f'{DM} create target --table "0 32768 linear {n3.device} 0" && mkdir /target && '
           'mke2fs -q -t ext4 /dev/mapper/target && mount /dev/mapper/target /target', timeout=120)
    used = float(lvm(n3, 'lvs --noheadings -o data_percent plain/thin').out)
    lvm(n3, f'lvcreate -n filler -V {THIN_MIB}M --thinpool thin plain')
    hook = after_lvm(n3, 'lvcreate', f'{DM} suspend --nolockfs --noflush target')
    n3.detach(f'{hook} raftblk backup {VOLUME} /target >/tmp/said 2>&1; echo $? >/tmp/rc')
    lab.wait(lambda: 'SUSPENDED' in n3.run(f'{DM} info target').out, 120, 'the target to hang')
    pause(2)
    expect('a snapshot', 'raftblk_backup' in n3.run(f'{DM} ls').out)
    n3.run('dd if=/dev/zero of=/dev/plain/filler bs=64k oflag=direct '
           f'count={int((97 - used) / 100 * THIN_MIB * 16)}', timeout=300)
    lab.wait(lambda: 'raftblk_backup' not in n3.run(f'{DM} ls').out, 60, 'the snapshot to go')
    lab.wait(lambda: not n3.run('test -s /tmp/rc', check=False).rc, 60, 'the command to end')
    said = n3.run('cat /tmp/said /tmp/rc').out
    expect(f'what it says ({said})', '% full' in said and said.endswith('\n1\n'))
    n3.run(f'{DM} resume target')
    lab.wait(lambda: not n3.run('umount /target', check=False).rc, 60, 'its child to end')
    n3.run(f'{DM} remove target')


def run(lab):
    volume = form(lab, '--compat', '0.1')
    holds(lab, back_up(lab, lab.node(3)), volume)
    for part in repair, late_entries:
        lab.say(part.__name__.replace('_', ' '))
        part(lab, volume)
    for part in set_back, target_hangs, flushes:
        lab.say(part.__name__.replace('_', ' '))
        part(lab)
