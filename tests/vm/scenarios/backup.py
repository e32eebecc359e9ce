# SPDX-License-Identifier: GPL-2.0
"""A chain of backups from three members restores with qemu-img; one that fails leaves nothing.

n1 runs systemd and udev, n2 writes large writes once, and n3 is on a thin volume.  The host stands
in for a shared directory, and knows what the volume must hold.
"""

import copy
import hashlib
import os
import random
import subprocess

from rblab import thin
from rblab.oracle import Oracle

import _pool
from _common import DEVICE, VOLUME, caught_up, each, expect, leader, shell_refused, voters
from _page import follow
from _shards import logical_volumes

LAB = {'nodes': 3, 'disk': '128M', 'extra_disks': {'b': '400M'}, 'mem': 448, 'systemd': [1],
       'packages': ['lvm2'], 'modules': ['dm_snapshot', 'loop']}
TIMEOUT = 1200
LONG = True

MIB = 1 << 20
SIZE = 64 * MIB
EXTENT = 256 << 10
LOG = 4 * MIB
DIR = '/backup/vol0'
DISK = '/dev/plain/data'
COUNT = 'cat /sys/block/vdb/stat >>/tmp/stat'
# It has its snapshot, and waits until /tmp/go exists.
HELD = ('rm -f /tmp/go /tmp/held; {{ sh -c \'echo $$ >/tmp/pid; exec raftblk backup {} -\'; '
        'echo $? >/tmp/rc; }} | {{ head -c1 >/tmp/held; '
        'until [ -e /tmp/go ]; do sleep 0.2; done; cat >>/tmp/held; }}')


