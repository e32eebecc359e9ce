# SPDX-License-Identifier: GPL-2.0
"""checksums.md, word for word.  A changed byte reaches no program, copy, clone or backup.

n1 begins with a blank disk, and has systemd.  n2 is converted under a writer.  n3 stays without
checksums, and shows that the same change gives a wrong byte there.  n4 is a witness.
"""

import re
import subprocess

from rblab.oracle import Oracle

import _integrity
import _lost_root
import _pool
from _common import expect
from _integrity import CHECKED, PAGE, flip, sectors_with, settle, without_systemd
from _lvm import read_sector
from _page import commands, type_on
from _pool import POOL
from _shards import GROUP
from _snapshots import clone, snapshot
from backup import MIB, Volume

LAB = {'nodes': 4, 'disk': '112M', 'extra_disks': {'b': '120M'}, 'systemd': [1], 'slow': 3,
       'mem': 384, 'modules': ['dm_integrity', 'dm_snapshot', 'dm_thin_pool'],
       'packages': ['cryptsetup-bin', 'lvm2', 'thin-provisioning-tools']}
TIMEOUT = 3000
LONG = True

BLOCK = 4096
DATA = 2 * MIB      # the rest of the volume is the writer's
DB = f'{POOL}/db'


def follow(node, heading):
    """The lab's disks are /dev/vda and /dev/vdb."""
    for _, command in commands(heading, PAGE):
        command = command.replace('/dev/vdb', '/dev/vda').replace('/dev/vdc', '/dev/vdb')
        if not command.startswith('apt '):
            type_on(node, command if node.system else without_systemd(node, command))


def rot(node, blocks):
    """Change these blocks wherever the disk has them: in the data, the log and the snapshots."""
    disk = int(node.number == 2)
    settle(node)
    for block in blocks:
        places = sectors_with(node, disk, bytes(block))
        expect(f'{node.name} has the block', bool(places))
        for sector in places:
            flip(node, disk, sector)


class Site:
    def __init__(self, lab):
        self.lab = lab
        self.n1, self.n2, self.n3, _ = lab
        self.volume = None

    def block(self, number):
        return bytes(self.volume.data[number * BLOCK:][:BLOCK])

    def read(self, node, name='db'):
        return node.run(f'dd if={_pool.attach(node, name)} bs=256k count={DATA // 262144} '
                        'iflag=direct', timeout=300).raw

    def is_right(self, node, name='db'):
        expect(f'{node.name} reads all of {name} rightly',
               self.read(node, name) == self.volume.data[:DATA])

    def rot(self, node, *numbers):
        rot(node, map(self.block, numbers))

    def repairs(self):
        return [machine['repaired'] for machine in _pool.catalog(self.n3)['machines']]

    def verify(self):
        self.n1.raftblk('transfer', DB, 'n1', timeout=120)
        return self.n1.raftblk('verify', DB, '--repair', '--json', timeout=300)


def form(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*_pool.SAYS, *_integrity.SAYS)
    n1.load()
    follow(n1, 'From a blank disk')
    n1.raftblk('create', POOL, '--pool', '--vg', GROUP, '--addr', n1.address, timeout=300)
    _pool.prepare(lab, [n2, n3])
    _integrity.install(n2)
    for node in n2, n3:
        _pool.join(node, n1)
    _pool.add_witness(n4, n1)
    _pool.create(n1, 'db')
    _pool.await_whole(lab, n1, 1)


def convert(site):
    site.lab.say('n2 is converted while it writes')
    oracle = Oracle(_pool.attach(site.n2, 'db'), blocks=64, offset=DATA)
    writer = oracle.write(site.n2, pause=500000)
    follow(site.n2, 'Convert a running pool')
    writer.wait_acks(writer.acks + 2)
    writer.command.kill(15)
    expect('writes that have failed', writer.wait(120).errors, 0)
    oracle.verify(site.n2)
    expect('the disks of n2', site.n2.run('lvm pvs --noheadings -o pv_name').out.split(), [CHECKED])


