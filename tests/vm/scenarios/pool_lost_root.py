# SPDX-License-Identifier: GPL-2.0
"""A machine of a pool loses only its root, and keeps its copies, snapshots and attachments.

Then it does so with an older image of its disk.  At last it replaces that disk, which comes back.
"""

import re

import _lost_root
import _older_image
import _pool
import _thin_faults
from _common import expect, refused, shell_refused
from _lost_root import ROOT, SLOTS, SUPERBLOCKS, invite, status_advice, zero
from _page import obey, type_on
from _pool import POOL, SMALL, attach, create, voters
from _pool_rescue import attached, copy_of
from _snapshots import listed, snapshot
from _thin_faults import holds, write

LAB = {'nodes': 3, 'disk': '128M', 'extra_disks': {'b': '128M'}, 'mem': 320}
TIMEOUT = 1500
LONG = True

LVM = 'DM_DISABLE_UDEV=1 lvm'       # no udev runs here
DRIVER = '/sys/bus/virtio/drivers/virtio_blk'
# It stands in for LVM.
BREAKS = f'''#!/bin/sh
! grep -qsx {POOL} /sys/block/raftblk*/raftblk/name || exec kill -9 $(cat /tmp/join.pid)
PATH=${{PATH#*:}} exec lvm "$@"
'''


def thin_volumes(node):
    """A logical volume that was made again has another UUID."""
    return set(node.run('lvm lvs --noheadings -o lv_uuid --select segtype=thin '
                        '--config \'devices{filter=["r|raftblk|"]}\'', timeout=120).out.split())


def reads(node, name, letter):
    return holds(node, node.status(name)['device'], 1, letter)


def set_up(lab):
    n1, _, n3 = lab
    n3.run('printf "%032x\\n" 3 >/etc/machine-id')
    _pool.form(lab)
    create(n3, 'db')
    create(n3, 'two', *SMALL, '--copies', '2')
    create(n3, 'one', *SMALL, '--copies', '1')
    for name in 'db', 'two', 'one':
        write(n3, attach(n3, name), 1, 'a')
    snapshot(n1, 'create', 'one@a')


def working_volume_stays(node):
    rescue = f'rescue {POOL}/db --name look --yes'
    refused(node, rescue, 'works, and a rescue would delete it')
    advice = refused(node, f'{rescue} --force', 'works, and a rescue would delete it').err
    obey(node, advice, 'snapshot create')
    obey(node, advice, 'create')
    expect('the volumes', sorted(_pool.places(node)), ['db', 'look', 'one', 'two'])


def refusals(n1, n3):
    """Return the command that joins."""
    join = invite(n1, n3, status_advice(n1.lab, n1))
    shell_refused(n3, f'{join} --force', 'and that is whole')
    zero(n3, SLOTS)
    join = invite(n1, n3, refused(n3, f'up {POOL}', 'its copies and snapshots stay').err)
    n3.run('mv /etc/machine-id /tmp && printf "%032x\\n" 33 >/etc/machine-id')
    shell_refused(n3, join, 'last used by another machine')
    n3.run('mv /tmp/machine-id /etc')
    said = shell_refused(n3, join, 'was not set back, add --force').err
    expect('the only copies', re.findall(r'(\S+) is the only copy', said), [copy_of(n3, 'one')])
    expect('the old root is kept until then', n3.run(f'test -e {ROOT}', check=False).rc, 0)
    return f'{join} --force'


def break_off(n1, n3, join):
    """Kill the command at its first call of LVM after the new root has started."""
    n3.run('mkdir -p /tmp/bin && cat >/tmp/bin/lvm && chmod +x /tmp/bin/lvm', input=BREAKS)
    said = n3.run(f'PATH=/tmp/bin:$PATH; echo $$ >/tmp/join.pid; exec {join}', check=False,
                  timeout=300)
    expect(f'the join is killed ({said.err})', said.rc >= 128 or said.rc < 0)
    n1.lab.wait(lambda: [m['id'] for m in n1.status(POOL)['members']] == [1, 2, 4], 60,
                'the old root to leave', every=2)


def votes_are_lost(lab):
    n1, _, n3 = lab
    for name in 'db', 'one':
        write(n3, n3.status(name)['device'], 1, 'b')
    _pool.down(n3)
    n1.raftblk('delete', f'{POOL}/look', '--yes', '--force', timeout=300)
    device = attach(n1, 'db')
    n1.detach(f'echo $$ >/tmp/holder; exec sleep 9999 3>{device}')
    write(n1, device, 1, 'c')
    join = refusals(n1, n3)
    before = thin_volumes(n3)
    break_off(n1, n3, join)
    shell_refused(n3, join.replace(' --force', ''), 'was not set back, add --force')
    said = type_on(n3, join).err
    _pool.start_tend(n3)
    expect('the thin volumes', thin_volumes(n3), before)
    type_on(n3, 'lvm {} --yes'.format(re.search("'(lvremove .*-look-.*)'", said)[1]))
    before = thin_volumes(n3)
    _pool.await_ok(lab, n3)
    n1.run('kill $(cat /tmp/holder)')
    expect('the voters of db', voters(n1, 'db'), [1, 2, 4])
    expect('the last voter of two', voters(n3, 'two')[1:], [4])
    for name, letter in ('db', 'c'), ('two', 'a'), ('one', 'b'):
        expect(f'the data of {name}', reads(n3, name, letter))
    lab.wait(lambda: listed(n1) == {'db@look': [1, 2, 4], 'one@a': [4]}, 120, 'the snapshots',
             every=3)
    expect('the thin volumes in the end', thin_volumes(n3), before)


