# SPDX-License-Identifier: GPL-2.0
"""A pool beside a disk that hangs and a guest's group, however LVM is set up.  Its group moves."""

import _pool
from _common import expect, refused
from _pool import POOL
from _shards import GROUP

LAB = {'nodes': 1, 'disk': '128M', 'extra_disks': {'b': '160M', 'c': '32M'}, 'mem': 384}
TIMEOUT = 900
LONG = True

DB = f'{POOL}/db'
DM = 'DM_DISABLE_UDEV=1 dmsetup'
OWN = '/dev/vda,/dev/vdb'
GUEST = f'/dev/mapper/{GROUP}-guest'
DEVICES_FILE = '/etc/lvm/devices/system.devices'
SETUPS = ('devices { filter = [ "a|dm-|", "a|vd|" ] global_filter = [ "r|vda|" ] scan_lvs = 1 }',
          'devices { use_devicesfile = 1 scan_lvs = 1 } global { units = "H" } '
          'log { verbose = 1 command_names = 1 } report { compact_output = 1 headings = 0 }')


def lvm(node, words, disks=OWN):
    return node.run(f'DM_DISABLE_UDEV=1 lvm {words} --devices {disks}', timeout=200).out


def configure(node, text):
    node.run('cat >/etc/lvm/lvm.conf', input=text)


def stuck(node):
    """How many processes wait for the disk that hangs"""
    return int(node.run('cat /proc/[0-9]*/stat | grep -cE "\\((lvm|raftblk)\\) D"',
                        check=False).out)


def reads(node):
    """How often the guest's disk was read"""
    return node.run(f'cat /sys/dev/block/$({DM} info -c --noheadings -o major,minor {GROUP}-guest)'
                    '/stat').out.split()[0]


def works(node, name):
    node.raftblk('snapshot', 'create', f'{DB}@{name}', timeout=100)
    node.raftblk('backup', DB, '/backup', timeout=100)
    node.raftblk('status', POOL, timeout=60)


def add_strangers(node):
    configure(node, 'devices { scan_lvs = 1 }')
    lvm(node, f'lvcreate --size 4M --name guest {GROUP}')
    node.run(f'mv /dev/{GROUP} /dev/aside')     # a guest would not see that the name is taken
    lvm(node, f'vgcreate --autobackup n --physicalextentsize 1M {GROUP} {GUEST}', GUEST)
    node.run(f'mv /dev/aside /dev/{GROUP}')
    refused(node, f'create second --pool --vg {GROUP} --addr {node.address}', 'two volume groups')
    refused(node, f'wipe {DB} --yes', 'two volume groups')
    node.run(f'{DM} create other --table "0 32768 linear /dev/vdc 0"')
    lvm(node, 'vgcreate other /dev/mapper/other', '/dev/mapper/other')
    lvm(node, 'pvcreate /dev/vdb')
    configure(node, SETUPS[1])
    node.run(f'for disk in /dev/vda /dev/vdb /dev/mapper/other {GUEST}; do '
             'lvm lvmdevices --yes --adddev $disk || exit; done', timeout=120)
    node.run(f'{DM} suspend other')


def group_moves(lab, node):
    lab.say('the group gets a disk that no mapping leads to')
    lvm(node, f'vgextend {GROUP} /dev/vdb')
    listed = node.run(f'grep IDNAME {DEVICES_FILE}').out
    works(node, 'extended')
    node.raftblk('snapshot', 'delete', f'{DB}@extended', timeout=100)
    expect('missing disks', lvm(node, 'vgs --noheadings -o vg_missing_pv_count').split()[-1], '0')
    expect('the devices file', node.run(f'grep IDNAME {DEVICES_FILE}').out, listed)
    lab.wait(lambda: stuck(node) == 1, 30, 'all searches to leave one reader behind')

    lab.say('the group moves to that disk')
    lvm(node, 'pvmove --interval 1 --atomic --config global/use_lvmpolld=0 /dev/vda')
    lvm(node, f'vgreduce {GROUP} /dev/vda')
    works(node, 'moved')


def starts_again(lab, node):
    lab.say('nothing is active, and a copy of the disk is as good as the disk')
    _pool.down(node)
    lvm(node, f'vgchange --activate n {GROUP}')
    node.run(f'{DM} remove {GROUP}-lvol0_pmspare')     # pvmove has left it mapped
    node.run('dd if=/dev/vdb of=/dev/vda bs=1M count=1 conv=fsync')
    configure(node, '')
    node.raftblk('probe', '--roots', timeout=100)
    node.run(f'test ! -e /dev/{GROUP}/{POOL}-root')
    configure(node, 'devices { global_filter = [ "r|vda|" ] }')
    _pool.up(node)
    node.run(f'cmp -n 65536 /tmp/data {node.status("db")["device"]}', timeout=60)


def run(lab):
    node = _pool.form(lab)
    node.run('mkdir -p /backup /etc/lvm && modprobe dm_mirror')
    _pool.create(node, 'db', *_pool.SMALL, '--copies', '1')
    node.run('head -c 64k /dev/urandom >/tmp/data && '
             f'dd if=/tmp/data of={_pool.attach(node, "db")} bs=64k conv=fsync')
    add_strangers(node)
    before = reads(node)
    for number, setup in enumerate(SETUPS):
        lab.say(setup)
        configure(node, setup)
        works(node, f'setup{number}')
    expect("reads of the guest's disk", reads(node), before)
    group_moves(lab, node)
    starts_again(lab, node)
    refused(node, f'create second --pool --vg none --addr {node.address}', 'does not answer')
    for verb in 'wipe', 'rescue':
        refused(node, f'{verb} {DB} --yes', f'another copy of {DB} may be on a device')
    lab.kill()
