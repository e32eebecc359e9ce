# SPDX-License-Identifier: GPL-2.0
"""pool.md, snapshots.md and backup.md of the last release work with today's tool."""

import shutil

from rblab.release import page, releases

import _pool
from _common import each, expect
from _images import Content, reads
from _page import follow
from _pool import POOL, attach, copies, create, link
from _release import all_ok
from _shards import logical_volumes
from _snapshots import listed, snapshot

LAB = {'nodes': 4, 'disk': '512M', 'mem': 320, 'slow': 4}
TIMEOUT = 1200
LONG = True


def follow_released(lab, name, *headings):
    follow(lab, page(releases.LAST.commit, name), *headings, after=_pool.stand_in)


def in_filesystem(node, command):
    return node.run(f'mount {link(node, "db")} /mnt && (cd /mnt && {command}) && umount /mnt',
                    timeout=120).out.split()


def snapshots(lab):
    n1 = lab.node(1)
    for name in 'db', 'wal':
        create(n1, name)
    n1.run(f'modprobe ext4; mke2fs -q -t ext4 -O ^has_journal {link(n1, "db")}', timeout=120)
    in_filesystem(n1, 'touch early')
    follow_released(lab, 'snapshots.md', 'Take one')
    expect('snapshots', set(listed(n1)), {'db@monday', 'db@tuesday', 'wal@tuesday'})
    in_filesystem(n1, 'touch late')
    follow_released(lab, 'snapshots.md', 'Look at it, or work with a clone', 'Go back to it',
                    'Delete one')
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
        follow_released(lab, 'backup.md', 'Back up')
    tenth = content.about()
    content.write(n2, 0, 2048)
    follow_released(lab, 'backup.md', 'Restore')
    reads(n2, tenth, content.device)
    n2.raftblk('delete', f'{POOL}/vol0', '--yes', timeout=300)


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*_pool.SAYS)
    each(lab, _pool.load)
    follow_released(lab, 'pool.md', 'Form the pool', 'Make and use a volume',
                    'When a machine is lost')
    expect('replace-after', _pool.catalog(n3)['replace_after'], 2 * 3600 * 1000)
    snapshots(lab)
    backups(lab)
    follow_released(lab, 'pool.md', 'Remove a machine')
    expect('logical volumes of n2', logical_volumes(n2), {})
    expect('copies', [copies(node) for node in (n1, n3, n4)], [['logs']] * 3)
    content = Content(2048, attach(n3, 'logs'))
    content.write(n3, 100, 100)
    follow_released(lab, 'pool.md', 'Full metadata', 'A full thin pool')
    all_ok([n1, n3, n4], POOL)
    reads(n1, content.about(), attach(n1, 'logs'))