class Volume:
    """What was written to a device"""

    def __init__(self, node, device, size):
        self.node, self.device = node, device
        self.data = bytearray(size)
        self.random = random.Random(1)

    def write(self, at, length):
        self.data[at:at + length] = self.random.randbytes(length)
        self.node.run(f'dd of={self.device} bs=1M iflag=fullblock oflag=direct,seek_bytes '
                      f'seek={at}', input=bytes(self.data[at:at + length]), timeout=300)

    def zero(self, at, length):
        self.data[at:at + length] = bytes(length)
        self.node.run(f'blkdiscard --force --zeroout -o {at} -l {length} {self.device}')

    def somewhere(self, length, unit=4096):
        return self.random.randrange((len(self.data) - length) // unit) * unit

    def change(self):
        self.write(self.somewhere(2 * MIB, MIB), 2 * MIB)
        self.zero(self.somewhere(MIB // 2), MIB // 2)
        self.write(self.somewhere(8192), 8192)


def lvm(node, words):
    return node.run(f'{"" if node.system else "DM_DISABLE_UDEV=1"} lvm {words}', timeout=120)


def wrap_lvm(node, script):
    """Return the words before a command that shall call this script in place of lvm."""
    node.run('mkdir -p /tmp/hook && cat >/tmp/hook/lvm && chmod +x /tmp/hook/lvm',
             input=f'#!/bin/sh\n{script}\n')
    return 'PATH=/tmp/hook:$PATH'


def after_lvm(node, verb, command):
    """The same for a command that runs once, after this verb."""
    return wrap_lvm(node, f'/sbin/lvm "$@" || exit; '
                          f'[ "$1" != {verb} ] || {{ rm "$0"; {command}; }}')


def snapshots(node):
    return [name for name in logical_volumes(node) if name.startswith('raftblk_backup')]


def is_tidy(node):
    expect(f'snapshots on {node.name}', snapshots(node), [])
    devices = node.run('dmsetup ls').out
    expect(f'devices of snapshots ({devices})', 'backup' in devices or '-real' in devices, False)


def qemu_img(*words):
    return subprocess.run(['qemu-img', *words], check=False, capture_output=True, text=True)


def holds(lab, path, volume):
    with open(f'{lab.state}/model', 'wb') as model:
        model.write(volume.data)
    for words in ('check', path), ('compare', '-F', 'raw', path, model.name):
        said = qemu_img(*words)
        expect(f'qemu-img {words}', (said.returncode, said.stderr), (0, ''))
        expect(said.stdout, 'mismatch' not in said.stdout)


def store(lab, folder):
    os.makedirs(lab.state + folder, exist_ok=True)
    return lab.state + folder


def give(lab, node, folder=DIR):
    has = node.run(f'mkdir -p {folder}; ls {folder}').out.split()
    for name in set(os.listdir(store(lab, folder))) - set(has):
        node.push(f'{store(lab, folder)}/{name}', f'{folder}/{name}')


def take(lab, node, folder=DIR):
    """Return the path of the new file on the host."""
    new = sorted(set(node.run(f'ls {folder}').out.split()) - set(os.listdir(store(lab, folder))))
    file = f'{new[0][:4]}.qcow2'
    expect('new files', [name for name in new if name != f'{file[:4]}.links.sha256'],
           [file, f'{file}.sha256'])
    for name in new:
        node.pull(f'{folder}/{name}', f'{store(lab, folder)}/{name}')
    return f'{store(lab, folder)}/{file}'


def back_up(lab, node, name=VOLUME, folder=DIR, hook=''):
    give(lab, node, folder)
    said = node.run(f'{hook} raftblk backup {name} {folder}', timeout=300)
    lab.say(f'{node.name}: {said.out.strip()}')
    expect('it has only the changes', 'changes since' in said.out, '0001.qcow2:' not in said.out)
    return take(lab, node, folder)


def hold(lab, node, name=VOLUME):
    command = node.spawn(HELD.format(name))
    lab.wait(lambda: not node.run('test -s /tmp/held', check=False).rc, 120, 'the backup to begin')
    return command


def has_failed(lab, node, command, why):
    """Let a backup go on that was held."""
    node.run('touch /tmp/go')
    said = command.wait(300, False).err
    expect(f'it says {why!r} ({said})', why in said)
    expect('its exit code', node.run('cat /tmp/rc').out, '1\n')
    node.pull('/tmp/held', f'{lab.state}/held')
    node.run('rm /tmp/held')
    expect('qemu-img takes it', not qemu_img('info', '-f', 'qcow2', f'{lab.state}/held').returncode,
           False)
    is_tidy(node)


def form(lab):
    n1, n2, n3 = lab
    lab.load()
    for node in lab:
        node.run('mkdir /backup && mount -t tmpfs -o size=100M none /backup')
    thin.install(n3)
    n2.push_program('/usr/bin/qemu-img')
    n2.run(f'mkdir /dev/raftblk; ln -s {DEVICE} /dev/raftblk/{VOLUME}')     # as udev would
    each(lab, lvm, 'vgcreate -s 1M plain /dev/vdb')
    lvm(n1, 'lvcreate -n data -L 96M plain')
    lvm(n2, 'lvcreate -n data -L 224M plain')
    lvm(n3, 'lvcreate -n data -V 96M -L 160M --thinpool thin plain')
    n1.raftblk('create', VOLUME, DISK, '--addr', n1.address, '--size', str(SIZE), '--log-size',
               str(LOG), '--extent-size', str(EXTENT), timeout=300)
    token = n1.raftblk('token', VOLUME).out.strip()
    for node, how in (n2, 'once'), (n3, 'twice'):
        node.raftblk('join', n1.name, DISK, '--addr', node.address, '--token', token,
                     '--large-writes', how, timeout=300)
    lab.wait(lambda: len(voters(n1)) == 3, 60, 'all members to vote')
    return Volume(n1, DEVICE, SIZE)


def reads_little(lab, volume):
    """The disk counts while the snapshot exists.  LVM and udev read a fixed amount more.

    A member reads what has changed since its own last backup, so each makes one first.
    """
    for node in lab:
        holds(lab, back_up(lab, node), volume)
        if node.number == 2:
            volume.tenth = volume.data[:]       # backup.md restores this file
        for _ in range(len(volume.data) // EXTENT // 100):
            volume.write(volume.somewhere(4096), 4096)
        caught_up(lab)
        hook = wrap_lvm(node, f'[ "$1" != lvremove ] || {COUNT}; /sbin/lvm "$@" || exit; '
                              f'[ "$1" != lvcreate ] || {COUNT}')
        holds(lab, back_up(lab, node, hook=hook), volume)
        before, after = node.run('cat /tmp/stat').out.splitlines()
        read = (int(after.split()[2]) - int(before.split()[2])) * 512
        lab.say(f'{node.name} has read {read} bytes; the volume has {len(volume.data)}')
        expect('it reads at most 2 % and the log', 0 < read <= len(volume.data) // 50 + LOG)


def chain(lab, volume):
    n1, n2, n3 = lab
    volume.write(0, 20 * MIB)
    caught_up(lab)
    follow(lab, 'backup.md', 'Back up', adapt=lambda command: command.replace('tank/db', VOLUME))
    holds(lab, take(lab, n2), volume)
    for step, node in enumerate((n3, n1, n2, n3, n1, n2)):
        if step == 2:
            volume.data += bytes(16 * MIB + 4096)
            n1.raftblk('resize', VOLUME, str(len(volume.data)), timeout=300)
            volume.write(SIZE - 4096, 8192)
            volume.write(len(volume.data) - 8192, 8192)
        volume.change()
        caught_up(lab)
        holds(lab, back_up(lab, node), volume)
    reads_little(lab, volume)
    for node in lab:
        is_tidy(node)


def restore(lab, volume):
    n2 = lab.node(2)
    give(lab, n2)
    for at in range(0, len(volume.data), 8 * MIB):
        volume.node.run(f'yes | dd of={DEVICE} bs=4k count=1 seek={at // 4096} oflag=direct')
    follow(lab, 'backup.md', 'Restore without raftblk',
           adapt=lambda command: command.replace('restored', VOLUME))
    volume.data = volume.tenth
    expect('the restored volume', volume.node.run(f'md5sum <{DEVICE}', timeout=300).out.split()[0],
           hashlib.md5(volume.data).hexdigest())
    for node in lab:
        node.run(f'rm -r {DIR}')


def under_load(lab):
    """The second file has each write that was acknowledged before its command began."""
    _, n2, n3 = lab
    n3.run(f'blkdiscard --force --zeroout -l 8M {DEVICE}', timeout=300)
    oracle = Oracle(DEVICE, blocks=2048)
    writer = oracle.write(n3)
    for _ in range(2):
        writer.wait_acks(writer.acks + 200)
        acked, acks = dict(oracle.acked), writer.acks
        n2.run(f'mkdir -p {DIR}; raftblk backup {VOLUME} {DIR}', timeout=300)
        expect('the writer has gone on', writer.acks > acks)
    writer.stop()
    expect('failed writes', writer.errors, 0)
    n2.run(f'qemu-img convert -n -t directsync -f qcow2 -O raw {DIR}/0002.qcow2 {DEVICE}',
           timeout=300)
    then = copy.copy(oracle)
    then.acked = acked
    lab.say(f'{then.verify(n3)} blocks are as they must be')


def new_leader(lab):
    n3 = lab.node(3)
    heir = next(node for node in lab if node is not leader(lab))
    hook = after_lvm(n3, 'lvcreate', f'raftblk transfer {VOLUME} {heir.name}')
    said = n3.run(f'{hook} raftblk backup {VOLUME} - >/dev/null', timeout=300).err
    expect(f'it takes another snapshot ({said})', 'begins again' in said)
    is_tidy(n3)


def bad_targets(lab):
    n3 = lab.node(3)
    for verb, why in ('lvcreate', 'cannot write to /backup/x'), ('lvremove', 'is missing'):
        hook = after_lvm(n3, verb, 'rm -r /backup/x')
        shell_refused(n3, f'mkdir /backup/x; {hook} raftblk backup {VOLUME} /backup/x', why)
    n3.run('mkdir -p /small && mount -t tmpfs -o size=1M none /small')
    shell_refused(n3, f'raftblk backup {VOLUME} /small', 'No space left')
    expect('files', n3.run('ls -A /small').out, '.raftblk-lock\n')
    shell_refused(n3, f'bash -o pipefail -c "raftblk backup {VOLUME} - | head -c1"', 'Broken pipe')
    is_tidy(n3)
    command = hold(lab, n3)
    shell_refused(n3, f'raftblk backup {VOLUME} /small', 'another backup')
    n3.run('kill -TERM $(cat /tmp/pid)')
    lab.wait(lambda: not snapshots(n3), 120, 'the snapshot to go while the pipe is blocked')
    has_failed(lab, n3, command, 'interrupted')


def overflows(lab):
    n1, _, n3 = lab
    lab.allow('Invalidating snapshot', 'Buffer I/O error on dev dm-')
    lvm(n1, 'lvcreate -n filler -l 98%FREE plain')
    command = hold(lab, n1)
    n1.run(f'yes | dd of={DEVICE} bs=1M count=8 iflag=fullblock oflag=direct', timeout=300)
    has_failed(lab, n1, command, 'the snapshot has overflowed')
    lvm(n1, 'lvremove --yes plain/filler')

    lab.say('a thin pool fills up')
    command = hold(lab, n3)
    used = float(lvm(n3, 'lvs --noheadings -o data_percent plain/thin').out)
    lvm(n3, f'lvcreate -n filler -V {int((97 - used) * 1.6)}M --thinpool thin plain')
    n3.run('dd if=/dev/zero of=/dev/plain/filler bs=1M oflag=direct', check=False, timeout=300)
    has_failed(lab, n3, command, '% full')
    lvm(n3, 'lvremove --yes plain/filler')
    caught_up(lab)


def power_cut(lab):
    """LVM activates a thick snapshot together with its origin."""
    n1 = lab.node(1)
    n1.run('systemctl mask raftblk-guard && sync')      # it would remove the snapshot
    hold(lab, n1)
    n1.run('sync /dev/vdb')     # LVM does not flush its metadata
    n1.kill()
    n1.start()
    lab.wait(lambda: n1.loaded() and n1.status(), 180, 'udev to bring the member up', every=2)
    left = f'/dev/plain/{snapshots(n1)[0]}'
    known = n1.run(f'udevadm info {left}').out
    expect('udev takes it for a member', 'raftblk_member' in known, False)
    n1.raftblk('down', VOLUME, timeout=120)
    shell_refused(n1, f'raftblk up {left} --force', 'snapshot of a backup')
    n1.raftblk('up', timeout=120)
    n1.raftblk('down', VOLUME, timeout=120)
    n1.raftblk('up', DISK, '--force', timeout=120)
    n1.run(f'test {n1.status(VOLUME)["path"]} -ef {DISK}')
    caught_up(lab)
    said = n1.run(f'raftblk backup {VOLUME} - >/dev/null', timeout=300).err
    expect(f'the next backup removes it ({said})', 'Removing the snapshot' in said)
    is_tidy(n1)


def cut_off(lab):
    n3 = lab.node(3)
    lab.partition([1, 2], [3])
    lab.wait(lambda: not n3.status(VOLUME)['quorum'], 60, 'n3 to miss the others')
    shell_refused(n3, f'raftblk backup {VOLUME} - >/dev/null', 'cut off')
    lab.heal()


def other_kinds(lab):
    n1, n2, _ = lab
    lab.allow(*_pool.SAYS)
    loop = 'modprobe loop; f=$(mktemp); truncate -s 16M $f; losetup --find --show $f'
    disk, log, witness = (node.run(loop).out.strip() for node in (n2, n2, n1))
    new = f'--addr {n2.address} --log-size 4M'
    n2.run(f'raftblk create bare /dev/vda {new} --size 8M && '
           f'raftblk create apart {disk} --log-device {log} {new} && '
           f'raftblk create wide --vg plain --shards 2 --copies 1 --size 8M {new}', timeout=300)
    token = n2.raftblk('token', 'bare').out.strip()
    n1.run(f'raftblk join n2 {witness} --role witness --addr {n1.address} --token {token}')
    token = n2.raftblk('client', 'add', 'apart', n1.name).out.split()[-1]
    n1.raftblk('attach', n2.name, '--token', token, timeout=120)
    for node, name, why in ((n2, 'bare', 'no logical volume'), (n2, 'apart', 'second device'),
                            (n2, 'wide', 'has shards'), (n1, 'bare', 'only a witness'),
                            (n1, 'apart', 'only a client')):
        shell_refused(node, f'raftblk backup {name} /tmp', why)
    n1.run('raftblk detach apart && raftblk down bare', timeout=120)
    n2.run('raftblk down bare && raftblk wipe /dev/vda --yes', timeout=120)


def pool(lab):
    _, n2, n3 = lab
    _pool.form(lab, members=[2, 3])
    _pool.create(n2, 'db', *_pool.SMALL, '--copies', '2')
    volume = Volume(n2, _pool.attach(n2, 'db'), 8 * MIB)
    shell_refused(n2, 'raftblk backup tank -', 'is a pool')
    for node in n3, n2:
        volume.change()
        holds(lab, back_up(lab, node, 'tank/db', '/backup/db'), volume)

    lab.say('a backup is killed, and the pool starts again beside its snapshot')
    command = hold(lab, n3, 'tank/db')
    n3.run('kill -9 $(cat /tmp/pid); touch /tmp/go')
    command.wait(60, False)
    _pool.kill_tend(n3)
    n3.raftblk('down', 'tank', timeout=300)
    _pool.up(n3)
    _pool.await_whole(lab, n2, 1)
    expect('snapshots', len(snapshots(n3)), 1)
    n3.run(f'test {n3.status("tank/db")["path"]} -ef /dev/vg/tank-db-*')
    holds(lab, back_up(lab, n3, 'tank/db', '/backup/db'), volume)
    is_tidy(n3)


def run(lab):
    volume = form(lab)
    chain(lab, volume)
    restore(lab, volume)
    for part in (under_load, new_leader, bad_targets, overflows, power_cut, cut_off, other_kinds,
                 pool):
        lab.say(part.__name__.replace('_', ' '))
        part(lab)
