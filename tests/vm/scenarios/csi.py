# SPDX-License-Identifier: GPL-2.0
"""The CSI driver with the real tool, on a member and on a client: faults, codes, leftovers."""

import concurrent.futures

from rblab.lab import Together

import _csi
import _pool
from _common import expect
from client import MIB, RAW, SHARED, attempt, mounted, our_files, refused

LAB = {'nodes': 4, 'disk': '1G', 'extra_disks': {'debian': 'system'}, 'slow': 2}
TIMEOUT = 1200
DEBUG = True
LONG = True


class Host:
    """A machine with the driver.  A volume's paths there are named after a word."""

    def __init__(self, node):
        self.node, self.run = node, node.run
        _csi.lend_debian(node)
        _csi.install(node)
        node.run('modprobe xfs', check=not node.lab.kernel.debug)
        self.csi = _csi.connect(node, our_files())

    def start(self):
        self.run(': >/tmp/csi.log')
        _csi.start_bare(self.node)
        self.node.lab.wait(lambda: 'no unused volume' in self.run('cat /tmp/csi.log').out, 120,
                           'the driver', every=2)

    def use(self, volume, word, how=None, **more):
        self.csi.stage(volume, f'/staged/{word}', how)
        self.csi.publish(volume, f'/staged/{word}', f'/pod/{word}', how, **more)

    def leave(self, volume, word):
        self.csi.unpublish(volume, f'/pod/{word}')
        self.csi.unstage(volume, f'/staged/{word}')

    def room(self, volume, word):
        said = self.csi('NodeGetVolumeStats', volume_id=volume, volume_path=f'/pod/{word}')
        return said['usage'][0]['total']


def delete(host, *volumes):
    for volume in volumes:
        host.csi('DeleteVolume', volume_id=volume)


def cut_off_mkfs(lab, member):
    """The driver dies with mkfs, which has written and flushed a part.  Return the volume."""
    member.run('rm /sbin/mkfs.ext4; cat >/sbin/mkfs.ext4; chmod +x /sbin/mkfs.ext4', input=(
        '#!/bin/sh\nstrace -o /dev/null -e inject=fsync:signal=KILL:when=2 mke2fs -t ext4 "$@"\n'
        'echo $? >/tmp/mkfs; kill -9 $(cat /tmp/csi.pid)\n'))
    refused('UNAVAILABLE', '', member.csi.create, 'files')
    expect('how mkfs has ended', member.run('cat /tmp/mkfs').out, '137\n')
    member.run('ln -sf mke2fs /sbin/mkfs.ext4')
    member.start()
    expect('devices after its start', len(member.node.status()), 1)
    volume = member.csi.create('files')['volume_id']
    member.node.raftblk('attach', volume)
    member.run(['e2fsck', '-fn', member.node.status(volume)['device']])
    lab.say(f'{volume} is whole, although its first mkfs was killed')
    return volume


def one_writer(member, client, volume):
    client.use(volume, 'files', mounted('', 'noexec'))
    client.run('echo first >/pod/files/a && sync')
    refused('UNAVAILABLE', 'in use on', member.use, volume, 'files')
    member.leave(volume, 'files')
    refused('FAILED_PRECONDITION', 'attached on client n4', delete, member, volume)
    expect('the volume of a repeated call', member.csi.create('files')['volume_id'], volume)
    client.csi.publish(volume, '/staged/files', '/pod/look', readonly=True)
    expect('options', client.run('findmnt -no VFS-OPTIONS /pod/look').out, 'ro,noexec,relatime\n')
    client.csi.unpublish(volume, '/pod/look')


def cut_off_writer(lab, member, client, volume):
    lab.say('the writer is cut off, and another machine takes the volume')
    lab.allow(*_csi.LOST_SAYS)
    lab.partition([1, 2, 3])
    lab.wait(lambda: attempt(member.use, volume, 'files'), 60, 'the take-over')
    member.run('echo second >>/pod/files/a && sync')
    lab.heal()
    expect('the old writer fails', client.run('echo late >>/pod/files/a && sync /pod/files/a',
                                              check=False).rc > 0)
    member.leave(volume, 'files')
    client.csi.unpublish(volume, '/pod/files')
    client.csi.publish(volume, '/staged/files', '/pod/files')
    expect('what its next pod reads', client.run('cat /pod/files/a').out, 'first\nsecond\n')
    client.leave(volume, 'files')


def forced_down(lab, member, volume):
    lab.say('the device is taken down by force, and comes back below its dead mount')
    lab.allow(r'^(ext4lazyinit|jbd2/raftblk\S+|umount): attempt to access beyond end of device$')
    member.csi.stage(volume, '/staged/files')
    member.node.raftblk('down', volume, '--force')
    lab.wait(lambda: len(member.node.status()) == 2, 120, 'the device', every=2)
    member.use(volume, 'files')
    member.run('touch /pod/files/b && sync /pod/files/b')
    member.leave(volume, 'files')


def without_majority(lab, member, volume):
    lab.say('the volume has no majority')
    member.node.raftblk('attach', volume)
    lab.partition([2, 3, 4])
    lab.wait(lambda: not member.node.status(volume)['quorum'], 60, 'the loss to show')
    refused('UNAVAILABLE', 'raftblk status', member.use, volume, 'files')
    refused('UNAVAILABLE', '', member.csi.create, 'files')
    refused('UNAVAILABLE', '', delete, member, volume)
    lab.heal()
    lab.wait(lambda: attempt(member.use, volume, 'files'), 60, 'the mount')
    expect('the file', member.run('cat /pod/files/a').out, 'first\nsecond\n')
    member.leave(volume, 'files')
    _pool.await_whole(lab, member.node, 1)


