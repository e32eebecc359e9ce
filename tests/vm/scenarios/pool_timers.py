# SPDX-License-Identifier: GPL-2.0
"""timers.md, word for word: three machines back up a whole pool, and take its snapshots.

n1 serves the directory over NFS, and has systemd.  The others run the services' commands.
"""

import re
import time

import _pool
from _common import each, expect, refused, shell_refused
from _page import chapter, commands, type_in, type_on
from _pool import POOL
from _snapshots import listed, snapshot
from backup import MIB, Volume
from backup_timer import DAY, form

LAB = {'nodes': 3, 'disk': '512M', 'systemd': [1], 'modules': ['dm_snapshot', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools', 'nfs-kernel-server'], 'slow': 2}
TIMEOUT = 2400
LONG = True

DIR = f'/backup/{POOL}'
EXCEPT = "'--except=scratch,tmp-*'"
BACKUP = f'raftblk backup {POOL} {DIR} --every 1d --keep daily=30,monthly=12 {EXCEPT}'
SNAPSHOT = f'raftblk snapshot create {POOL}@auto --keep hourly=2'
HOURS_AFTER_BOOT = 'unshare --fork --time --boottime 9000'
FIRST = (int(time.time()) // DAY + 1) * DAY


def set_clocks(nodes, day, hour=0):
    each(nodes, lambda node: node.run(f'date -s @{FIRST + day * DAY + hour * 3600 + 60}'))


def backups(node):
    """{volume: how many backups it has}"""
    found = [one['directory'] for one in node.raftblk('backups', DIR, '--json', timeout=120)]
    return {name: found.count(name) for name in found}


def series(node):
    """The volume of each snapshot that the timer has taken"""
    return [name.split('@')[0] for name in listed(node) if '@auto-' in name]


def on_all(nodes, command):
    each(nodes, type_on, command)


def page(lab):
    """The timers are stopped again, because the scenario sets the clocks."""
    n1 = lab.node(1)
    n1.run(f'rm -r /export/{POOL}')
    expect('a table without timers', 'LAST BACKUP' in n1.raftblk('status', POOL).out, False)
    shell_refused(n1, BACKUP, 'mount it')
    type_on(n1, '\n'.join(line for _, line in commands('Change the settings', 'timers.md')))
    type_in(lab, [('n1', line) for _, line in commands('Protect a pool', 'timers.md')])
    n1.run(f'systemctl stop raftblk-backup@{POOL}.timer raftblk-snapshot@{POOL}.timer')
    advice = re.search('`(journalctl .*?)`', chapter('Protect a pool', 'timers.md'))[1]
    journal = type_on(n1, advice).out
    expect('the journal has both jobs', 'raftblk-backup@' in journal and 'snapshot@' in journal)
    expect('the backups of n1', backups(n1), {'db': 1})
    expect('the snapshots', series(n1), ['db', 'far', 'tmp-1'])
    type_on(lab.node(2), BACKUP)
    expect('the backups of both', backups(n1), {'db': 1, 'far': 1})
    expect('n1 expects the backup that it cannot make',
           'volume="far"} 86400' in n1.raftblk('metrics').out)


def not_mounted(node):
    node.run('mkdir -p /bare && echo "server:/ /bare nfs noauto" >>/etc/fstab')
    shell_refused(node, f'raftblk backup {POOL} /bare --every 1d', 'is not mounted', 1)
    expect('files in it', node.run('ls -A /bare').out, '')


def own_disks(lab):
    """The machines share no filesystem.  n3 has no copy of these volumes, and no directory."""
    n1, n2, n3 = lab
    each([n1, n2], lambda node: node.run('mkdir /own'))
    on_all([n1, n2], f'raftblk backup {POOL} /own --every 1d')
    expect('the backups of each', [node.run('ls /own').out.split() for node in (n1, n2)],
           [['db', 'tmp-1'], ['db', 'far']])
    said = type_on(n3, f'raftblk backup {POOL} /own --every 1d --except db').out
    expect(said, said.count('is left to the machines that have a copy'), 2)


def all_at_once(lab):
    n1 = lab.node(1)
    snapshot(n1, 'create', 'far@mine')
    refused(n1, f'delete {POOL}/far --yes', 'has snapshots')
    expect('the snapshots after a refusal', series(n1), ['db', 'far', 'tmp-1'])
    snapshot(n1, 'delete', 'far@mine')
    for name in 'far', 'tmp-1':
        n1.raftblk('delete', f'{POOL}/{name}', '--yes', timeout=300)
    _pool.create(n1, 'new')
    _pool.await_whole(lab, n1, 2)
    set_clocks(lab, 0, 1)
    on_all(lab, SNAPSHOT)
    expect('the snapshots', series(n1), ['db', 'db', 'new'])
    set_clocks(lab, 0, 2)
    said = type_on(n1, f'{SNAPSHOT} --dry-run').out
    expect(said, said.count('would be deleted'), 1)
    type_on(n1, f'{BACKUP} --dry-run')
    expect('after dry runs', (series(n1), backups(n1)), (['db', 'db', 'new'], {'db': 1, 'far': 1}))
    set_clocks(lab, 1)
    on_all(lab, BACKUP)
    expect('the backups', backups(n1), {'db': 2, 'far': 1, 'new': 1})


def troubles(lab, volume):
    n1, n2, n3 = lab
    lab.say('a machine dies, a directory is wrong, and a file rots')
    n3.kill()
    volume.write(0, 65536)
    set_clocks([n1, n2], 7)
    n1.run(f'cd /export/{POOL} && mv db aside && touch db && '
           'printf x | dd of=aside/0001.qcow2 bs=1 seek=400000 conv=notrunc')
    shell_refused(n1, BACKUP, 'failed for 1 of 2 volumes: db', 1)
    n1.run(f'cd /export/{POOL} && test -e new/0002.qcow2 && rm db && mv aside db')
    said = type_on(n2, BACKUP)
    expect(said.err, 'db/0001.qcow2 is damaged' in said.err and 'db, full' in said.out)
    expect('the metric', 'raftblk_backup_damage_timestamp_seconds{' in n2.raftblk('metrics').out)
    status = type_on(n2, f'raftblk status {POOL}', check=False).out
    expect('status shows it', bool(re.search(r'db .* ago .* ago; a file is damaged', status)))
    n2.detach("exec raftblk monitor --run 'echo $RAFTBLK_WHY >>/tmp/mail' >/dev/null 2>&1")
    lab.wait(lambda: 'Backups of tank/db: a file is damaged\n' in
             n2.run('cat /tmp/mail', check=False).out, 120, 'the mail', every=2)
    n1.push_program('/usr/bin/qemu-img')
    n1.run(f'qemu-img convert -f qcow2 -O raw /export/{POOL}/db/0003.qcow2 /tmp/raw', timeout=120)
    expect('it restores', n1.run('cat /tmp/raw', timeout=120).raw == volume.data)


def overdue(node, kind):
    """The volumes.  Nothing is overdue in the first two hours after a boot."""
    metrics = node.run(f'{HOURS_AFTER_BOOT} raftblk metrics').out
    return re.findall(rf'_protection_overdue{{.*volume="(\w+)",kind="{kind}"}} 1', metrics)


def timers_stop(lab):
    n1, n2, _ = lab
    lab.say('no snapshot was taken for a week')
    expect('overdue snapshots', sorted(overdue(n1, 'snapshot')), ['db', 'new'])
    n1.detach(f"exec {HOURS_AFTER_BOOT} raftblk monitor "
              "--run 'echo $RAFTBLK_WHY >>/tmp/mail' >/dev/null 2>&1")
    lab.wait(lambda: re.search('Snapshots of .*tank/db: overdue',
                               n1.run('cat /tmp/mail', check=False).out), 120, 'the mail', every=2)
    type_on(n2, SNAPSHOT)
    expect('the snapshots', series(n1), ['db', 'db', 'db', 'new', 'new'])
    expect('overdue snapshots', overdue(n1, 'snapshot'), [])

    lab.say('no comparison has had all copies for two months, and a volume is left out')
    type_on(n1, f'raftblk verify {POOL} --repair --if-leader', check=False)
    expect('overdue comparisons', overdue(n1, 'comparison'), [])
    set_clocks([n1, n2], 70)
    expect('overdue comparisons', sorted(overdue(n1, 'comparison')), ['db', 'new'])
    type_on(n1, f'{SNAPSHOT} --except db')
    expect('overdue snapshots', overdue(n1, 'snapshot'), [])


def rollback(lab):
    n1 = lab.node(1)
    lab.say('the backups from before a rollback count like others')
    *_, newest = (name for name in listed(n1) if name.startswith('new@'))
    snapshot(n1, 'rollback', newest, '--force')
    type_on(n1, f'raftblk backup {POOL} {DIR} --every 1d --keep 1 --except db')
    expect('the backups', n1.run(f'cd {DIR} && ls far/*.qcow2 new/*.qcow2').out.split(),
           ['far/0001.qcow2', 'new/0003.qcow2'])


def run(lab):
    n1, n2, _ = lab
    form(lab)
    _pool.create(n1, 'db')
    _pool.create(n1, 'far', *_pool.SMALL, '--copies', '1', '--on', 'n2')
    _pool.create(n1, 'tmp-1', *_pool.SMALL, '--copies', '1', '--on', 'n1')
    _pool.await_whole(lab, n1, 3)
    volume = Volume(n1, _pool.attach(n1, 'db'), 8 * MIB)
    volume.write(0, MIB)
    set_clocks(lab, 0)
    page(lab)
    not_mounted(n2)
    own_disks(lab)
    all_at_once(lab)
    troubles(lab, volume)
    timers_stop(lab)
    rollback(lab)
    each(list(lab)[:2], lambda node: node.run('umount /backup'))
