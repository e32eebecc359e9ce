# SPDX-License-Identifier: GPL-2.0
"""The ways out of a thin pool that is nearly full, or full, without a spare disk."""

import re

import _pool
import _room
from _common import expect, refused
from _page import obey, show, type_on
from _pool import POOL, attach, create
from _room import add_thin, await_status, fill_up, type_advice
from _shards import GROUP, logical_volumes
from _snapshots import clone, listed, snapshot, thin_snapshots

LAB = {'nodes': 1, 'disk': '128M', 'mem': 384}
TIMEOUT = 600

ONE = ('--copies', '1', '--log-size', '4M')
THRESHOLD = 'activation {{ thin_pool_autoextend_threshold = {} }}'


def overwrite(n1, word):
    n1.run(f'yes {word} | head -c 1024k >/tmp/mib && for n in $(seq 16); do cat /tmp/mib; done '
           f'>/tmp/{word} && dd if=/tmp/{word} of={attach(n1, "db")} bs=1M oflag=direct')


def holds(n1, name, word):
    expect(f'what {name} has', n1.run(f'md5sum <{attach(n1, name)}').out,
           n1.run(f'md5sum </tmp/{word}').out)


def status(n1, *patterns):
    attach(n1, 'db')        # tend asks LVM again after such a command
    return await_status(n1, *patterns)


def nearly_full(n1):
    overwrite(n1, 'good')
    snapshot(n1, 'create', 'db@auto', '--keep', '1')
    good, = listed(n1)
    overwrite(n1, 'bad')
    said = status(n1, r'is 8\d % full', r'volumes take 4\d %, and 4\d % is held by 1 snapshot')
    expect('the advice lists it', good in obey(n1, said, 'snapshot list'))
    refused(n1, f'snapshot create {POOL}/db@auto --keep 2', 'has no room')
    clone(n1, 'look', good, '--copies', '1')
    holds(n1, 'look', 'good')
    n1.raftblk('delete', f'{POOL}/look', '--yes')

    n1.lab.say('/etc is full too')
    _pool.kill_tend(n1)
    n1.run('cp -a /etc/raftblk /tmp && mount -t tmpfs -o size=64k none /etc/raftblk && '
           'cp -a /tmp/raftblk /etc && ! cat /dev/zero >/etc/raftblk/log')
    _pool.start_tend(n1)
    refused(n1, f'snapshot rollback {POOL}/{good}', 'No space left')
    n1.run('rm /etc/raftblk/log')
    holds(n1, 'db', 'bad')

    snapshot(n1, 'rollback', good)
    holds(n1, 'db', 'good')
    snapshot(n1, 'create', 'db@auto', '--keep', '1')
    expect('the old one of the series is left', good in listed(n1), False)


def full(n1):
    add_thin(n1, 'found-0123abcd', '--activate n')
    add_thin(n1, 'raftblk_backup_0123abcd', '--addtag raftblk_backup')
    add_thin(n1, 'filler')
    fill_up(n1)
    said = status(n1, '100 % full', '1 logical volume of others',
                  '2 snapshots, 1 backup snapshot and 1 found volume')
    expect('fstrim is advised', 'fstrim' in said, False)
    for start in 'lvs', f'lvremove {GROUP}/found', f'lvremove {GROUP}/raftblk_backup':
        type_advice(n1, said, start)
    type_on(n1, f'raftblk delete {POOL}/large --yes')
    expect('the copies', [name for name in logical_volumes(n1) if 'large' in name], [])

    # A write waits for room as long as it takes, but an open() has a time-out.
    n1.run('mkfifo /tmp/open /tmp/full')
    writer = n1.spawn(f'exec >{attach(n1, "db")}; : >/tmp/open; : </tmp/full; '
                      'dd if=/tmp/good bs=1M count=1 oflag=direct')
    n1.run(': </tmp/open')
    fill_up(n1)
    n1.run(': >/tmp/full')
    said = await_status(n1, r'n1 \(stopped\)', '(99|100) % full')
    expect('advice that costs data', re.search('rescue|restore', said), None)
    snapshot(n1, 'delete', *listed(n1))
    expect('snapshots', thin_snapshots(n1), [])
    writer.wait(30 * n1.lab.patience(), check=True)
    await_status(n1, f'^{POOL} OK')
    holds(n1, 'db', 'good')


def lvm_has_threshold(n1):
    n1.run('mkdir -p /etc/lvm/profile && cat >/etc/lvm/lvm.conf', input=THRESHOLD.format(50))
    status(n1, f'^{POOL} DEGRADED', 'thin_pool_autoextend_threshold is 50')
    refused(n1, f'create {POOL}/more --size 8M --copies 1', "LVM's threshold")
    threshold = _pool.catalog(n1)['machines'][0]['used_percent'] - 1
    n1.run('cat >/etc/lvm/profile/own.profile', input=THRESHOLD.format(threshold))
    type_on(n1, f'lvm lvchange --metadataprofile own {GROUP}/{POOL}-thin')
    type_advice(n1, status(n1, f'threshold is {threshold}'), 'lvextend')
    status(n1, f'^{POOL} OK')
    snapshot(n1, 'create', 'db@last')


def run(lab):
    lab.allow(*_room.SAYS)
    n1 = _pool.form(lab, size='80M')
    expect('a warning', create(n1, 'db', '--size', '16M', *ONE).err, '')
    expect('a warning', 'of n1 has only' in create(n1, 'large', '--size', '1G', *ONE).err)
    expect('a warning', 'of n1 has only' in n1.raftblk('resize', f'{POOL}/large', '2G').err)
    attach(n1, 'large')
    try:
        nearly_full(n1)
        full(n1)
        lvm_has_threshold(n1)
    finally:
        show(_pool.tend_log(n1))
