# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: the faults.  Each takes a Round, and hits its victim."""

import os
import struct

from rblab import paths
from rblab.agent import TimedOut

import _faults_harm
import _faults_spares
import _lost_root
from _common import each, expect
from _faults_site import SIZES, copy_disk
from _lost_root import ROOT
from _lvm import HEADER, LABEL, read_sector, text_sectors, write_sector
from _pool import POOL
from _shards import GROUP, logical_volumes

THIN_METADATA = f'/dev/mapper/{GROUP}-{POOL}--thin_tmeta'
DATA_START = 152        # in struct raftblk_disk_super; `dump` refuses a member that is up
LVM_METADATA = 4096, (1 << 20) - 4096
# It stands in for LVM until the first command that changes a logical volume.
KILLER = '''#!/bin/sh
case $1 in lvcreate|lvremove|lvchange) ;; *) exec /root/lvm "$@";; esac
mv /root/lvm /sbin/lvm
echo $1 >/tmp/killed
KILL_LVM_AT={} LD_PRELOAD="$LD_PRELOAD /root/kill_lvm.so" exec /sbin/lvm "$@"
'''


def spoil(r, sector, what):
    """Return the sector with a flipped bit, or zeros."""
    if r.random.random() < 0.5:
        r.say(f'{what} is zeroed')
        return bytes(512)
    r.say(f'{what} gets a flipped bit')
    data = bytearray(sector)
    data[int(r.random.random() * len(data.rstrip(b'\0')))] ^= 1 << r.random.randrange(8)
    return bytes(data)


def damage(r, device, sector):
    data = spoil(r, read_sector(r.victim, sector, device), f'sector {sector} of {device}')
    write_sector(r.victim, sector, data, device)


def copy_of(r, volume):
    return r.victim.run(f'ls /dev/{GROUP}/{POOL}-{volume.name}-????????').out.strip()


def thin_metadata(r):
    """[(offset, length)] on the disk"""
    table = r.victim.run(['dmsetup', 'table', THIN_METADATA]).out
    return [(int(words[4]) * 512, int(words[1]) * 512)
            for words in map(str.split, table.splitlines())]


def change_catalog(r, check=True):
    r.admin.type(r.victim, f'raftblk set {POOL} replace-after={r.random.randint(2, 999)}h', check)


def await_hit(r):
    r.lab.wait(r.victim.disks[0].hits, 60, 'the write that is to be hit', every=0.05)


def count_stops(r, volume):
    """Status shows the device, which goes on without its copy."""
    return r.victim.console().count(f'({volume.path}): this copy has stopped')


def change_lvm(r, is_hit):
    """Start a job.  If it leaves the victim's LVM alone, a backup to nowhere follows."""
    if r.hits_witness:
        r.start_job_for_witness()
        r.lab.wait(is_hit, 300, 'LVM to be hit', every=0.1)
        return
    r.start_job(r.victim)
    r.lab.wait(lambda: is_hit() or r.job.has_ended(), 300, 'the job', every=0.1)
    if not is_hit():
        r.victim.detach(f'raftblk backup {r.site.state.db.path} - >/dev/null')
        r.lab.wait(is_hit, 60, 'LVM to be hit', every=0.1)


# -- writes that fail or tear --

def thin_write_fails(r):
    """While the volume rests, dm-thin commits by a timer, and nobody gets the error."""
    volume, disk = r.pick_volume(), r.victim.disks[0]
    stops = count_stops(r, volume)
    rests = r.random.random() < 0.6
    spared = r.random.choice([0, 4096, 4096])       # its superblock
    r.say(f'{volume.name} {"rests" if rests else "is busy"}')
    if rests:
        r.site.fill_log(volume, r.writes_on[volume.name])
        r.lab.sleep(2)
    else:
        r.get_busy()
    for number, (offset, length) in enumerate(thin_metadata(r)):
        skip = 0 if number else spared
        disk.ask(f'fail {offset + skip} {length - skip} w')
    r.write_new_place(volume)
    await_hit(r)
    disk.ask('good')
    r.may_lose_one = r.victim.number == r.site.state.one.home
    # guarantees.md: a read may be wrong until the copy has stopped.
    try:
        r.lab.wait(lambda: count_stops(r, volume) > stops, 10, 'the copy to stop')
    except TimedOut:
        r.end_writers()
        r.site.judge(volume, r.victim)
        raise
    r.must_hear('thin pool')


def thin_write_tears(r):
    r.get_busy()
    offset, length = thin_metadata(r)[0]
    r.site.keep_system(r.victim)
    count = r.random.randint(1, 6)
    r.victim.disks[0].ask(f'tear {offset} {length} {count} {r.random.getrandbits(30)}')
    r.write_new_place(r.site.state.db)
    await_hit(r)
    r.cut([r.victim])


