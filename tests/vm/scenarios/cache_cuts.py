# SPDX-License-Identifier: GPL-2.0
"""With cache=writeback, power cuts and fences lose nothing that ext4, XFS or PostgreSQL has synced.

CUTS in the environment says how many there are, for the three together.
"""

import os
import random
import re

from rblab.agent import NodeDown
from rblab.disk import copy_image, system_image

from _cache import LOST_SAYS, has_cache, switch_on
from _clients import CUT_OFF_SAYS
from _common import DEVICE, VOLUME, caught_up, expect, finish, form, up

LAB = {'nodes': 3, 'disk': '384M', 'extra_disks': {'programs': 'system'}, 'mem': 384}
TIMEOUT = 3600
LONG = True

FAILURE_SAYS = (r'^(EXT4-fs|JBD2|XFS|Aborting journal)', r'writeback error')
# Writes take this long to the other machines.  So a flush that ended early would lose some.
DELAY_MS = 40


class Files:
    """Each record is appended to a file, and synced.  Other writes keep the cache busy."""

    def __init__(self, name, mkfs, fsck):
        self.name, self.mkfs, self.fsck = name, mkfs, fsck

    def create(self, node):
        node.run(f'{self.mkfs} {DEVICE}', timeout=600)

    def start(self, node):
        node.run(f'modprobe {self.name} && mount -t {self.name} {DEVICE} /mnt', timeout=120)

    def write(self, node, run):
        return node.spawn(f'''i=0
            while i=$((i + 1)); printf '%5000d\\n' $i >>/mnt/{run} && sync /mnt/{run}; do
                echo $i
                dd if=/dev/urandom of=/mnt/noise bs=4k count=16 oflag=direct conv=notrunc || exit
            done 2>/dev/null''')

    def records(self, node, run):
        return [int(word) for word in re.findall(r' (\d+)\n', node.run(f'cat /mnt/{run}').out)]

    def stop(self, node):
        node.run('umount /mnt', timeout=120)

    def check(self, node):
        node.run(f'{self.fsck} {DEVICE}', timeout=300)


class Postgres(Files):
    """Each record is a transaction.  Debian's server runs in a chroot on the second disk."""

    INSIDE = ('chroot /pg setpriv --reuid=nobody --regid=nogroup --clear-groups env LANG=C '
              'PATH=/usr/lib/postgresql/15/bin:/bin PGHOST=/tmp PGDATABASE=postgres')

    def create(self, node):
        image = system_image('postgresql-15')
        for each in node.lab:
            copy_image(image, each.disks[1].image)
        super().create(node)
        self.mount(node)
        node.run(f'''set -e; chmod 777 /mnt
            {self.INSIDE} initdb -D /mnt/db -A trust --wal-segsize=1 --data-checksums --no-sync
            printf '%s\\n' "listen_addresses=''" "unix_socket_directories='/tmp'" jit=off \\
                shared_buffers=4MB recovery_init_sync_method=syncfs >>/mnt/db/postgresql.conf
            echo 'CREATE TABLE noted (run int, n int)' |
                {self.INSIDE} postgres --single -D /mnt/db postgres
            umount -R /pg /mnt''', timeout=900)

    def mount(self, node):
        super().start(node)
        node.run('mkdir -p /pg && mount -t ext4 -o ro /dev/vdb /pg && mount --bind /dev /pg/dev && '
                 'mount -t tmpfs none /pg/tmp && mount --bind /mnt /pg/mnt')

    def start(self, node):
        self.mount(node)
        node.run(f'rm -f /mnt/db/postmaster.pid; {self.INSIDE} pg_ctl -D /mnt/db -l /tmp/log '
                 '-t 300 start || { cat /pg/tmp/log >&2; false; }', timeout=300)

    def write(self, node, run):
        insert = f'INSERT INTO noted SELECT {run}, count(*) + 1 FROM noted WHERE run = {run}'
        return node.spawn(f"yes '{insert} RETURNING n;' | "
                          f"{self.INSIDE} psql -XAtqv ON_ERROR_STOP=1")

    def records(self, node, run):
        query = f'SELECT n FROM noted WHERE run = {run} ORDER BY n'
        said = node.run(f"{self.INSIDE} psql -XAtc '{query}'")
        return [int(word) for word in said.out.split()]

    def stop(self, node):
        node.run('while killall -q -9 postgres; do sleep 0.2; done; umount -R /pg', timeout=120)
        super().stop(node)


def strike(lab, kind, owner, heir):
    if kind == 'fence':
        lab.partition([node.number for node in lab if node is not owner], [owner.number])
        lab.wait(lambda: heir.status(VOLUME)['leader'] not in (0, None, owner.number), 60,
                 'another leader')
        heir.raftblk('fence', VOLUME, str(owner.number))
    else:
        lab.kill(*([owner.number] if kind == 'owner' else []), keep=random.randrange(1, 1 << 30))
    lab.heal()


def one_cut(lab, user, run, owner, heir):
    """The user runs on the owner before, and on the heir afterwards.  Return what was confirmed."""
    kind = ('owner', 'fence', 'owner', 'fence', 'all')[run % 5]
    expect('the device has a cache', has_cache(owner))
    for node in lab:
        if node is not owner:
            lab.slow(owner.number, node.number, delay=DELAY_MS, oneway=True)
    writer = user.write(owner, run)
    enough = random.randint(3, 10)
    lab.wait(lambda: writer.out.count('\n') >= enough, 120, 'some records', every=0.002)
    lab.sleep(random.choice((0, random.random() / 4)))
    strike(lab, kind, owner, heir)
    try:
        writer.wait(240, check=False)
    except NodeDown:
        pass
    if kind == 'fence':
        kind += f' with {owner.status(VOLUME)["lost_writes"]} writes in the cache'
        user.stop(owner)
        heir.raftblk('unfence', VOLUME, str(owner.number))
    else:
        off = [node for node in lab if not node.alive()]
        lab.start()
        for node in off:
            up(node)
    caught_up(lab)
    user.start(heir)
    confirmed = writer.out.count('\n')
    lab.say(f'{run}, {kind}: {confirmed} records confirmed')
    return list(range(1, confirmed + 1))


def run(lab):
    lab.allow(*LOST_SAYS, *CUT_OFF_SAYS, *FAILURE_SAYS)
    ext4 = 'ext4', 'mke2fs -qF -t ext4 -b 4096', 'e2fsck -fn'
    users = Files(*ext4), Files('xfs', 'mkfs.xfs -qf', 'xfs_repair -n'), Postgres(*ext4)
    cuts = int(os.environ.get('CUTS', lab.times(100, 9)))
    owner = form(lab, '16M')
    switch_on(lab)
    for first, user in enumerate(users):
        lab.say(f'{type(user).__name__} on {user.name}')
        user.create(owner)
        user.start(owner)
        confirmed = {}
        for number in range(first, cuts, len(users)):
            heir = lab.node(owner.number % 3 + 1)
            confirmed[number] = one_cut(lab, user, number, owner, heir)
            owner = heir
        for number, records in confirmed.items():
            expect(f'records of run {number}', user.records(owner, number)[:len(records)], records)
        user.stop(owner)
        user.check(owner)
    finish(lab)
