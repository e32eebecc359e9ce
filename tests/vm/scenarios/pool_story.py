# SPDX-License-Identifier: GPL-2.0
"""A mounted filesystem and its service outlive all that happens to their machine's copy.

A device leaves its copy only once.  So the move and the dead disk each get a further volume, whose
device is still on its copy.
"""

import os

from rblab.oracle import Oracle

import _pool
from _common import expect
from _page import type_on
from _pool import MACHINE_IDS, POOL, attach, sectors_read, voters
from _service import process_of, put_unit

LAB = {'nodes': 5, 'disk': '192M', 'systemd': [1], 'modules': ['dm_mod', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools'], 'slow': 3}
TIMEOUT = 1800
LONG = True
DEBUG = True

PAUSE_US = 500000
FIXED_SECTORS = 512
MOUNT_COUNT = 52        # in the superblock of ext4
READ = 'dd if=/srv/fixed bs=64k iflag=direct status=none | md5sum --status -c /root/sum'
APP = '''[Service]
ExecStart=/bin/sh -c 'while echo >>/srv/beats && sync /srv/beats; do sleep 2; done; exit 1'
'''
# Only the layers below the volumes may report errors.
DEAD_DISK_SAYS = (r'^(Buffer )?I/O error,? (on )?dev (dm-|vda)',
                  r'^raftblk.*: (\w+ on \S+ failed|this (copy|member) has stopped)',
                  r'^raftblk.* has sent their data, but the disk did not accept all of it',
                  r'^raftblk.*(go on without its disk|its superblock cannot note that)')


def is_client(node, name):
    return node.status(name)['node_id'] > MACHINE_IDS


def goes_on(writer):
    writer.wait_acks(writer.acks + 4)
    expect('writes that failed', writer.errors, 0)


def finish(writer):
    goes_on(writer)
    expect('writes that failed', writer.stop().errors, 0)
    expect('blocks that were written', writer.oracle.verify(writer.node) > 0)


class Programs:
    """The service, a writer and a reader, on the filesystem of db"""

    def __init__(self, node):
        self.node = node
        put_unit([node], 'app.service', APP)
        node.run(['mke2fs', '-q', '-t', 'ext4', attach(node, 'db')], timeout=120)
        type_on(node, f'raftblk service {POOL}/db --mount /srv --start app --wait 10m')
        self.process = node.lab.wait(lambda: process_of(node, 'app'), 60, 'the service', every=2)
        node.run(f'head -c {FIXED_SECTORS * 512} /dev/urandom | tee /srv/fixed | '
                 'md5sum >/root/sum && head -c 1M /dev/zero >/srv/blocks && sync -f /srv')
        self.writer = Oracle('/srv/blocks', blocks=256, qd=2).write(node, pause=PAUSE_US)
        self.reader = node.spawn(f'while {READ}; do echo; sleep 2; done')
        self.go_on()

    def beats(self):
        return int(self.node.run('stat -c %s /srv/beats').out)

    def go_on(self):
        reads, beats = len(self.reader.out), self.beats()

        def have_gone_on():
            expect(f'the reader has ended ({self.reader.err})', self.reader.ended(), False)
            expect('the process of the service', process_of(self.node, 'app'), self.process)
            return len(self.reader.out) > reads and self.beats() > beats
        goes_on(self.writer)
        self.node.lab.wait(have_gone_on, 30, 'the reader and the service to go on', every=3)

    def stop(self):
        self.go_on()
        self.reader.kill()
        finish(self.writer)
        type_on(self.node, 'raftblk service pause db')


def write_raw(node, name):
    """Make a volume, and return its writer."""
    _pool.create(node, name, *_pool.SMALL, '--on', 'n1,n2,n3')
    _pool.await_whole(node.lab, node, len(_pool.places(node)))
    writer = Oracle(attach(node, name), blocks=64, qd=2).write(node, pause=PAUSE_US)
    goes_on(writer)
    expect(f'the device of {name} is a client', is_client(node, name), False)
    return writer


# -- what status says --

def await_state(node, state):
    """Return the status of the pool."""
    def reached():
        pool = node.status(POOL)
        return pool['state'] == state and pool
    try:
        return node.lab.wait(reached, 30, f'{node.name} to say {state}', every=5)
    finally:
        type_on(node, f'raftblk status {POOL}', check=False)


def good_copies(pool, name):
    volume, = (one for one in pool['catalog']['volumes'] if one['name'] == name)
    good = sorted(place['machine'] for place in volume['places'] if place['state'] == 'good')
    expect(f'the count of good copies of {name}', volume['good_copies'], len(good))
    return good


def holders(nodes, name):
    return [node.number for node in nodes if name in _pool.copies(node)]


def expect_well(lab, count, on_n1):
    """Status, the volume's group and LVM agree on where db is."""
    n1 = lab.node(1)
    good = good_copies(await_state(n1, 'ok'), 'db')
    expect('the number of copies, and whether n1 has one', (len(good), 1 in good), (count, on_n1))
    expect('the voters', voters(n1, 'db'), good)
    expect('the machines with a logical volume', holders(lab, 'db'), good)


def await_replacement(lab, *names):
    """Status blames n1, before and after the volumes have got their third vote back."""
    _, n2, *_ = lab

    def have_good_copies(count):
        pool = n2.status(POOL)
        return 'catalog' in pool and all(len(good) == count and 1 not in good for good in
                                         (good_copies(pool, name) for name in names))

    lab.wait(lambda: have_good_copies(2), 30, 'status to miss the copies of n1', every=5)
    expect('status blames n1', 'n1' in await_state(n2, 'degraded')['why'])
    type_on(n2, f'raftblk set {POOL} replace-after=10s')
    lab.wait(lambda: have_good_copies(3), 60, 'the new copies', every=5)
    pool = await_state(n2, 'degraded')
    expect('status still blames n1', 'n1' in pool['why'])
    for name in names:
        good = good_copies(pool, name)
        expect(f'the machines with a logical volume of {name}', holders(lab.nodes[1:], name), good)
        lab.wait(lambda name=name, good=good: voters(lab.node(good[0]), name) == good, 30,
                 f'the voters of {name} to be {good}', every=2)
    type_on(n2, f'raftblk set {POOL} replace-after=30m')


# -- the story --

def n1_is_cut_off(lab):
    n1 = lab.node(1)
    expect('the device is a client', is_client(n1, 'db'), False)
    lab.partition([2, 3, 4, 5])
    await_replacement(lab, 'db')
    await_state(n1, 'stopped')
    lab.heal()
    lab.wait(lambda: 1 not in _pool.places(lab.node(2))['db'], 60, 'n1 to free its copy', every=5)
    expect_well(lab, 3, on_n1=False)


def copy_comes_back(lab):
    n1 = lab.node(1)
    type_on(n1, f'raftblk balance {POOL}/db --from n{voters(n1, "db")[-1]} --to n1')
    expect_well(lab, 3, on_n1=True)
    before = sectors_read(n1, 'db')
    n1.run(READ)
    expect('n1 reads from its copy', sectors_read(n1, 'db') - before >= FIXED_SECTORS)


def copy_moves_away(lab):
    n1 = lab.node(1)
    writer = write_raw(n1, 'moved')
    for name in 'db', 'moved':
        type_on(n1, f'raftblk balance {POOL}/{name} --from n1 --to n5')
    expect_well(lab, 3, on_n1=False)
    expect('the voters of the further volume', voters(n1, 'moved'), [2, 3, 5])
    finish(writer)


def five_copies(lab):
    type_on(lab.node(2), f'raftblk set {POOL}/db copies=5')
    expect_well(lab, 5, on_n1=True)


def three_copies(lab):
    type_on(lab.node(2), f'raftblk set {POOL}/db copies=3 --yes')
    expect_well(lab, 3, on_n1=True)


def disk_dies(lab):
    n1 = lab.node(1)
    writer = write_raw(n1, 'last')
    expect('errors in the kernel logs so far', lab.scan(), [])
    lab.allow(*DEAD_DISK_SAYS)
    n1.disks[0].ask(f'fail 0 {os.path.getsize(n1.disk_path)} rwf')
    goes_on(writer)
    await_replacement(lab, 'db', 'last')
    said = type_on(n1, f'raftblk status {POOL}', check=False)
    expect('n1 knows of its disk', bool(said.rc) and 'disk' in said.out)
    finish(writer)


def check_filesystem(node, oracle):
    device = attach(node, 'db')
    type_on(node, f'e2fsck -fn {device}')
    superblock = node.run(f'dd if={device} bs=1k skip=1 count=1').raw
    expect('how often it was mounted', superblock[MOUNT_COUNT], 1)
    node.run(f'modprobe ext4; mkdir -p /srv && mount -t ext4 -o ro {device} /srv')
    oracle.verify(node)
    node.run('umount /srv')


def run(lab):
    n1, *others = lab
    for name in 'ackwriter', 'ackcheck':
        n1.run(f'cat >/bin/{name} && chmod +x /bin/{name}',
               input=others[0].run(f'cat $(command -v {name})').raw)
    _pool.form_with_systemd(lab, n1)
    _pool.prepare(lab, others)
    for node in others:
        _pool.join(node, n1)
    _pool.create(n1, 'db', *_pool.SMALL, '--on', 'n1,n2,n3')
    programs = Programs(n1)
    expect_well(lab, 3, on_n1=True)
    try:
        for step in (n1_is_cut_off, copy_comes_back, copy_moves_away, copy_comes_back, five_copies,
                     three_copies, disk_dies):
            lab.say(step.__name__.replace('_', ' '))
            step(lab)
            programs.go_on()
            expect('status names the service', 'runs here' in type_on(n1, 'raftblk service db').out)
        programs.stop()
    finally:
        type_on(n1, 'journalctl -o short-monotonic -n 80 -u "raftblk*" -u app', check=False)
    check_filesystem(lab.node(voters(n1, 'db')[0]), programs.writer.oracle)
    n1.unload()
    n1.kill()       # Without its disk, LVM cannot end dmeventd's watch, so a shutdown would wait.