def lvm_write_fails(r):
    disk = r.victim.disks[0]
    offset, length = r.random.choice([LVM_METADATA, (4096, 512), (8192, LVM_METADATA[1] - 4096)])
    r.start_writers()
    disk.ask(f'fail {offset} {length} w')
    change_lvm(r, disk.hits)
    disk.ask('good')


def lvm_write_tears(r):
    """A change writes the text, and then the header twice."""
    r.start_writers()
    r.site.keep_system(r.victim)
    count = r.random.randint(1, 3)
    r.victim.disks[0].ask('tear {} {} {} {}'.format(*LVM_METADATA, count, r.random.getrandbits(30)))
    change_lvm(r, r.victim.disks[0].hits)
    r.cut([r.victim])


def lvm_is_killed(r):
    step = r.random.randint(1, 20)
    r.victim.push(paths.tool('guest/kill_lvm.so'), '/root/kill_lvm.so')
    r.victim.run('rm -f /tmp/killed; cat >/tmp/lvm && chmod +x /tmp/lvm && '
                 'ln /sbin/lvm /root/lvm && mv /tmp/lvm /sbin/lvm', input=KILLER.format(step))
    r.start_writers()
    killed = r.victim.spawn('until [ -s /tmp/killed ]; do sleep 1; done; cat /tmp/killed')
    change_lvm(r, killed.ended)
    r.say(f'{killed.out.strip()} is killed before step {step}')


# -- sectors that go bad --

def member_sector(r, structure):
    """The module reads these at its start, so the pool is down on the victim meanwhile."""
    volume = r.random.choice([None, r.pick_volume(), r.pick_volume()])
    device = copy_of(r, volume) if volume else ROOT
    r.get_busy()
    r.take_down()
    found = r.victim.raftblk('dump', device, '--json')
    at, slot = found['super'], 8 * r.random.randrange(2)
    if structure == 'log':
        position = max(found['log']['end_pos'] - r.random.randint(1, 64), 0)
        sector = at['ring_start'] + position % at['ring_sectors']
        # storage.md: a single member does not lead with a damaged log.
        r.may_lose_one = volume is r.site.state.one
    else:
        sector = slot + {'superblock': 0, 'vote': 16, 'checkpoint': r.random.choice([32, 32, 64]),
                         'map': at['vmap_start']}[structure]
        sector += 56 if sector == 72 else 0     # the sections of slot B
    damage(r, device, sector)


def both_superblocks(r):
    """recovery.md: nothing of this copy can be used.  But it has to stay, or be named."""
    volume = r.pick_volume()
    device = copy_of(r, volume)
    r.get_busy()
    r.take_down()
    r.victim.run(f'dd if=/dev/zero of={device} bs=8k count=1 oflag=direct conv=fsync')
    r.say(f'the first 8 KiB of {device} are zeroed')
    r.admin.up(r.victim)
    if volume.home:
        expect('the only copy is kept', device.split('/')[-1] in logical_volumes(r.victim))
        r.may_lose_one = r.has_lost_one = True
    r.must_hear(volume.name)


def root_is_lost(r):
    """recovery-disk.md: the machine gets a new root, and keeps its copies."""
    blocks = r.random.choice([_lost_root.SLOTS, _lost_root.SUPERBLOCKS, None])
    r.get_busy()
    r.take_down()
    if blocks:
        _lost_root.zero(r.victim, blocks)
    else:
        r.victim.run(f'lvm lvremove --yes {ROOT}', timeout=120)
    r.say(f'{blocks[1]} blocks of {ROOT} are zeroed' if blocks else f'{ROOT} is removed')
    r.admin.up(r.victim)
    r.must_hear('a new root')


def catalog_record(r):
    """The victim then changes another record of the same block."""
    start, = struct.unpack_from('<Q', read_sector(r.victim, 0, ROOT), DATA_START)
    r.get_busy()
    block = r.victim.run(f'dd if={ROOT} bs=4k skip={start // 8} count=1 iflag=direct').raw
    used = [n for n in range(8) if block[n * 512:][:512].strip(b'\0')]
    volumes = [n for n in used if block[n * 512 + 32:][:3] in (b'db\0', b'one')]
    damage(r, ROOT, start + r.random.choice(used + volumes * 4))
    change_catalog(r, check=False)
    state = r.site.state
    for volume in state.db, state.one:
        said = r.victim.raftblk('create', volume.path, *SIZES, check=False, timeout=300)
        expect(f'a second {volume.name} is refused ({said.out})', bool(said.rc))


