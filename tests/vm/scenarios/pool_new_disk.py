# SPDX-License-Identifier: GPL-2.0
"""One of three machines gets a new disk, with and without a reboot.  It runs Debian's systemd."""

import re

import _pool
import _thin_faults
from _common import expect, refused, shell_refused
from _page import commands, obey, scaled, type_on
from _pool import POOL, SMALL, attach, create
from _pool_rescue import attached
from _service import put_unit
from _shards import GROUP, logical_volumes
from _thin_faults import holds, unplug, write

LAB = {'nodes': 3, 'disk': '128M', 'extra_disks': {'b': '128M'}, 'systemd': [3], 'slow': 2,
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot'],
       'packages': ['lvm2', 'thin-provisioning-tools']}
TIMEOUT = 900
LONG = True

DB = '/dev/raftblk/db'
TOKEN = '--token-file /root/token'
SAYS = (r'^raftblk.*node \d+ at 10\.0\.0\.3', r'waiting for another raftblk command',
        r'^raftblk.*: \w+ on /dev/dm-\d+ failed: error 5', r'^raftblk.*could not be repaired')


def set_up(lab):
    n1, _, n3 = lab
    _pool.form(lab, [1, 2])
    n3.run('echo "activation { thin_pool_autoextend_threshold = 50 }" >/etc/lvm/lvmlocal.conf')
    _pool.join_with_systemd(n3, n1)
    create(n3, 'db')
    create(n3, 'web')
    create(n3, 'one', *SMALL, '--copies', '1')
    create(n1, 'gone', *SMALL, '--copies', '1')
    for name in 'db', 'web', 'gone':
        attach(n3, name)
    write(n3, DB, 1, 'a')
    n1.raftblk('snapshot', 'create', f'{POOL}/db@a', timeout=300)
    n1.raftblk('snapshot', 'create', f'{POOL}/one@a', timeout=300)
    write(n3, DB, 1, 'b')
    put_unit([n3], 'app.service', '[Service]\nExecStart=sleep 9999\n')
    n3.run('mke2fs -q -t ext4 /dev/raftblk/web && mkdir /web && '
           f'raftblk service {POOL}/web --mount /web --start app', timeout=180)


def machines(node):
    return [one['id'] for one in node.status(POOL)['members']]


def nobody_is_displaced(lab):
    n1, n2, n3 = lab
    join = f'join n1 --vg {GROUP} --yes --token {n1.raftblk("token", POOL).out.strip()} --addr'
    refused(n1, f'member replace {POOL} n3 --yes', 'still answers')
    refused(n3, f'{join} {n3.address} --replace n3', 'is already node 3')
    _pool.down(n2)
    refused(n2, f'{join} {n2.address}:7451 --replace n3', 'can replace only itself')
    refused(n2, f'{join} {n2.address} --replace n2', 'this machine still has /dev/')
    _pool.up(n2)
    expect('the machines', machines(n1), [1, 2, 3])


def dmeventd_works_and_ends(lab, node):
    def size():
        return node.run(f'lvs --noheadings -o lv_size {GROUP}/{POOL}-thin').out
    before = size()
    node.run(f'lvcreate --name filler -V 48M --thinpool {GROUP}/{POOL}-thin && '
             f'dd if=/dev/zero of=/dev/{GROUP}/filler bs=1M count=44 oflag=direct', timeout=120)
    lab.wait(lambda: size() != before, 60, 'dmeventd to enlarge the thin pool', every=3)
    node.poweroff(180)
    expect('what the shutdown has waited for',
           re.findall(r'Waiting for process.*|job .*Device-mapper.*', node.console()), [])
    expect('systemd has stopped dmeventd', bool(re.search('Stopped .*dm-event', node.console())))


def invite(lab, *more):
    """Follow the advice of status on n1.  Return the command for n3, which gets the token."""
    n1, _, n3 = lab
    _pool.await_said(lab, n1, 'member replace')
    said = type_on(n1, f'raftblk status {POOL}', check=False).out
    command, token = obey(n1, said, 'member replace', *more).splitlines()
    n3.run('cat >/root/token', input=token)
    return command


def is_back(lab, node_id):
    n1, _, n3 = lab
    expect('the data', holds(n3, DB, 1, 'a'))
    _pool.await_ok(lab, n3)
    expect('the machines', machines(n1), [1, 2, node_id])
    for name in 'db', 'web':
        expect(f'the copies of {name}', _pool.voters(n1, name), [1, 2, node_id])
    lab.wait(lambda: not n3.run('systemctl is-active app && mountpoint /web', check=False).rc, 60,
             'the service', every=2)


def with_reboot(lab):
    n1, _, n3 = lab
    n3.disks[0].create(lab.about['disk'])
    n3.start()
    _pool.await_said(lab, n1, 'member replace')
    type_on(n1, f'raftblk delete {POOL}/gone --yes')
    type_on(n1, f'raftblk snapshot rollback {POOL}/db@a --force')
    type_on(n1, f'raftblk fence {POOL}/web n3')
    for loss in 'one has NO OTHER COPY', 'one@a is on no other', f'is fenced in {POOL}/web':
        refused(n1, f'member replace {POOL} n3', loss)
    type_on(n1, f'raftblk snapshot delete {POOL}/one@a')
    join = invite(lab, '--yes').replace('GROUP', GROUP)
    (_, vgcreate), _, (_, on_page) = commands('A new disk', 'recovery-disk.md')
    expect('the command of the page', on_page, join)
    type_on(n3, scaled(vgcreate))
    shell_refused(n3, f'{join.partition(" --replace")[0]} {TOKEN}', 'add --replace 3')
    shell_refused(n3, f'{join.replace(" --yes", "")} {TOKEN}', 'nothing was done')
    expect('logical volumes', logical_volumes(n3), {})
    type_on(n3, f'{join} {TOKEN}')
    expect('the deleted volume is attached', 'gone.attached' in attached(n3), False)
    _pool.await_said(lab, n1, 'restore a backup')
    type_on(n1, f'raftblk delete {POOL}/one --yes')
    is_back(lab, 4)


def without_reboot(lab):
    n3 = lab.node(3)
    unplug(n3, 'vda')
    write(n3, DB, 2, 'c')
    _pool.await_said(lab, n3, 'member replace')
    type_on(n3, f'raftblk status {POOL}', check=False)
    join = f'{invite(lab).replace("GROUP", "second")} {TOKEN}'
    type_on(n3, 'pvcreate -y --setphysicalvolumesize 32M /dev/vdb && vgcreate second /dev/vdb')
    shell_refused(n3, join, 'a pool needs at least')
    type_on(n3, 'pvresize /dev/vdb')
    shell_refused(n3, join, "'raftblk service pause web'")
    n3.run('systemctl is-active app && raftblk service pause web', timeout=120)
    type_on(n3, join)
    type_on(n3, 'raftblk service resume web')
    is_back(lab, 5)
    expect('what was written without a disk', holds(n3, DB, 2, 'c'))
    n3.kill()       # LVM cannot tell dmeventd to forget the thin pool of the lost disk


def run(lab):
    lab.allow(*_thin_faults.SAYS, *_thin_faults.UNPLUGGED_SAYS, *SAYS)
    set_up(lab)
    lab.say('a machine that is alive, or still has its disk, is not replaced')
    nobody_is_displaced(lab)
    lab.say('dmeventd enlarges the thin pool, and does not delay the shutdown')
    dmeventd_works_and_ends(lab, lab.node(3))
    lab.say('n3 starts with a new disk')
    with_reboot(lab)
    lab.say('that disk dies while n3 runs')
    without_reboot(lab)