def reboot(site):
    site.lab.say('n1 reboots')
    site.n1.reboot(300)
    site.lab.wait(lambda: not site.n1.raftblk('status', POOL, check=False).rc, 180,
                  'the pool to come up', every=3)
    site.is_right(site.n1)


def written(node, disk):
    settle(node)
    return int(node.run(f'cat /sys/block/{disk}/stat').out.split()[6]) * 512


def count_cost(site):
    """For performance.md"""
    disks = (site.n2, 'vdb'), (site.n3, 'vda')
    for what, how in ('4 KiB', 'bs=4k count=512'), ('1 MiB', 'bs=1M count=4'):
        before = [written(*one) for one in disks]
        site.n3.run(f'dd if=/dev/urandom of={site.volume.device} {how} seek={DATA} '
                    'iflag=fullblock oflag=direct,seek_bytes', timeout=600)
        site.lab.sleep(5)
        checked, plain = (written(*one) - bytes_ for one, bytes_ in zip(disks, before))
        site.lab.say(f'writes of {what}: {checked} bytes with checksums, and {plain} without')
        expect('the disk with checksums has written more', 0 < plain < checked)


def data_rots(site):
    lab, n1, n3 = site.lab, site.n1, site.n3
    lab.say('without checksums, a program gets the wrong byte')
    site.rot(n3, 1)
    expect('n3 reads rightly', site.read(n3) == site.volume.data[:DATA], False)
    site.verify()

    lab.say('with checksums, it does not')
    site.rot(n1, 2)
    site.is_right(n1)
    lab.wait(lambda: site.repairs()[0] == 1, 60, 'the repair to be counted', every=2)
    status = type_on(n3, f'raftblk status {POOL}').out
    expect('status counts it, and does not warn',
           '1 block repaired' in status and 'failing' not in status)

    lab.say('the comparison finds what nobody reads')
    site.rot(site.n2, *range(100, 120))
    site.verify()
    lab.wait(lambda: site.repairs()[1] == 20, 60, 'the repairs to be counted', every=2)
    expect('status warns', 'n2 has had to repair 20 blocks' in
           type_on(n3, f'raftblk status {POOL}').out)
    n3.detach("exec raftblk monitor --run 'echo $RAFTBLK_WHY >>/tmp/mail' >/dev/null 2>&1")
    lab.wait(lambda: 'The disk of n2: 20 blocks were repaired' in
             n3.run('cat /tmp/mail', check=False).out, 120, 'the mail', every=2)
    expect('the day of the comparison',
           _pool.catalog(n3)['volumes'][0]['last_comparison']['time'] > 0)


def backup_is_not_wrong(site, node):
    said = type_on(node, f'mkdir -p /tmp/b && raftblk backup {DB}@before /tmp/b', check=False)
    if said.rc:
        expect('files after a failure', node.run('ls /tmp/b').out, '')
        return
    with open(f'{site.lab.state}/backup', 'wb') as file:
        file.write(node.run('cat /tmp/b/0001.qcow2').raw)
    subprocess.run('qemu-img convert -f qcow2 -O raw backup raw', shell=True, cwd=site.lab.state,
                   check=True)
    with open(f'{site.lab.state}/raw', 'rb') as file:
        expect('the backup restores rightly', file.read(DATA) == site.volume.data[:DATA])