def thin_sector(r):
    """In the superblock, or in the top of a tree.  Each commit moves the trees, so cut first."""
    r.get_busy()
    start = thin_metadata(r)[0][0]
    r.site.keep_system(r.victim)
    r.cut([r.victim])
    with open(r.victim.disk_path, 'r+b') as image:
        def numbers(form, block, offset):
            data = os.pread(image.fileno(), 4096, start + block * 4096)
            return struct.unpack_from(form, data, offset)

        mappings, details = numbers('<2Q', 0, 320)
        count, room = numbers('<2I', mappings, 16)
        volume = r.random.choice(numbers(f'<{count}Q', mappings, 32 + 8 * room))
        at = start + 4096 * r.random.choice([0, mappings, details, volume, volume])
        data = spoil(r, os.pread(image.fileno(), 512, at), f'sector {at // 512} of the disk')
        os.pwrite(image.fileno(), data, at)
    r.may_lose_one = r.victim.number == r.site.state.one.home
    r.admin.up(r.victim)
    r.must_hear('repair')


def lvm_sector(r):
    r.get_busy()
    damage(r, r.victim.device, r.random.choice([LABEL, HEADER, *[r.random.choice(
        text_sectors(r.victim))] * 2]))
    if r.random.random() < 0.5:
        r.site.keep_system(r.victim)
        r.cut([r.victim])
        r.admin.up(r.victim)
    r.must_hear('pvs|pvck')


# -- the rest --

def thin_pool_fills(r):
    """Another thin volume takes the room, and is removed at the end.  dm-thin waits less long."""
    lvm = 'DM_DISABLE_UDEV=1 lvm'
    r.write_on_victim()
    r.get_busy()
    r.victim.run('echo 2 >/sys/module/dm_thin_pool/parameters/no_space_timeout; '
                 f'{lvm} lvcreate --name filler --virtualsize 1G --thinpool {GROUP}/{POOL}-thin',
                 timeout=120)
    said = r.victim.run(f'dd if=/dev/zero of=/dev/{GROUP}/filler bs=1M oflag=direct', check=False,
                        timeout=300)
    expect(f'the thin pool is full ({said.err})', 'No space left' in said.err)
    for volume in r.site.state.db, r.site.state.one:
        r.write_new_place(volume)
    r.must_hear('(99|100) % full')      # A job that has failed gives a few blocks back.
    r.after_advice = lambda: r.victim.run(f'{lvm} lvremove --yes {GROUP}/filler', timeout=120)


def older_image(r):
    """guarantees.md: it is noticed only if the list of volumes has changed since."""
    number = r.victim.number
    # An image with a root that was replaced is a machine that has left the pool.
    path, then = r.random.choice([image for image in r.site.images[r.victim]
                                  if image[1].ids.get(number) == r.site.state.ids.get(number)])
    change_catalog(r)
    r.get_busy()
    r.site.keep_system(r.victim)
    r.cut([r.victim])
    copy_disk(path, r.victim.disk_path)
    r.say(f'its disk is {path} again')
    r.site.state.spoiled.add(r.victim.number)
    one = r.site.state.one
    if one.home == r.victim.number:
        r.may_lose_one = True
        r.has_lost_one = (then.one.name, then.one.rescues) != (one.name, one.rescues)


def power_cut(r):
    nodes = r.site.nodes if r.random.random() < 0.25 else [r.victim]
    each(nodes, r.site.keep_system)
    r.get_busy()
    r.lab.sleep(r.random.random() * 3)
    r.cut(nodes)


KINDS = {
    'thin-fail': thin_write_fails,
    'thin-tear': thin_write_tears,
    'thin-sector': thin_sector,
    'thin-full': thin_pool_fills,
    'lvm-fail': lvm_write_fails,
    'lvm-tear': lvm_write_tears,
    'lvm-kill': lvm_is_killed,
    'lvm-sector': lvm_sector,
    **{name: lambda r, name=name: member_sector(r, name)
       for name in ('superblock', 'vote', 'checkpoint', 'log', 'map')},
    'superblocks': both_superblocks,
    'lost-root': root_is_lost,
    'catalog': catalog_record,
    'older-image': older_image,
    'power-cut': power_cut,
    'dead-disk': _faults_spares.disk_dies,
    'cut-off': _faults_spares.cut_off,
    'move': _faults_spares.copy_moves,
    'copies': _faults_spares.count_changes,
    'bad-block': _faults_harm.block_is_unreadable,
    'crowded': _faults_harm.copy_is_lost_beside_snapshot,
    'refused': _faults_harm.writes_are_refused,
}
# These need what a witness lacks: a thin pool, a version map, or a copy that `balance` moves.
ON_SERVERS = ('thin-fail', 'thin-tear', 'thin-sector', 'thin-full', 'bad-block', 'crowded',
              'refused', 'map', 'move')
