# SPDX-License-Identifier: GPL-2.0
"""The device of a pool's volume leaves its copy under full load, and no request fails."""

import contextlib

from rblab.oracle import Oracle

import _pool
from _common import expect
from _pool import MACHINE_IDS, POOL, SMALL, attach, sectors_read
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '256M', 'mem': 384, 'slow': 2}
TIMEOUT = 1200
LONG = True
DEBUG = True

SAYS = (r'^raftblk\d+ \(tank/\w+\): (\w+ on \S+ failed|this copy has stopped|reads and writes on '
        r'this machine go on|\S+ has not answered|.* does not answer|no majority answers)',
        r'I/O error,? (on )?dev raftblk', r'cached writes? may be lost',
        r'I/O fails here until the device is closed')


def sysfs(node, device, name):
    return node.run(f'cat /sys/block/{device.split("/")[-1]}/raftblk/{name}').out.strip()


def break_copy(node, device):
    minor = device.removeprefix('/dev/raftblk')
    node.run(f'echo 1 >/sys/kernel/debug/raftblk/:{minor}/inject/log_write')


def await_move(node, device):
    node.lab.wait(lambda: int(sysfs(node, device, 'node')) > MACHINE_IDS, 120, 'the move', every=1)


class Load:
    """A writer and a reader on one machine"""

    def __init__(self, node, name, offset=0, reads=True):
        self.node, self.name, self.device = node, name, attach(node, name)
        self.oracle = Oracle(self.device, blocks=64, qd=8, offset=offset)
        self.writer = self.oracle.write(node, pause=20000)
        self.goes_on()
        self.reader = reads and node.spawn(
            f'while dd if={self.device} of=/dev/null bs=4k iflag=direct; do :; done')

    def goes_on(self):
        self.writer.wait_acks(self.writer.acks + 30, 180)

    def stop(self):
        self.goes_on()
        expect('writes that failed', self.writer.stop().errors, 0)
        if self.reader:
            expect(f'the reader has had no error ({self.reader.err})', not self.reader.ended())
            self.reader.kill()
        self.oracle.verify(self.node)


def copy_fails(lab):
    """With cached writes.  tend starts the copy again, and the device reads from it."""
    n1, n2, _ = lab
    n1.raftblk('set', f'{POOL}/db', 'cache=writeback')
    load = Load(n1, 'db')
    other = attach(n2, 'db')
    break_copy(n1, load.device)
    await_move(n1, load.device)
    load.goes_on()
    expect('n2 cannot write', 'busy' in n2.run(f': >>{other}', check=False).err)
    load.stop()
    expect('the device has kept its number', n1.status('db')['device'], load.device)
    lab.wait(lambda: n2.status('db')['state'] == 'ok', 180, 'the copy to be back', every=3)

    def reads_here():
        before = sectors_read(n1, 'db')
        n1.run(f'dd if={load.device} of=/dev/null bs=64k count=16 iflag=direct')
        return sectors_read(n1, 'db') - before >= 2048
    lab.wait(reads_here, 30, 'n1 to read from its copy', every=2)
    n1.raftblk('detach', f'{POOL}/db', timeout=120)
    n1.raftblk('set', f'{POOL}/db', 'cache=writethrough')


def only_copy_fails(lab):
    """The writes wait until tend has started it again."""
    n1 = lab.node(1)
    _pool.create(n1, 'one', *SMALL, '--copies', '1')
    load = Load(n1, 'one')
    break_copy(n1, load.device)
    await_move(n1, load.device)
    load.stop()


@contextlib.contextmanager
def hanging_copy_leaves(load, other):
    """Its disk takes no entry, so the copy hears nothing from its log."""
    node, disk = load.node, f'/dev/mapper/{GROUP}-{POOL}--{load.name}--*'
    _pool.kill_tend(node)       # Its calls of LVM may resume the logical volume.
    node.run(f'dmsetup suspend --noudevsync --nolockfs {disk}')
    node.lab.wait(lambda: any(one['name'] == load.name and one['good_copies'] == 2
                              for one in _pool.catalog(other)['volumes']), 120, 'the hang', every=3)
    fewer = other.spawn(['raftblk', 'set', f'{POOL}/{load.name}', 'copies=2', '--yes'])
    await_move(node, load.device)
    yield
    expect('the disk still hangs', 'SUSPENDED' in node.run(f'dmsetup info {disk}').out)
    node.run(f'dmsetup resume --noudevsync {disk}')
    _pool.start_tend(node)
    fewer.wait(300)
    expect(f'the command ends well ({fewer.err})', fewer.rc, 0)


def shared_writers_go_on(lab):
    n1, n2, _ = lab
    n2.raftblk('set', f'{POOL}/db', 'shared=yes')
    loads = Load(n1, 'db', 1 << 20, reads=False), Load(n2, 'db', 2 << 20, reads=False)
    with hanging_copy_leaves(loads[0], n2):
        for load in loads:
            load.stop()


def hanging_read_allows_take_over(lab):
    """The read stays at the disk, so its program could never close the device."""
    n1, n2, _ = lab
    _pool.create(n1, 'web')
    load, other = Load(n1, 'web'), attach(n2, 'web')
    with hanging_copy_leaves(load, n2):
        load.goes_on()
        expect('writes that failed', load.writer.errors, 0)
        lab.wait(lambda: not n2.run(f': >>{other}', check=False).rc, 30, 'the take-over', every=2)
        load.writer.stop()
    load.reader.kill()
    load.oracle.verify(n1)


def goes_down_meanwhile(lab):
    """Neither a hang nor a leak, at whichever step of the move."""
    n1 = lab.node(1)
    _pool.kill_tend(n1)
    for number, pause in enumerate((0, 0.1, 1)):
        n1.raftblk('down', POOL, '--force', timeout=120)
        n1.raftblk('up', POOL, timeout=300)
        load = Load(n1, 'one', (number + 1) << 20, reads=False)
        break_copy(n1, load.device)
        n1.run(f'sleep {pause}; raftblk detach {POOL}/one --force', timeout=120)
        load.writer.stop()
        expect('the device is gone', bool(n1.run(f'test -e {load.device}', check=False).rc))


def run(lab):
    lab.allow(*SAYS)
    _pool.create(_pool.form(lab), 'db')
    for story in (copy_fails, only_copy_fails, shared_writers_go_on, hanging_read_allows_take_over,
                  goes_down_meanwhile):
        lab.say(story.__name__.replace('_', ' '))
        story(lab)