def shared_data_rots(site):
    lab, n2 = site.lab, site.n2
    lab.say('a block rots that a snapshot shares')
    snapshot(n2, 'create', 'db@before')
    site.rot(n2, 200)
    site.is_right(n2)
    lab.wait(lambda: site.repairs()[1] == 21, 60, 'the repair to be counted', every=2)
    expect('lost blocks', n2.status(DB)['lost_blocks'], 0)
    backup_is_not_wrong(site, n2)
    clone(n2, 'twin', 'db@before')
    site.is_right(n2, 'twin')
    n2.raftblk('delete', f'{POOL}/twin', '--yes', timeout=300)

    lab.say('a write beside such a block stops the copy, and the pool builds that again')
    site.rot(n2, 400)
    site.volume.write(401 * BLOCK, BLOCK)
    lab.wait(lambda: 'began a new copy in place of the old one' in _pool.tend_log(n2), 200,
             'a new copy', every=3)
    _pool.await_ok(lab, n2)
    site.is_right(n2)
    expect('blocks that differ', site.verify()['differ'], 0)
    expect('the repairs of the old copy still count', site.repairs()[1] >= 20)


def one_of_two_rots(site):
    lab, n2, n3 = site.lab, site.n2, site.n3
    lab.say('with two copies, the pool keeps the stopped one, and the advice replaces it')
    _pool.create(n3, 'pair', *_pool.SMALL, '--copies', '2', '--on', 'n2,n3')
    _pool.await_ok(lab, n3)
    pair = Volume(n3, _pool.attach(n3, 'pair'), 8 * MIB)
    pair.random.seed(2)
    pair.write(0, DATA)
    site.read(n2, 'pair')
    n2.raftblk('detach', f'{POOL}/pair', timeout=120)
    snapshot(n3, 'create', 'pair@gone')
    snapshot(n3, 'delete', 'pair@gone')
    rot(n2, [pair.data[:BLOCK]])
    pair.write(BLOCK, BLOCK)
    _pool.await_said(lab, n3, 'copies=1')
    expect('tend has not begun a new copy', 'pair: began a new copy in' not in _pool.tend_log(n2))
    said = ' '.join(type_on(n3, f'raftblk status {POOL}', check=False).out.split())
    for command in re.findall(f"'(raftblk set {POOL}/pair copies=.)'", said)[:2]:
        type_on(n3, f'{command} --yes')
    _pool.await_whole(lab, n3, 2)
    expect('the data', site.read(n2, 'pair') == pair.data[:DATA])
    n3.raftblk('delete', f'{POOL}/pair', '--detach', '--yes', timeout=300)


def log_rots(site):
    lab, n2 = site.lab, site.n2
    lab.say('the log rots while the machine is off')
    site.volume.write(300 * BLOCK, BLOCK)
    site.is_right(n2)
    _pool.down(n2)
    site.rot(n2, 300)
    type_on(n2, f'raftblk up {POOL}', check=False)
    _pool.start_tend(n2)
    _pool.await_ok(lab, n2)
    site.is_right(n2)


def metadata_rots(site):
    lab, n2 = site.lab, site.n2
    lab.say("the thin pool's metadata rots")
    _pool.down(n2)
    start = int(n2.run(f'dmsetup table {GROUP}-{POOL}--thin_tmeta').out.split()[4])
    type_on(n2, f'lvm vgchange --activate n {GROUP}')
    settle(n2)
    for sector in sectors_with(n2, 1, read_sector(n2, start, CHECKED)):
        flip(n2, 1, sector)
    type_on(n2, f'raftblk up {POOL}', check=False)
    site.is_right(n2)
    n2.kill()
    n2.start()
    _pool.load(n2)
    _integrity.install(n2)
    _integrity.begin_blank(n2, '/dev/vdb')
    join = _lost_root.invite(site.n1, n2, _lost_root.status_advice(lab, site.n1))
    type_on(n2, join)
    _pool.start_tend(n2)
    _pool.await_ok(lab, n2)
    site.is_right(n2)


def run(lab):
    form(lab)
    site = Site(lab)
    site.volume = Volume(site.n3, _pool.attach(site.n3, 'db'), 8 * MIB)
    site.volume.write(0, DATA)
    for step in (convert, reboot, data_rots, shared_data_rots, one_of_two_rots, log_rots,
                 count_cost, metadata_rots):
        step(site)
    lab.kill()
