# SPDX-License-Identifier: GPL-2.0
"""pool.md, snapshots.md and backup.md of the last release work with today's tool."""

import shutil

from rblab.release import page, releases

import _pool
from _common import expect
from _images import Content, reads
from _pool import POOL, attach, copies, create
from _release import all_ok, each
from _shards import logical_volumes
from _snapshots import listed, snapshot

LAB = {'nodes': 4, 'disk': '512M', 'mem': 320, 'slow': 4}
TIMEOUT = 1200
LONG = True


def link(node, name):
    """As udev would.  Return the link."""
    node.run(f'mkdir -p /mnt /dev/raftblk && ln -sf {attach(node, name)} /dev/raftblk/{name}')
    return f'/dev/raftblk/{name}'


def stand_in(node, command):
    """For the user who copies the token, for systemd and for udev."""
    if command.startswith('raftblk token'):
        token = node.run('cat /root/token').out
        each(node.lab, lambda other: other.run('cat >/root/token', input=token))
    elif '--vg' in command or command.startswith('raftblk up'):
        _pool.start_tend(node)
    elif command.startswith('raftblk attach'):
        link(node, command.partition('/')[2])


def type_in(lab, name, *headings):
    for heading in headings:
        _pool.type_in(lab, heading, stand_in, page(releases.LAST.commit, name))


def in_filesystem(node, command):
    return node.run(f'mount {link(node, "db")} /mnt && (cd /mnt && {command}) && umount /mnt',
                    timeout=120).out.split()


def snapshots(lab):
    n1 = lab.node(1)
    for name in 'db', 'wal':
        create(n1, name)
    n1.run(f'modprobe ext4; mke2fs -q -t ext4 -O ^has_journal {link(n1, "db")}', timeout=120)
    in_filesystem(n1, 'touch early')
    type_in(lab, 'snapshots.md', 'Take one')
    expect('snapshots', set(listed(n1)), {'db@monday', 'db@tuesday', 'wal@tuesday'})
    in_filesystem(n1, 'touch late')
    type_in(lab, 'snapshots.md', 'Look at it, or work with a clone', 'Go back to it', 'Delete one')
    expect('files after the rollback', in_filesystem(n1, 'ls'), ['early', 'lost+found'])
    snapshot(n1, 'delete', *listed(n1))
    for name in 'db', 'wal':
        n1.raftblk('delete', f'{POOL}/{name}', '--yes', timeout=300)


def backups(lab):
    """The page restores the tenth file."""
    n2 = lab.node(2)
    n2.push_program(shutil.which('qemu-img'))
    create(n2, 'vol0')
    content = Content(2048, link(n2, 'vol0'))
    for number in range(10):
        content.write(n2, 150 * number, 20)
        type_in(lab, 'backup.md', 'Back up')
    tenth = content.about()
    content.write(n2, 0, 2048)
    type_in(lab, 'backup.md', 'Restore')
    reads(n2, tenth, content.device)
    n2.raftblk('delete', f'{POOL}/vol0', '--yes', timeout=300)


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*_pool.SAYS)
    each(lab, _pool.load)
    type_in(lab, 'pool.md', 'Form the pool', 'Make and use a volume', 'When a machine is lost')
    expect('replace-after', _pool.catalog(n3)['replace_after'], 2 * 3600 * 1000)
    snapshots(lab)
    backups(lab)
    type_in(lab, 'pool.md', 'Remove a machine')
    expect('logical volumes of n2', logical_volumes(n2), {})
    expect('copies', [copies(node) for node in (n1, n3, n4)], [['logs']] * 3)
    content = Content(2048, attach(n3, 'logs'))
    content.write(n3, 100, 100)
    type_in(lab, 'pool.md', 'Full metadata', 'A full thin pool')
    all_ok([n1, n3, n4], POOL)
    reads(n1, content.about(), attach(n1, 'logs'))
