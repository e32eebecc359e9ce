# SPDX-License-Identifier: GPL-2.0
"""Under udev and systemd: disks that fail and come back, and a copy of a disk."""

from _common import VOLUME, expect

LAB = {'nodes': 1, 'disk': '64M', 'extra_disks': {'b': '32M', 'c': '64M'},
       'systemd': [1]}
TIMEOUT = 900
LONG = True

LINK = f'/dev/raftblk/{VOLUME}'
DRIVER = '/sys/bus/virtio/drivers/virtio_blk'
SAYS = (r'^raftblk\d \(vol0\): \w+ on /dev/vd\w failed: error \d+; check the disk$',
        r'^raftblk\d \(vol0\): this member has stopped: error \d+; check /dev/vd',
        r'^raftblk\d \(vol0\): sectors \d+ to \d+ of the volume are lost: /dev/vd\w cannot read',
        r'^(Buffer )?I/O error.* dev (vd\w|raftblk\d)',
        r'attempt to access beyond end of device$', r'^vd\w: rw=')


def state(node, name=VOLUME):
    return next((one for one in node.status() if one['name'] == name), {})


def failed_units(node):
    node.run('udevadm settle; while systemctl list-jobs | grep -q raftblk@; do sleep 1; done',
             timeout=120)
    return node.run('systemctl list-units --failed --plain --no-legend "raftblk*"').out.split()[:1]


def replug(node, key, write):
    """The disk is gone for a moment.  Return its old path."""
    old = state(node)[key]
    slot = node.run(f'basename $(readlink -f /sys/block/{old[5:]}/device)').out.strip()
    node.run(f'echo {slot} >{DRIVER}/unbind')
    if write:
        node.run(f'dd if={LINK} of=/dev/null bs=4k count=1 iflag=direct', check=False)
        node.run(f'dd if=/dev/zero of={LINK} bs=4k seek=9 count=1 oflag=direct', check=False)
        node.lab.wait(lambda: state(node).get('fault'), 60, 'the member to stop')
    node.run(f'echo {slot} >{DRIVER}/bind')
    return old


def is_back(lab, node, key, old):
    lab.wait(lambda: state(node).get(key, old) != old, 120, 'the member to come back')
    expect('failed units', failed_units(node), [])
    expect('its data', node.run(f'head -c 5 {LINK}').out, 'kept\n')
    node.run(f'dd if={LINK} of=/dev/null bs=1M iflag=direct')
    lab.wait(lambda: not state(node)['lost_blocks'], 60, 'no block to count as lost')


def snapshot(node):
    lab = node.lab
    lab.say('a copy of the disk appears, before the member is up and after that')
    node.raftblk('down', VOLUME)
    node.run('dd if=/dev/vda of=/dev/vdc bs=1M count=2 conv=fsync')
    for disks, up in (('vdc', False), ('vda', True), ('vdc', True)):
        node.run(f'udevadm trigger --settle --action=add /dev/{disks}')
        expect(f'failed units after {disks}', failed_units(node), [])
        expect('where it is up', state(node).get('path'), '/dev/vda' if up else None)
    expect('the unit of the copy', node.run('systemctl is-active raftblk@vdc', check=False).out,
           'inactive\n')
    node.raftblk('wipe', '/dev/vdc', '--yes')


def run(lab):
    node = lab.node(1)
    lab.allow(*SAYS)
    lab.load()
    node.raftblk('create', VOLUME, '/dev/vda', '--log-device', '/dev/vdb', '--log-size', '16M',
                 '--addr', node.address, '--size', '8M')
    node.run(f'echo kept | dd of={LINK} conv=fsync')
    snapshot(node)

    for key, write in (('path', False), ('log_path', True), ('path', True)):
        lab.say(f'{state(node)[key]} fails, and is back')
        is_back(lab, node, key, replug(node, key, write))

    lab.say('the fourth time, it stays stopped until somebody types a command')
    old = replug(node, 'path', True)
    unit, = lab.wait(lambda: failed_units(node), 120, 'a unit to fail')
    expect('the journal says why', 'more than 3 times' in node.run(f'journalctl -u {unit}').out)
    node.raftblk('up', '/dev/' + unit.split('@')[1].removesuffix('.service'), timeout=120)
    is_back(lab, node, 'path', old)
    node.raftblk('down', VOLUME)
    expect('units that are left',
           node.run('systemctl list-units --state active --no-legend "raftblk@*"').out, '')