def snapshots_work(lab):
    n1, _, n3 = lab
    seen = len(_pool.tend_log(n3))
    for name in 'db@look', 'one@a':
        snapshot(n1, 'rollback', name)
    _pool.await_ok(lab, n3)
    expect('the voters of db', voters(n3, 'db'), [1, 2, 4])
    expect('n3 has fetched a copy', 'began a new copy' in _pool.tend_log(n3)[seen:], False)
    for name in 'db', 'one':
        expect(f'the older data of {name}', holds(n3, attach(n3, name), 1, 'a'))


def image_is_older(lab):
    """The volume `moved` goes on elsewhere, and `one` gets a write that the image lacks."""
    n1, n2, n3 = lab
    create(n3, 'moved', *SMALL, '--copies', '1')
    _pool.down(n3)
    _older_image.keep(n3)
    _pool.up(n3)
    write(n3, attach(n3, 'one'), 1, 'd')
    n1.raftblk('balance', f'{POOL}/moved', '--from', 'n3', '--to', 'n2', timeout=300)
    write(n2, attach(n2, 'moved'), 1, 'e')
    _pool.down(n3)
    _older_image.restore(n3)
    _pool.load(n3)
    n3.run(f'{LVM} lvchange --activate y vg/tank-root', timeout=120)
    zero(n3, SUPERBLOCKS)
    refused(n3, f'up {POOL}', 'has lost its superblocks')
    n3.run(f'{LVM} lvremove --yes {ROOT}', timeout=120)
    for command in 'up', 'status':
        refused(n3, command, 'root is gone')
    join = invite(n1, n3, status_advice(lab, n1))
    mark = re.search("'(lvchange .*) DEV'", shell_refused(n3, join, 'add --force').err)[1]
    type_on(n3, f'lvm {mark} {copy_of(n3, "one")}')
    shell_refused(n3, f'{join} --force', 'was set back')
    _pool.start_tend(n3)
    for name in 'one', 'moved':
        expect(f'the old copy of {name} runs',
               n3.raftblk('status', f'{POOL}/{name}', check=False).rc == 0, False)
    lab.wait(lambda: 'moved' not in _pool.copies(n3), 180, 'n3 to free the old copy', every=3)
    expect('n3 reads the real volume', holds(n3, attach(n3, 'moved'), 1, 'e'))
    _pool.await_said(lab, n1, f"'raftblk rescue {POOL}/one --force' on n3")
    n3.raftblk('rescue', f'{POOL}/one', '--force', '--yes', timeout=300)
    expect('the older data, on request', holds(n3, attach(n3, 'one'), 1, 'a'))
    _pool.await_ok(lab, n1)


def old_disk_returns(lab):
    n1, _, n3 = lab
    new = f'/dev/second/{POOL}-root'
    lab.allow(r'^raftblk.*: this client was removed from the volume')     # below the old root
    _pool.down(n3)
    disk = n3.run(f'{LVM} vgchange --activate n vg >&2 && '
                  'basename $(readlink -f /sys/block/vda/device)', timeout=120).out.strip()
    _thin_faults.unplug(n3, 'vda')
    n3.run('lvm vgcreate --physicalextentsize 1M second /dev/vdb', timeout=120)
    type_on(n3, invite(n1, n3, status_advice(lab, n1), 'second'))
    n3.raftblk('down', POOL, timeout=300)
    n3.run(f'echo {disk} >{DRIVER}/bind && until [ -e /dev/vda ]; do sleep 1; done && '
           f'{LVM} lvchange --activate y vg/tank-root', timeout=120)
    refused(n3, f'up {ROOT}', 'is an old root')
    n3.run(f'{LVM} lvchange --activate n {new}', timeout=120)
    type_on(n3, f'raftblk up {ROOT}', check=False)
    expect('the old root is up', n3.status(POOL)['node_id'], 5)
    n3.run(f'{LVM} lvchange --activate y {new}', timeout=120)
    n3.raftblk('up', new, '--is-needed')
    said = type_on(n3, f'raftblk status {POOL}', check=False).out
    obey(n3, re.search('.*present root.*', said)[0], 'up')
    expect('the present root is up', n3.status(POOL)['node_id'], 6)
    n3.raftblk('up', timeout=300)
    before = attached(n3)
    expect('moved is attached', 'moved.attached' in before)
    obey(n3, type_on(n3, f'raftblk status {POOL}', check=False).out, 'wipe', '--yes')
    expect('the attachments', attached(n3), before)
    expect('the data', reads(n3, 'moved', 'e'))
    n3.raftblk('down', POOL, timeout=300)
    n3.raftblk('wipe', new, '--yes', timeout=300)
    expect('the attachments without any root', attached(n3), [])


def run(lab):
    lab.allow(*_lost_root.SAYS, *_older_image.SAYS)
    set_up(lab)
    lab.say('rescue --name leaves a volume alone that works')
    working_volume_stays(lab.node(3))
    lab.say('n3 loses the votes and checkpoints of its root')
    votes_are_lost(lab)
    lab.say('its snapshots can be used')
    snapshots_work(lab)
    lab.say('n3 loses its root, and its disk is an older image')
    image_is_older(lab)
    lab.say('n3 replaces its disk, and that comes back')
    old_disk_returns(lab)
