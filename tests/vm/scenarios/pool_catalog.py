# SPDX-License-Identifier: GPL-2.0
"""The catalog is damaged on one machine, and then on all.  No volume and no name is lost."""

import re
import struct

import _pool
from _common import expect, refused
from _faults_kinds import DATA_START
from _lvm import read_sector
from _page import commands, follow
from _pool import POOL, SMALL, copies, create
from _pool_rescue import PAGE, ROOT

LAB = {'nodes': 2, 'disk': '128M', 'mem': 320}
TIMEOUT = 900
LONG = True

ONE = (*SMALL, '--copies', '1')
SAYS = (r'^raftblk.*: .*differs? in sectors', r'^raftblk.*: verify has ended',
        r'^raftblk.*: sectors .* differed from another member')
SECTOR = 512
BLOCK = 4096


class Disk:
    """The first block of the catalog on a machine's own disk"""

    def __init__(self, node):
        self.node = node
        start, = struct.unpack_from('<Q', read_sector(node, 0, ROOT), DATA_START)
        self.at = start * SECTOR // BLOCK

    def read(self):
        return self.node.run(f'dd if={ROOT} bs=4k skip={self.at} count=1 iflag=direct').raw

    def write(self, block):
        self.node.run(f'dd of={ROOT} bs=4k seek={self.at} iflag=fullblock oflag=direct conv=fsync',
                      input=block)

    def is_current(self):
        state = self.node.status(POOL)
        root = self.node.run(f'dd if=/dev/raftblk{state["minor"]} bs=4k count=1 iflag=direct')
        return root.raw == self.read() and state['applied'] == state['commit']

    def settle(self):
        self.node.lab.wait(self.is_current, 60, 'the catalog to be stored')

    def change(self, name, how):
        self.settle()
        block = self.read()
        at = block.index(name.encode() + b'\0') // SECTOR * SECTOR
        self.write(block[:at] + how(block[at:at + SECTOR]) + block[at + SECTOR:])


def flip(record):
    return record[:100] + bytes([record[100] ^ 1]) + record[101:]


def zero(record):
    return bytes(len(record))


def names(node):
    return sorted(volume['name'] for volume in _pool.catalog(node)['volumes'])


def is_whole(node, *volumes):
    expect(f'{node.name}: damaged records and volumes',
           (_pool.catalog(node)['damaged'], names(node)), (0, sorted(volumes)))


def advice(node):
    """Check what status says about one damaged record, and return the command that it advises."""
    state = node.status(POOL)
    expect('damaged records', state['catalog']['damaged'], 1)
    expect('the metric', bool(re.search(r'(?m)^raftblk_pool_damaged_records{.*} 1$',
                                        node.raftblk('metrics').out)))
    said = node.raftblk('status', POOL, check=False)
    expect('status says OK', said.rc == 0 or state['state'] == 'ok', False)
    return re.search(r"'raftblk (rescue [^']*)'", ' '.join(said.out.split()))[1]


def commands_ask(lab, disk):
    """tend does not run on n2, so the commands find the damage.  On n1 it must not write early."""
    n1, n2 = lab
    _pool.kill_tend(n1)
    disk.change('db', flip)
    advice(n2)
    _pool.start_tend(n1)
    n2.raftblk('set', POOL, 'replace-after=2h', timeout=120)
    is_whole(n1, 'db')
    is_whole(n2, 'db')

    lab.say('the last record is zeros')
    _pool.kill_tend(n1)
    disk.change('db', zero)
    advice(n2)
    _pool.start_tend(n1)
    refused(n2, f'create {POOL}/db {" ".join(ONE)}', "has a volume 'db' already")
    is_whole(n1, 'db')


def tend_asks(lab, disk):
    n1, n2 = lab
    n1.raftblk('upgrade', POOL, '--yes')
    _pool.kill_tend(n1)
    create(n1, 'web', *ONE, '--no-wait')
    disk.settle()
    older = disk.read()
    _pool.start_tend(n1)
    lab.wait(lambda: all(one['state'] != 'new' for one in _pool.catalog(n1)['volumes']), 120,
             'the volume to be ready', every=1)
    n1.raftblk('set', POOL, 'replace-after=3h', timeout=120)    # tend has finished its change
    _pool.kill_tend(n1)
    disk.settle()
    disk.write(older)
    advice(n2)
    _pool.start_tend(n2)
    lab.wait(lambda: 'asked the other machines' in _pool.tend_log(n2), 60, 'tend to ask', every=1)
    _pool.start_tend(n1)
    lab.wait(lambda: not _pool.catalog(n2)['damaged'], 120, 'n1 to answer', every=1)
    for node in lab:
        is_whole(node, 'db', 'web')


def nobody_answers(lab, disk):
    """n1 stands for a machine of 0.3, which takes no request."""
    n1, n2 = lab
    disk.change('web', zero)
    refused(n2, f'create {POOL}/web {" ".join(ONE)}', '1 damaged record')
    said = n2.raftblk(*advice(n2).split(), '--yes', check=False, timeout=300)
    expect('the rescue refuses', (said.rc, 'differ' in said.err), (1, True))
    transfer, rewrite, _ = re.findall(r"'raftblk ([^']*)'", said.err)
    n1.raftblk(*transfer.replace('THAT-MACHINE', 'n1').split(), timeout=120)
    lab.wait(lambda: n1.status(POOL)['role'] == 'leader', 60, 'n1 to lead')
    n1.raftblk(*rewrite.split(), '--yes', timeout=300)
    for node in lab:
        is_whole(node, 'db', 'web')


def all_lack_it(lab, disks):
    n1, n2 = lab
    for disk in disks:
        disk.change('web', zero)
    for node in lab:
        _pool.start_tend(node)
    expect('the advice', [('n1', f'raftblk {advice(n1)} --yes')],
           commands('Give up damaged records', PAGE))
    follow(lab, PAGE, 'Give up damaged records')
    expect('copies', copies(n1), ['db', 'web'])
    follow(lab, PAGE, 'Write a record again')
    for node in lab:
        is_whole(node, 'db', 'web')


def run(lab):
    n1, n2 = lab
    lab.allow(*SAYS)
    _pool.form(lab, options=('--compat', '0.3'))
    n1.raftblk('set', POOL, 'replace-after=1h', timeout=120)
    _pool.kill_tend(n2)
    create(n1, 'db', *ONE)
    disks = Disk(n1), Disk(n2)
    lab.say('a bit flips on n2')
    commands_ask(lab, disks[1])
    lab.say('n2 loses a write')
    tend_asks(lab, disks[1])
    lab.say('no other machine answers')
    for node in lab:
        _pool.kill_tend(node)
    nobody_answers(lab, disks[1])
    lab.say('both machines lack a record')
    all_lack_it(lab, disks)
