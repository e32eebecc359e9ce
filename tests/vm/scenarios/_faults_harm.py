# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: the faults in which the pool's own work could do the harm."""

import contextlib
import re

import _bad_block as blocks
import _faults_spares
import _faults_work
import _pool
from _common import each, expect
from _faults_admin import LVM
from _faults_record import CHUNK
from _faults_site import SIZES
from _pool import POOL
from _shards import GROUP

THIN = f'{GROUP}-{POOL}--thin'
SOLO = f'{POOL}/solo'
BACK_TO_ONE = f'raftblk set {SOLO} copies=1 --yes'
AT = 1000           # a block of solo, behind those that fill its log
NO_ROOM = 'has no room to build this copy again'


def blocks_of_thin_pool(node):
    """Return (used, all)."""
    words = node.run(f'dmsetup status {THIN}-tpool').out.split()
    return tuple(map(int, words[5].split('/')))


def copies_begun(node):
    """Not those of the extra volume, which a job may be making."""
    return len(re.findall(rf'{POOL}/(db|one\d+): began a new copy', _pool.tend_log(node)))


# -- a block that cannot be read for a while --

def make_solo(r, home):
    """Return the bytes of a block that is in the data area of the only copy, and not in its log."""
    _pool.create(home, 'solo', *SIZES, '--copies', '1')
    there, = _pool.places(home)['solo']
    if [there] != _faults_spares.machine_ids([home]):
        source = r.lab.node(r.site.state.number_of(there))
        r.admin.type(home, f'raftblk balance {SOLO} --from {source.name} --to {home.name}')
    device = _pool.attach(home, 'solo')
    data = blocks.write_marked(home, device, AT)
    for _ in range(2):
        home.run(f'dd if=/dev/urandom of={device} bs=64k count=40 iflag=fullblock oflag=direct',
                 timeout=120)
    return device, data


def has_solo(node):
    return 'solo' in _pool.copies(node)


def leave(r, home, command):
    """The command would take the only copy that has the block."""
    said = r.admin.type(home, command, check=False)
    expect('the command says that a block is missing', bool(said.rc) and 'lost 1 block' in said.err)
    expect(f'{home.name} keeps its copy', has_solo(home))
    for node in r.site.nodes:
        _pool.await_said(r.lab, node, f'the old copy on {home.name} stays')


def block_is_unreadable(r):
    """A third volume has one copy.  That moves, is drained, or gets a second copy for a time."""
    way = r.random.choice(['move', 'drain', 'copies'])
    with _faults_spares.spares(r, 1) if way == 'drain' else contextlib.nullcontext() as spares:
        home = spares[0] if spares else r.victim
        device, data = make_solo(r, home)
        r.get_busy()
        blocks.fail_reads(home, data)
        if way == 'move':
            leave(r, home, f'raftblk balance {SOLO} --from {home.name} '
                           f'--to {_faults_spares.other_machine(r).name}')
        elif way == 'drain':
            leave(r, home, f'raftblk balance {POOL} --drain {home.name}')
        else:
            r.admin.type(home, f'raftblk set {SOLO} copies=2', check=False)
            said = r.admin.type(home, BACK_TO_ONE, check=False)
        home.disks[0].ask('good')
        # If the loss was known already, the tool has refused, and has advised to wait.
        if way == 'copies' and 'keeps its copies' in said.err:
            r.admin.mend()
            r.admin.type(home, BACK_TO_ONE)
        r.lab.wait(lambda: sum(map(has_solo, {*r.site.nodes, home})) == 1, 100, 'one copy of solo',
                   every=5)
        r.admin.mend()
        expect('the block is whole', blocks.read(home, device, AT) == data)
        r.admin.type(home, f'raftblk delete {SOLO} --yes')


# -- a thin pool that is over half full --

def copy_is_lost_beside_snapshot(r):
    """The snapshot keeps the blocks of the damaged copy.  A new copy fits, or has to wait."""
    state, node = r.site.state, r.victim
    if not state.snapshot:
        state.spoiled.clear()
        _faults_work.take_snapshot(r.site, node, state.new_name('s'))()
    percent = r.random.choice([r.random.randint(55, 90), r.random.randint(91, 95)])
    r.say(f'its thin pool gets {percent} % full')
    r.start_writers()
    r.take_down()
    node.run(f'{LVM} lvcreate --name filler --virtualsize 1G --thinpool {GROUP}/{POOL}-thin',
             timeout=120)
    used, size = blocks_of_thin_pool(node)
    node.run(f'dd if=/dev/zero of=/dev/{GROUP}/filler bs={CHUNK} '
             f'count={max(size * percent // 100 - used, 0)} conv=fsync', timeout=300)
    node.run(f'dd if=/dev/zero of=$(ls /dev/{GROUP}/{POOL}-{state.db.name}-????????) bs=4k seek=2 '
             'count=30 oflag=direct conv=fsync')
    fills, begun = node.console().count('out-of-data-space'), copies_begun(node)
    r.admin.up(node)

    def has_decided():
        """From 80 % on, the pool is DEGRADED for its room even after the new copy is whole."""
        said = ' '.join(node.raftblk('status', POOL, check=False, timeout=120).out.split())
        return NO_ROOM in said or (copies_begun(node) > begun and 'no copy is missing' in said)
    r.lab.wait(has_decided, 100, 'a new copy, or the reason why there is none', every=5)
    r.db_goes_on()
    expect('how often the thin pool was full', node.console().count('out-of-data-space'), fills)
    node.run(f'{LVM} lvremove --yes {GROUP}/filler', timeout=120)


# -- a disk that refuses writes --

def refuse_writes(node, where):
    """where: the part of the thin pool's data, from 0 to 1, from which on writes fail"""
    for line in node.run(f'dmsetup table {THIN}_tdata').out.splitlines():
        _, sectors, _, _, start = (int(word) if word.isdigit() else 0 for word in line.split())
        spared = int(sectors * where) // 128 * 128
        node.disks[0].ask(f'fail {(start + spared) * 512} {(sectors - spared) * 512} w')


def writes_are_refused(r):
    """As a full array does, below one machine or below all.  No copy is the worse for it."""
    nodes = r.site.servers if r.random.random() < 0.3 else [r.victim]
    begun = list(map(copies_begun, r.site.nodes))
    r.get_busy()
    for node in nodes:
        used, size = blocks_of_thin_pool(node)
        refuse_writes(node, r.random.choice([0, used / size]))
    r.say(f'the disks of {", ".join(node.name for node in nodes)} refuse writes')
    r.lab.wait(r.victim.disks[0].hits, 60, 'a write to be refused', every=0.1)
    r.lab.sleep(3)
    each(nodes, lambda node: node.disks[0].ask('good'))
    r.admin.mend()
    expect('the new copies of each machine', list(map(copies_begun, r.site.nodes)), begun)