def other_namespace(lab, member, client):
    lab.say('a volume leaves although another mount namespace has a copy of its mounts')
    for word, how in ('copied', mounted()), ('raw', RAW):
        volume = member.csi.create(word, 16 * MIB, how, copies='1')['volume_id']
        member.use(volume, word, how)
        pod = member.node.spawn('exec unshare -m sh -c "echo here; exec sleep 9999"')
        expect('the namespace', pod.read(600), b'here\n')
        member.leave(volume, word)
        expect('its copies of the mounts', member.run(
            f'grep -l /staged/{word} /proc/[0-9]*/mountinfo', check=False).out, '')
        client.use(volume, word, how)
        client.leave(volume, word)
        pod.kill()
        delete(member, volume)


def grows_after_error(lab, member):
    lab.say('ext4 grows although it has recorded an error')
    lab.allow(r'^EXT4-fs error .* trigger_test_error')
    volume = member.csi.create('marked', copies='1')['volume_id']
    member.use(volume, 'marked')
    member.run('echo test >$(echo /sys/fs/ext4/raftblk*/trigger_fs_error); sync')
    member.leave(volume, 'marked')
    member.csi.expand(volume, 64 * MIB)
    member.use(volume, 'marked')
    expect('it has grown', member.room(volume, 'marked') > 32 * MIB)
    member.leave(volume, 'marked')
    delete(member, volume)


def grow_and_clone(lab, member, kind, size):
    lab.say(f'{kind} grows in use, and a larger clone is mounted beside it')
    volume = member.csi.create(kind, size, mounted(kind), cache='writeback')['volume_id']
    member.use(volume, kind, mounted(kind))
    member.run(f'echo kept >/pod/{kind}/a && sync')
    expect('cache', member.node.status(volume)['cache'], 'writeback')
    member.csi.expand(volume, 2 * size)
    member.csi('NodeExpandVolume', volume_id=volume, volume_path=f'/pod/{kind}',
               capacity_range={'required_bytes': 2 * size})
    expect('it has grown', member.room(volume, kind) > size)
    clone = member.csi.create(f'{kind}-clone', 4 * size, source=volume, copies='1')['volume_id']
    member.use(clone, 'clone')
    expect('the clone', (member.run('cat /pod/clone/a').out, member.room(clone, 'clone') > 2 * size,
                         member.node.status(clone)['cache']), ('kept\n', True, 'writethrough'))
    member.leave(clone, 'clone')
    member.leave(volume, kind)
    delete(member, volume, clone)


def raw_for_many(lab, member, client):
    lab.say('two machines write to a raw volume, which is asked for twice at once')
    with concurrent.futures.ThreadPoolExecutor() as threads:
        calls = [threads.submit(member.csi.create, 'many', 8 * MIB, SHARED) for _ in range(2)]
    expect('failures', {call.exception().code for call in calls if call.exception()} <= {'ABORTED'})
    volume = member.csi.create('many', 8 * MIB, SHARED)['volume_id']
    member.use(volume, 'many', SHARED)
    holder = member.node.spawn('exec 3<>/pod/many; echo open; exec sleep 9999')
    holder.read(600)
    client.use(volume, 'many', SHARED)
    for place, host in enumerate((member, client)):
        host.run(f'hostname | dd of=/pod/many bs=4k seek={place} conv=sync oflag=direct')
    snapshot = member.csi.snapshot('moment', volume)['snapshot_id']
    holder.kill()
    holder.wait(600)
    for host in member, client:
        host.leave(volume, 'many')
    copy = member.csi.create('copy', 8 * MIB, RAW, snapshot, copies='1')['volume_id']
    client.use(copy, 'copy', RAW)
    expect('the copy', client.run('tr -d "\\0" </pod/copy').out, 'n1\nn4\n')
    expect('its size, and whether it is shared',
           (client.room(copy, 'copy'), client.node.status(copy)['shared']), (8 * MIB, False))
    client.leave(copy, 'copy')
    refused('FAILED_PRECONDITION', 'has snapshots', delete, member, volume)
    refused('OUT_OF_RANGE', 'cannot grow', member.csi.expand, copy, 1 << 45)
    for _ in range(2):
        member.csi('DeleteSnapshot', snapshot_id=snapshot)
        delete(member, volume, copy)
    refused('NOT_FOUND', 'no volume', client.use, volume, 'many', SHARED)
    refused('NOT_FOUND', 'no volume', member.csi.snapshot, 'late', volume)
    refused('RESOURCE_EXHAUSTED', 'needs 4 machines', member.csi.create, 'four', copies='4')


def run(lab):
    _pool.add_client(lab.node(4), _pool.form(lab, [1, 2, 3]))
    member, client = Host(lab.node(1)), Host(lab.node(4))
    Together([member.start, client.start]).join()
    volume = cut_off_mkfs(lab, member)
    one_writer(member, client, volume)
    cut_off_writer(lab, member, client, volume)
    forced_down(lab, member, volume)
    without_majority(lab, member, volume)
    delete(member, volume)
    other_namespace(lab, member, client)
    grows_after_error(lab, member)
    grow_and_clone(lab, member, 'ext4', 16 * MIB)
    if not lab.kernel.debug:        # that has no XFS
        grow_and_clone(lab, member, 'xfs', 300 * MIB)
    raw_for_many(lab, member, client)
    _csi.expect_nothing_left(lab, list(lab)[:3])
