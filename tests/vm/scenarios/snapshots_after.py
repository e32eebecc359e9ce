# SPDX-License-Identifier: GPL-2.0
"""Mounts, services and backups go on after a rollback, and I/O after an lvcreate that is killed."""

import os
import subprocess

from rblab import paths

import _pool
from _common import expect, shell_refused
from _pool import POOL, attach, create
from _service import holds, put_unit
from _snapshots import listed, snapshot, thin_snapshots
from backup import MIB, Volume, is_tidy, qemu_img, take

LAB = {'nodes': 1, 'disk': '256M', 'systemd': [1], 'mem': 448,
       'packages': ['lvm2', 'thin-provisioning-tools', 'restic'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot']}
TIMEOUT = 900
LONG = True

RAW = f'{POOL}/raw'
DIR = '/backup'
FSTAB = '/dev/raftblk/files /srv ext4 _netdev 0 0'
APP = '[Service]\nExecStart=sh -c "cp /web/file /run/seen; exec sleep 9999"\n'
RESTIC = 'export RESTIC_REPOSITORY=/root/restic RESTIC_PASSWORD=lab; set -o pipefail'
SUSPENDED = 'for dm in /sys/block/dm-*/dm; do [ $(cat $dm/suspended) = 0 ] || cat $dm/name; done'
# systemd's PATH has this directory first, so tend finds the script.
HOOK = '/usr/local/sbin'
KILLER = '/root/kill_lvm.so'
KILLED_LVM = f'''#!/bin/sh
[ "$1" = lvcreate ] && [ -e {KILLER} ] || exec /sbin/lvm "$@"
LD_PRELOAD={KILLER} /sbin/lvm "$@"
status=$?
{SUSPENDED} >>/run/suspended
[ ! -e /run/kill_caller ] || kill -9 $PPID
exit $status
'''


def new_volume(node, name):
    create(node, name, *_pool.SMALL, '--copies', '1')
    return attach(node, name)


def new_filesystem(node, name):
    device = new_volume(node, name)
    node.run(f'mkdir /tmp/{name} && echo old >/tmp/{name}/file && '
             f'mke2fs -q -t ext4 -d /tmp/{name} {device}', timeout=120)
    snapshot(node, 'create', f'{name}@old')


def fstab(lab, node):
    new_filesystem(node, 'files')
    node.run(f'echo "{FSTAB}" >>/etc/fstab && systemctl daemon-reload && '
             'systemctl start srv.mount && echo new >/srv/file', timeout=180)
    shell_refused(node, f'raftblk snapshot rollback {POOL}/files@old', 'in use on this machine')
    node.run('umount /srv')
    snapshot(node, 'rollback', 'files@old')
    lab.wait(lambda: holds(node, 'mountpoint /srv'), 120, 'systemd to mount it again', every=2)
    expect('the file', node.run('cat /srv/file && echo newer >/srv/file').out, 'old\n')
    node.run('umount /srv')


def app_has_read(lab, node):
    lab.wait(lambda: holds(node, 'test -s /run/seen'), 180, 'the service to start', every=2)
    return node.run('cat /run/seen && rm /run/seen').out


def service(lab, node):
    new_filesystem(node, 'web')
    put_unit([node], 'app.service', APP)
    node.run(f'mkdir /web && raftblk service {POOL}/web --mount /web --start app', timeout=180)
    app_has_read(lab, node)
    node.run('echo new >/web/file')
    node.raftblk('service', 'pause', 'web', timeout=180)
    snapshot(node, 'rollback', 'web@old')
    expect('it stays paused', 'takes no part' in node.raftblk('service', 'web').out)
    expect('it has run', holds(node, 'test -e /run/seen || mountpoint /web'), False)
    node.raftblk('service', 'resume', 'web', timeout=180)
    expect('what the service reads', app_has_read(lab, node), 'old\n')
    node.raftblk('service', 'remove', 'web', timeout=180)


def restores(lab, path, data):
    image = f'{lab.state}/restored'
    said = qemu_img('convert', '-f', 'qcow2', '-O', 'raw', path, image)
    expect('qemu-img', (said.returncode, said.stderr), (0, ''))
    with open(image, 'rb') as restored:
        expect(f'{path} has each byte', restored.read() == data)


def back_up(lab, volume):
    """Return what the command says, and whether the new file builds on another one."""
    said = volume.node.run(f'mkdir -p {DIR} && raftblk backup {RAW} {DIR} 2>&1', timeout=300).out
    lab.say(said.strip())
    path = take(lab, volume.node, DIR)
    restores(lab, path, volume.data)
    return said, 'backing file' in qemu_img('info', path).stdout


def new_chain(lab, volume):
    volume.change()
    snapshot(volume.node, 'create', 'raw@old')
    old = bytearray(volume.data)
    volume.change()
    back_up(lab, volume)
    snapshot(volume.node, 'rollback', 'raw@old')
    volume.data = old
    said, builds_on = back_up(lab, volume)
    expect('it says why it is full', 'is full, because' in said and 'rolled back' in said)
    expect('it builds on the old chain', builds_on, False)
    volume.change()
    expect('the next one builds on it', back_up(lab, volume)[1])


def lvcreate_is_killed(lab, volume):
    node, library = volume.node, f'{lab.state}/kill_lvm.so'
    subprocess.run(['gcc', '-Wall', '-Wextra', '-Werror', '-shared', '-fPIC', '-o', library,
                    os.path.join(paths.VM, 'guest', 'kill_lvm.c')], check=True)
    node.push(library, KILLER)
    lab.allow('WARNING: Sum of all thin volume sizes')      # tend repeats what LVM has said
    before = listed(node), thin_snapshots(node)
    node.run(f'mkdir -p {HOOK} && cat >{HOOK}/lvm && chmod +x {HOOK}/lvm', input=KILLED_LVM)
    for command in f'snapshot create {RAW}@killed', f'backup {RAW} {DIR}':
        said = node.run(f'PATH={HOOK}:$PATH raftblk {command}', check=False, timeout=300)
        lab.say(said.err.strip())
        expect(f'{command} fails', said.rc != 0)
        left = node.run('cat /run/suspended && rm /run/suspended').out.split()
        expect(f'LVM left the copy suspended ({left})', any('-raw-' in name for name in left))
        expect('devices that are still suspended', node.run(SUSPENDED).out, '')
        volume.change()
    said = node.run(f'touch /run/kill_caller; PATH={HOOK}:$PATH raftblk backup {RAW} {DIR}',
                    check=False, timeout=300)
    expect('it has died with LVM', (said.rc, '-raw-' in node.run('cat /run/suspended').out),
           (137, True))
    lab.wait(lambda: not node.run(SUSPENDED).out, 120, 'tend to resume the copy', every=3)
    volume.change()
    node.run(f'rm {KILLER}')
    lab.wait(lambda: (listed(node), thin_snapshots(node)) == before, 180,
             'the half-made snapshots to go', every=3)
    snapshot(node, 'create', 'raw@later')
    back_up(lab, volume)
    is_tidy(node)


def restic(lab, volume):
    volume.node.run(['bash', '-ec', f'{RESTIC}; restic init; '
                     f'raftblk backup {RAW} - | restic backup --stdin; '
                     'restic dump latest stdin >/tmp/dump'], timeout=600)
    volume.node.pull('/tmp/dump', f'{lab.state}/dump')
    restores(lab, f'{lab.state}/dump', volume.data)


def run(lab):
    node = lab.node(1)
    _pool.form_with_systemd(lab, node)
    new_volume(node, 'raw')
    volume = Volume(node, '/dev/raftblk/raw', 8 * MIB)
    for part, subject in ((new_chain, volume), (lvcreate_is_killed, volume), (restic, volume),
                          (fstab, node), (service, node)):
        lab.say(part.__name__.replace('_', ' '))
        part(lab, subject)
