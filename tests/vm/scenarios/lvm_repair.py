# SPDX-License-Identifier: GPL-2.0
"""The manual's repairs below a pool work with Debian's own LVM, udev and systemd."""

import re

import _lvm
import _pool
from _common import expect
from _pool import POOL
from _shards import GROUP, logical_volumes
from _thin_faults import fail_commit, thin_state

LAB = {'nodes': 1, 'disk': '384M', 'extra_disks': {'b': '16M'}, 'systemd': [1], 'slow': 3,
       'modules': ['dm_mod', 'dm_thin_pool'], 'packages': ['lvm2', 'thin-provisioning-tools']}
TIMEOUT = 900
LONG = True

THIN = f'{GROUP}-{POOL}--thin'
FAILED_SAYS = (r'^device-mapper: (thin|space map|block manager|transaction manager)',
               r'I/O error.* dev (dm-|vda)', r'^raftblk.*: this copy has stopped',
               r'^raftblk.*: \w+ on /dev/\S+ failed: error', r'thin pool')
# LVM's own unit reads the torn text at the shutdown and at the boot.  tend quotes LVM if it happens
# to look between a damage and its repair.
TORN_SAYS = r'^(lvm|raftblk)\[\d+\]: +WARNING: .* /dev/vda\b'


def fill(node, name):
    """Make a volume, write to it, and return the checksum."""
    _pool.create(node, name, *_pool.SMALL, '--copies', '1')
    device = _pool.attach(node, name)
    wanted = node.run('head -c 1M /dev/urandom | tee /tmp/data | md5sum').out
    node.run(f'dd if=/tmp/data of={device} bs=1M oflag=direct conv=fsync', timeout=120)
    expect(f'the data of {name}', digest(node, name), wanted)
    return wanted


def digest(node, name):
    device = node.status(name)['device']
    return node.run(f'dd if={device} bs=1M count=1 iflag=direct | md5sum', timeout=120).out


def type_advice(node):
    """Return False if thin_repair has crashed."""
    def advice():
        said = ' '.join(node.raftblk('status', POOL, check=False).out.split())
        return re.search(r'Next: there, run (.*?) Next: or give it up', said)
    lines = re.findall(r"'(.*?)'", node.lab.wait(advice, 120, 'the advice', every=5)[1])
    return _pool.type_repair(node, lines, input='y\n', timeout=300)


def repair_thin_pool(lab, node):
    node.run(f'lvcreate --name other --size 4M {GROUP}', timeout=120)
    for name, repair in ('page', _pool.repair_thin_pool), ('status', type_advice):
        lab.say(f'the thin pool fails, and is repaired as the {name} says')
        fail_commit(node, THIN)
        before = set(logical_volumes(node))
        old_metadata = {f'{POOL}-thin_meta0'} if repair(node) else set()
        expect('the thin pool', thin_state(node, THIN), ['rw'])
        expect('logical volumes', set(logical_volumes(node)), before | old_metadata)
        node.run(f'test -b /dev/{GROUP}/other')
        for left in old_metadata:
            node.run(f'lvremove --yes {GROUP}/{left}', timeout=120)
        lab.wait(lambda: node.status(POOL)['state'] == 'ok', 60, 'tend to report the repair',
                 every=3)


def flip(node, sector, byte):
    data = bytearray(_lvm.read_sector(node, sector))
    data[byte] ^= 1
    _lvm.write_sector(node, sector, bytes(data))


def repair_group(lab, node, name, wanted):
    before = logical_volumes(node)
    lab.say('a bit of the text flips while the pool is up')
    flip(node, _lvm.text_sectors(node)[2], 100)
    _lvm.repair_group(lab, node)
    for what, sector, byte in ('header', _lvm.HEADER, 41), ('label', _lvm.LABEL, 40):
        lab.say(f'a bit of the {what} flips')
        flip(node, sector, byte)
        _lvm.repair_group(lab, node)
    lab.say('label and header are zeroed')
    for sector in _lvm.LABEL, _lvm.HEADER:
        _lvm.write_sector(node, sector, bytes(512))
    node.run(f'lvm pvck --repair --yes --file /etc/lvm/backup/{GROUP} /dev/vda', timeout=120)
    lab.say('the text is torn, and the machine boots')
    _lvm.tear(node)
    node.reboot(180)
    lab.wait(lambda: _lvm.DAMAGED in node.run('journalctl -b -u raftblk-members').out, 120,
             'the journal to name the damage', every=3)
    _lvm.repair_group(lab, node)
    expect('logical volumes', logical_volumes(node), before)
    expect('the data', digest(node, name), wanted)


def advise_no_repair(lab, node):
    """The advised command overwrites a disk's head, so it must not be given without need."""
    def says():
        return 'is damaged' in node.raftblk('up', check=False, timeout=300).err

    lab.say('one of two disks is damaged')
    node.run(f'vgextend {GROUP} /dev/vdb', timeout=120)
    for disk in '/dev/vdb', '/dev/vda':
        _lvm.tear(node, disk)
        expect('errors while LVM can read the group', node.raftblk('up', timeout=300).err, '')
        for _ in range(2):      # as recovery-lvm.md says
            node.run(f'lvm vgck --updatemetadata {GROUP}', timeout=120)
        expect('what LVM warns of', node.run('vgs', timeout=120).err, '')
    node.run('dd if=/dev/vdb of=/tmp/head bs=1M count=1 iflag=direct && '
             f'vgreduce {GROUP} /dev/vdb && dd if=/tmp/head of=/dev/vdb bs=1M oflag=direct && '
             'wipefs --all /dev/vdb', timeout=120)
    expect('advice for a disk that was wiped', says(), False)
    _lvm.write_sector(node, _lvm.LABEL, bytes(512), '/dev/vdb')
    expect('advice for a disk without its label', says())
    node.run('mkswap /dev/vdb')
    expect('advice for a disk that is used for something else', says(), False)


def run(lab):
    n1 = lab.node(1)
    lab.allow(*FAILED_SAYS, TORN_SAYS)
    _pool.form_with_systemd(lab, n1)
    lab.say(n1.run('lvm version | head -1; lvmconfig --type full global/thin_check_options').out)
    # A copy would be suspect after the repair, and `up` would fail for that.
    n1.run(f'lvcreate --name first --virtualsize 4M --thinpool {GROUP}/{POOL}-thin', timeout=300)
    repair_thin_pool(lab, n1)
    repair_group(lab, n1, 'db', fill(n1, 'db'))
    advise_no_repair(lab, n1)
