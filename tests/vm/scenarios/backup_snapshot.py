# SPDX-License-Identifier: GPL-2.0
"""A pool's snapshots continue a chain; a leftover goes by itself; lost blocks are listed."""

import copy

import _pool
from _common import VOLUME, expect, shell_refused
from _snapshots import snapshot, thin_snapshots
from backup import MIB, Volume, after_lvm, back_up, give, hold, holds, lvm, snapshots, take

LAB = {'nodes': 2, 'disk': '192M', 'extra_disks': {'b': '64M'}, 'slow': 2}
TIMEOUT = 1500
LONG = True

DB = 'tank/db'
DIR = '/backup/db'
METRIC = 'raftblk_backup_timestamp_seconds{'
LEFT = 'A broken backup has left the snapshot'


def take_snapshot(volume, name):
    """Return its content.  The volume changes before and after."""
    volume.change()
    snapshot(volume.node, 'create', f'db@{name}')
    moment = copy.copy(volume)
    moment.data = volume.data[:]
    volume.change()
    return moment


def chain(lab, volume):
    n1, n2 = lab
    monday = take_snapshot(volume, 'monday')
    holds(lab, back_up(lab, n1, f'{DB}@monday', DIR), monday)
    holds(lab, back_up(lab, n1, DB, DIR), volume)
    tuesday = take_snapshot(volume, 'tuesday')
    hook = after_lvm(n2, 'lvcreate', f'raftblk snapshot delete {DB}@tuesday')
    holds(lab, back_up(lab, n2, f'{DB}@tuesday', DIR, hook), tuesday)
    holds(lab, back_up(lab, n1, DB, DIR), volume)

    lab.say('a snapshot that is older than the chain')
    said = n1.raftblk('backup', f'{DB}@monday', DIR, '--keep', '1', timeout=300)
    expect(said.out, f'{DB}@monday, full' in said.out)
    holds(lab, take(lab, n1, DIR), monday)
    n1.run(f'test -e {DIR}/0004.qcow2')


def refusals(lab):
    n2 = lab.node(2)
    shell_refused(n2, f'raftblk backup {DB}@friday {DIR}', 'there is no snapshot')
    shell_refused(n2, f'raftblk backup tank/bd {DIR} --every 1d', 'bd')
    lvm(n2, f'lvchange --addtag raftblk_suspect=repaired vg/{thin_snapshots(n2)[0]}')
    shell_refused(n2, f'raftblk backup {DB}@monday {DIR}', 'may have wrong data')
    lvm(n2, f'lvremove --yes vg/{thin_snapshots(n2)[0]}')
    shell_refused(n2, f'raftblk backup {DB}@monday {DIR}', 'run this command on n1')


def leftovers(lab):
    """The guard removes only what has both name and tag, and no backup that runs."""
    n2 = lab.node(2)
    command = hold(lab, n2, DB)
    expect('status calls it broken', LEFT in n2.run('raftblk status', check=False).out, False)
    thin = 'lvcreate -V 4M --thinpool vg/tank-thin --activate n --name'
    lvm(n2, f'{thin} raftblk_backup_00000000')
    stay = snapshots(n2)
    lvm(n2, f'{thin} raftblk_backup_ffffffff --addtag raftblk_backup')
    n2.detach('exec raftblk guard >/tmp/guard.log 2>&1')
    lab.wait(lambda: snapshots(n2) == stay, 120, 'the inactive leftover to go', every=5)
    expect('removals', n2.run('grep -c Removing /tmp/guard.log').out, '1\n')
    n2.run('kill -9 $(cat /tmp/pid); touch /tmp/go')
    command.wait(60, False)
    expect('status shows it', LEFT in n2.run('raftblk status', check=False).out)
    lab.wait(lambda: snapshots(n2) == ['raftblk_backup_00000000'], 120, 'it to go', every=5)


def lost_block(lab):
    n1 = lab.node(1)
    lab.allow(r'I/O error,? (on )?dev', r'failed: error 5; check the disk$',
              'of the volume are lost')
    n1.run('modprobe dm_snapshot')
    lvm(n1, 'vgcreate plain /dev/vdb')
    lvm(n1, 'lvcreate -n data -L 32M plain')
    n1.raftblk('create', VOLUME, '/dev/plain/data', '--addr', n1.address, *_pool.SMALL,
               '--large-writes', 'twice', timeout=300)
    volume = Volume(n1, n1.status(VOLUME)['device'], 8 * MIB)
    volume.write(0, 8 * MIB)
    block = slice(100 * 4096, 101 * 4096)
    with open(n1.disks[1].image, 'rb') as image:
        n1.disks[1].lose(image.read().rindex(volume.data[block]), 512)
    volume.data[block] = bytes(4096)
    give(lab, n1)
    command = f'raftblk backup {VOLUME} /backup/vol0'
    for why in 'cannot read the volume', 'has lost blocks':
        shell_refused(n1, command, why)
        said = n1.run(f'{command} --force', timeout=300).err
        expect(said, said.endswith(f'zeros for:\n  bytes {block.start} to {block.stop - 1}\n'))
        holds(lab, take(lab, n1), volume)
        n1.run(f'! dd if={volume.device} of=/dev/null bs=4k skip=100 count=1 iflag=direct')
    expect('a metric', METRIC in n1.raftblk('metrics', VOLUME).out, False)
    volume.write(block.start, 4096)
    lab.wait(lambda: not n1.status(VOLUME)['lost_blocks'], 60, 'the block to be whole')
    holds(lab, back_up(lab, n1, f'{VOLUME} --force'), volume)
    expect('a metric', METRIC in n1.raftblk('metrics', VOLUME).out)


def run(lab):
    n1 = _pool.form(lab)
    _pool.create(n1, 'db', *_pool.SMALL, '--copies', '2')
    _pool.await_whole(lab, n1, 1)
    chain(lab, Volume(n1, _pool.attach(n1, 'db'), 8 * MIB))
    refusals(lab)
    leftovers(lab)
    lost_block(lab)
