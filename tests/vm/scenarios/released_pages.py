# SPDX-License-Identifier: GPL-2.0
"""pool.md, snapshots.md and backup.md of the last release work with today's tool."""

import functools
import shutil

from rblab.release import page, releases

import _pool
import _room
from _common import each, expect
from _images import Content, reads
from _page import follow, scaled
from _pool import POOL, attach, copies, create, link
from _release import all_ok
from _shards import GROUP, logical_volumes
from _snapshots import listed, snapshot

LAB = {'nodes': 4, 'disk': '512M', 'mem': 320, 'slow': 4}
TIMEOUT = 1200
LONG = True
VARIANTS = {
    'released_pages_0_3': {
        'TITLE': "pool.md, snapshots.md and backup.md of release 0.3 work with today's tool.",
        'ARGS': {'version': '0.3'}},
}


def follow_release(lab, release, name, *headings):
    follow(lab, page(release.commit, name), *headings, after=_pool.stand_in, adapt=scaled)


def in_filesystem(node, command):
    return node.run(f'mount {link(node, "db")} /mnt && (cd /mnt && {command}) && umount /mnt',
                    timeout=120).out.split()


def snapshots(lab, follow_released):
    n1 = lab.node(1)
    for name in 'db', 'wal':
        create(n1, name)
    n1.run(f'modprobe ext4; mke2fs -q -t ext4 -O ^has_journal {link(n1, "db")}', timeout=120)
    in_filesystem(n1, 'touch early')
    follow_released('snapshots.md', 'Take one')
    expect('snapshots', set(listed(n1)), {'db@monday', 'db@tuesday', 'wal@tuesday'})
    in_filesystem(n1, 'touch late')
    follow_released('snapshots.md', 'Look at it, or work with a clone', 'Go back to it',
                    'Delete one')
    expect('files after the rollback', in_filesystem(n1, 'ls'), ['early', 'lost+found'])
    snapshot(n1, 'delete', *listed(n1))
    for name in 'db', 'wal':
        n1.raftblk('delete', f'{POOL}/{name}', '--yes', timeout=300)


def backups(lab, follow_released):
    """The machines share no directory, so n2 and n1 each begin a chain."""
    n1 = lab.node(1)
    n1.push_program(shutil.which('qemu-img'))
    for name in 'db', 'wal':
        create(n1, name, *_pool.SMALL, '--on', 'n1,n2,n3')
        n1.run(f'mkdir -p /backup/{POOL}/{name}')
    content = Content(2048, link(n1, 'db'))
    content.write(n1, 100, 200)
    follow_released('backup.md', 'Back up', 'Back up a snapshot', 'List and check', 'Restore')
    reads(n1, content.about(), link(n1, 'db2'))
    snapshot(n1, 'delete', *listed(n1))
    for name in 'db', 'wal', 'db2':
        n1.raftblk('delete', f'{POOL}/{name}', '--yes', timeout=300)


def backups_of_0_3(lab, follow_released):
    """The page restores the tenth file."""
    n2 = lab.node(2)
    n2.push_program(shutil.which('qemu-img'))
    create(n2, 'vol0')
    content = Content(2048, link(n2, 'vol0'))
    for number in range(10):
        content.write(n2, 150 * number, 20)
        follow_released('backup.md', 'Back up')
    tenth = content.about()
    content.write(n2, 0, 2048)
    follow_released('backup.md', 'Restore')
    reads(n2, tenth, content.device)
    n2.raftblk('delete', f'{POOL}/vol0', '--yes', timeout=300)


def full_thin_pool(lab, follow_released):
    """Two of three thin pools are full, and a writer waits where the page's line is typed."""
    n1, _, n3, _ = lab
    lab.allow(*_room.SAYS)
    device = attach(n1, 'logs')
    each([n1, n3], _room.add_thin, 'filler')
    each([n1, n3], _room.fill_up)
    writer = n1.spawn(f'set -e; exec 3<>{device}; until [ -e /tmp/enough ]; do '
                      f'dd if=/dev/urandom of={device} bs=1M seek=12 count=2 oflag=direct; done')
    _room.await_status(n1, r'n1 \(stopped\)', r'n3 \(stopped\)')
    follow_released('pool.md', 'A full thin pool')
    n1.run('touch /tmp/enough')
    writer.wait(40 * lab.patience(), check=True)
    for node in n1, n3:
        node.run(f'DM_DISABLE_UDEV=1 lvm lvremove --yes {GROUP}/filler', timeout=120)


def run(lab, version=releases.LAST.version):
    n1, n2, n3, n4 = lab
    follow_released = functools.partial(follow_release, lab, releases.BY_VERSION[version])
    lab.allow(*_pool.SAYS)
    each(lab, _pool.load)
    follow_released('pool.md', 'Form the pool', 'Make and use a volume',
                    'When a machine is lost')
    expect('replace-after', _pool.catalog(n3)['replace_after'], 2 * 3600 * 1000)
    snapshots(lab, follow_released)
    if version == '0.3':
        backups_of_0_3(lab, follow_released)
    else:
        backups(lab, follow_released)
        create(n1, 'logs', '--size', '16M')     # the page of 0.3 has this line
    follow_released('pool.md', 'Remove a machine')
    expect('logical volumes of n2', logical_volumes(n2), {})
    expect('copies', [copies(node) for node in (n1, n3, n4)], [['logs']] * 3)
    content = Content(2048, attach(n3, 'logs'))
    content.write(n3, 100, 100)
    full_thin_pool(lab, follow_released)
    all_ok([n1, n3, n4], POOL)
    # The repair comes last: after Debian 12's thin_repair, so small an extension gives no room.
    if version == '0.3':
        follow_released('pool.md', 'Full metadata')
        all_ok([n1, n3, n4], POOL)
    reads(n1, content.about(), attach(n1, 'logs'))
