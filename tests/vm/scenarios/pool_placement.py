# SPDX-License-Identifier: GPL-2.0
"""The commands of placement.md, under a writer that must get no error.

The volume is made while a machine is away.  n5 has sectors of 4096 bytes.
"""

import subprocess
import tempfile

from rblab.oracle import Oracle

import _pool
from _common import expect, refused
from _page import follow, scaled, type_on
from _pool import POOL, SMALL, attach, places
from _pool_rescue import cut_power, start
from _shards import GROUP

LAB = {'nodes': 5, 'disk': '256M', 'mem': 320, 'slow': 2}
TIMEOUT = 1500
LONG = True

PAGE = 'placement.md'
DB = f'{POOL}/db'


class Load:
    """One machine at a time writes to db."""

    def __init__(self):
        self.oracle, self.writer = Oracle(None, blocks=512), None

    def start(self, node):
        self.oracle.device = attach(node, 'db')
        self.oracle.verify(node)
        self.writer = self.oracle.write(node, pause=300000)
        self.goes_on()

    def goes_on(self, *_):
        self.writer.wait_acks(self.writer.acks + 5)
        expect('write errors', self.oracle.errors, 0)

    def stop(self):
        self.goes_on()
        self.writer.stop()
        expect('exit code of the writer', self.writer.command.rc, 0)
        self.oracle.verify(self.writer.node)


def holders(lab):
    return [number for number, node in enumerate(lab, 1) if 'db' in _pool.copies(node)]


def create_while_away(lab, load):
    n1, n3 = lab.node(1), lab.node(3)
    kept = cut_power(n3)
    _pool.await_said(lab, n1, 'n3 has been away')
    said = type_on(n1, f'raftblk create {DB} {" ".join(SMALL)}')
    expect('create names the missing machine', 'n3 does not answer' in said.err)
    load.start(n1)
    start(n3, kept)
    _pool.await_whole(lab, n1, 1)


def join_with_large_sectors(node, member):
    _pool.load(node)
    node.run('modprobe dm_crypt && modprobe xts && modprobe ecb && export DM_DISABLE_UDEV=1 && '
             f'dmsetup create crypt --table "0 524288 crypt aes-xts-plain64 {"5a" * 16}{"c3" * 16} '
             f'0 {node.device} 0 1 sector_size:4096" && '
             f'lvm vgcreate -s 1M {GROUP} /dev/mapper/crypt', timeout=120)
    _pool.join(node, member)


def choose_machines(lab):
    n5 = lab.node(5)
    follow(lab, PAGE, 'Choose the machines',
           adapt=lambda command: f'{scaled(command)} --log-size 4M')
    expect('web is where it was told', places(n5)['web'] > {2, 3})
    said = _pool.create(n5, 'vm', *SMALL, '--block-size', '512', '--copies', '1')
    expect('n5 is not even tried', (5 in places(n5)['vm'], said.err), (False, ''))
    refused(n5, f'create {POOL}/no --size 8M --block-size 512 --on n5', 'sectors of 4096')


def change_count(lab, load):
    n1, n2, *_ = lab
    refused(n2, f'set {DB} copies=6', 'too few')
    refused(n2, f'set {DB} copies=1', '--yes')
    counts = []
    follow(lab, PAGE, 'Change the number of copies',
           after=lambda *_: counts.append((len(holders(lab)), len(_pool.voters(n1, 'db')))))
    expect('copies and voters', counts, [(5, 5), (3, 3)])
    type_on(n2, f'raftblk set {DB} copies=1 --yes')
    expect('copies', holders(lab), [1])
    load.goes_on()


def stall_backup(lab, node):
    """Return the command.  It has begun to write, and goes on when /tmp/stalled is removed."""
    command = node.spawn(f'{{ raftblk backup {DB} -; echo $? >/tmp/code; }} | '
                         '{ dd bs=1 count=1; touch /tmp/stalled; '
                         'while [ -e /tmp/stalled ]; do sleep 2; done; cat; } >/tmp/backup')
    lab.wait(lambda: not node.run('test -e /tmp/stalled', check=False).rc, 120, 'the backup',
             every=1)
    return command


def finish_backup(node, command):
    """Return the content of the volume."""
    node.run('test ! -e /tmp/code && rm /tmp/stalled')
    node.lab.say(command.wait(120).err)
    expect('exit code of the backup', node.run('cat /tmp/code').out, '0\n')
    with tempfile.NamedTemporaryFile() as image, tempfile.NamedTemporaryFile() as raw:
        image.write(node.run('cat /tmp/backup').raw)
        image.flush()
        subprocess.run(['qemu-img', 'convert', '-O', 'raw', image.name, raw.name], check=True)
        return raw.read()


def move_unattached(lab, load):
    """n2 has only a copy, and holds a lock and makes a backup while that leaves."""
    n1, n2, *_ = lab
    data = n1.run('head -c 1048576 /dev/urandom | tee /tmp/data').raw
    n1.run(f'dd if=/tmp/data of={load.oracle.device} bs=1M seek=4 oflag=direct conv=fsync')
    lock, backup = _pool.hold_lock(n2, 'db'), stall_backup(lab, n2)
    follow(lab, PAGE, 'Move one copy', after=load.goes_on)
    expect('copies', holders(lab), [1, 3, 4])
    expect('the backup has the data', finish_backup(n2, backup)[4 << 20:5 << 20] == data)
    expect('another holder', n1.run(f'raftblk lock {DB} job --nonblock --conflict-exit-code 9 '
                                    '-- true', check=False).rc, 9)
    refused(n2, f'down {POOL}', 'under a lock')
    _pool.release_lock(n2, lock)


def move_under_writer(lab, load):
    """The only copy leaves the machine that writes, and the command is killed."""
    n1, n2, *_ = lab
    move = f'balance {DB} --from n1 --to n2'
    n1.raftblk('snapshot', 'create', f'{DB}@last', timeout=300)
    refused(n1, move, "its snapshot 'last'")
    n1.raftblk('snapshot', 'delete', f'{DB}@last', timeout=300)
    _pool.kill_tend(n2)
    n1.detach(f'echo $$ >/tmp/move.pid; exec raftblk {move}')
    lab.wait(lambda: 2 in places(n1)['db'], 60, 'the order', every=2)
    n1.run('kill -9 $(cat /tmp/move.pid)')
    _pool.start_tend(n2)
    type_on(n1, f'raftblk {move}')
    expect('copies', holders(lab), [2])
    load.goes_on()


def even_out(lab):
    n1 = lab.node(1)
    _pool.create(n1, 'more', *SMALL, '--copies', '2', '--on', 'n2,n3')
    before = len(_pool.copies(lab.node(2)))
    follow(lab, PAGE, 'Even the machines out')
    after = [len(_pool.copies(node)) for node in lab]
    expect(f'{after} is even', after[1] < before and min(after) == 1)
    expect('a second run', 'nothing to move' in type_on(n1, f'raftblk balance {POOL}').out)


def run(lab):
    n1, _, n3, n4, n5 = lab
    load = Load()
    _pool.form(lab, [1, 2, 3])
    create_while_away(lab, load)
    _pool.prepare(lab, [n4])
    _pool.join(n4, n1)
    join_with_large_sectors(n5, n1)
    choose_machines(lab)
    move_unattached(lab, load)
    change_count(lab, load)
    move_under_writer(lab, load)
    even_out(lab)
    type_on(n3, f'raftblk set {DB} copies=3')
    load.stop()
    lab.wait(lambda: not n3.raftblk('status', POOL, check=False).rc, 60, 'the pool to be well',
             every=2)
