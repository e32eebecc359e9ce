# SPDX-License-Identifier: GPL-2.0
"""Four machines share the daily backups, and each day restores byte for byte.

n1 serves the directory over NFS, writes to the volume, and has systemd with the timer.  The others
run the service's command.  The scenario sets the clocks ahead.  DAYS=40 also deletes a chain.
"""

import hashlib
import os
import re
import subprocess
import time

import _pool
from _common import each, expect, modprobe
from _pool import POOL
from backup import MIB, Volume, after_lvm, snapshots

LAB = {'nodes': 4, 'disk': '512M', 'systemd': [1], 'modules': ['dm_snapshot', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools', 'nfs-kernel-server'], 'slow': 2}
TIMEOUT = 3600
LONG = True

DAYS = int(os.environ.get('DAYS', 4))
DAY = 86400
KEEP = 5
CHAIN = 30
DB = f'{POOL}/db'
UNIT = f'raftblk-backup@{POOL}-db'
SERVED = f'/export/{DB}'
COMMAND = f'raftblk backup {DB} /backup/{DB} --every 1d --keep {KEEP}'
RING = 64
# Write number i goes to block i % RING, so the highest number says what all of these blocks have.
WRITER = ('exec 3<>{0}; i=0; until [ -e /tmp/stop ]; do i=$((i + 1)); printf %4096d $i | '
          'dd of={0} bs=4k seek=$((i % {1})) iflag=fullblock oflag=direct status=none || exit; '
          'echo $i; sleep 1; done')
SERVER = f'''set -e; mkdir -p /export /var/lib/nfs/v4recovery; touch /var/lib/nfs/etab
mount -t tmpfs -o size=128M none /export; mkdir -p {SERVED}
mountpoint -q /proc/fs/nfsd || mount -t nfsd none /proc/fs/nfsd
exportfs -i -o rw,fsid=0,no_root_squash,no_subtree_check 10.0.0.0/24:/export
rpc.mountd -N 2 -N 3 >/dev/null 2>&1; rpc.nfsd -N 3 --lease-time 15 --grace-time 10'''


def mount(node):
    modprobe(node, 'nfsv4')
    server = node.lab.node(1).address
    node.run(f'mkdir -p /backup && mount -i -t nfs4 -o vers=4.1,addr={server},'
             f'clientaddr={node.address} {server}:/ /backup', timeout=120)


def enable(node):
    """systemd makes up for a jump of the clock only after a first run, and without a delay."""
    folder = f'/etc/systemd/system/{UNIT}'
    node.run(f'''set -e; mkdir -p {folder}.service.d {folder}.timer.d /var/lib/systemd/timers
        printf '[Service]\nEnvironment=KEEP={KEEP}\n' >{folder}.service.d/lab.conf
        printf '[Timer]\nPersistent=true\nRandomizedDelaySec=0\nAccuracySec=1\n' \\
            >{folder}.timer.d/lab.conf
        touch /var/lib/systemd/timers/stamp-{UNIT}.timer
        systemctl enable --now raftblk-backup@$(systemd-escape {DB}).timer
        systemctl start raftblk-backup@$(systemd-escape {DB})''', timeout=120)


def service(node):
    """Return when it has last begun, and its state."""
    said = node.run(f'systemctl show -p ActiveState,InactiveExitTimestampMonotonic {UNIT}').out
    found = dict(line.split('=') for line in said.split())
    return found['InactiveExitTimestampMonotonic'], found['ActiveState']


class Site:
    """kept: for each day, the sum of what it restores"""

    def __init__(self, lab):
        self.lab, self.n1 = lab, lab.node(1)
        self.volume = Volume(self.n1, _pool.attach(self.n1, 'db'), 8 * MIB)
        self.writer = self.n1.spawn(WRITER.format(self.volume.device, RING))
        self.first = (int(time.time()) // DAY + 1) * DAY
        self.day = 0
        self.kept = {}
        self.folder = f'{lab.state}/chain'
        os.mkdir(self.folder)

    def writes(self):
        return len(self.writer.out.split())

    def set_clock(self, node, hour=0):
        node.run(f'date -s @{self.first + self.day * DAY + hour * 3600 + 60}')

    def run_timers(self, nodes, hour=0, meanwhile=lambda: None):
        """Return the machines on which the service has failed."""
        before, _ = service(self.n1)

        def end_of_service():
            begun, state = service(self.n1)
            return begun != before and state in ('inactive', 'failed') and state

        def has_failed(node):
            if node.system:
                return self.lab.wait(end_of_service, 200, 'the service', every=3) == 'failed'
            said = commands[node].wait(300 * self.lab.patience(), False)
            self.lab.say(f'{node.name}: {" ".join((said.err + said.out).split())}')
            return said.rc

        each(nodes, self.set_clock, hour)
        commands = {node: node.spawn(COMMAND) for node in nodes if not node.system}
        meanwhile()
        return [node.name for node in reversed(nodes) if has_failed(node)]

    def files(self):
        return [int(name[:4]) for name in self.n1.run(f'ls {SERVED}').out.split()
                if name.endswith('.qcow2')]

    def by_qemu_img(self, day):
        subprocess.run('sha256sum --quiet --strict -c *.sha256 && '
                       f'qemu-img convert -f qcow2 -O raw {day:04}.qcow2 raw',
                       shell=True, cwd=self.folder, check=True)
        with open(f'{self.folder}/raw', 'rb') as raw:
            return raw.read()

    def fetch(self, pattern):
        files = self.n1.run(f'cd {SERVED} && tar -c {pattern}', timeout=120).raw
        subprocess.run(['tar', '-xm'], input=files, cwd=self.folder, check=True)

    def judge(self, writes_before):
        oldest = 1 if self.day < CHAIN + KEEP else CHAIN + 1
        expect('the files', self.files(), list(range(oldest, self.day + 1)))
        self.fetch(f'{self.day:04}.*')
        data, wanted = self.by_qemu_img(self.day), self.volume.data[:]
        last = max(map(int, re.findall(rb'\d+', data[:RING * 4096])), default=0)
        expect(f'write {last} is of this day', writes_before <= last <= self.writes() + 1)
        for i in range(max(1, last - RING), last + 1):
            wanted[i % RING * 4096:(i % RING + 1) * 4096] = b'%4096d' % i
        expect('it restores byte for byte', data == wanted)
        self.kept[self.day] = hashlib.sha256(data).hexdigest()

    def metric(self, node, name):
        return int(re.search(rf'^raftblk_backup_{name}_seconds{{.*volume="db"}} (\d+)',
                             node.raftblk('metrics').out, re.M)[1])

    def day_of_metric(self):
        return (max(self.metric(node, 'timestamp') for node in self.lab) - self.first) // DAY


def usual(site, hour=0):
    expect('services that have failed', site.run_timers(list(site.lab), hour), [])


def next_hour(site):
    usual(site)
    usual(site, hour=1)
    expect('the day in the metrics', site.day_of_metric(), site.day)
    expect('the interval, on a machine without a copy', site.metric(site.n1, 'interval'), DAY)


def power_cut(site):
    """n4 has the lock and its snapshot.  One of those that wait for it takes over."""
    lab = site.lab
    *others, n4 = lab
    hook = after_lvm(n4, 'lvcreate', 'touch /run/held; sleep 999')
    site.set_clock(n4)
    n4.detach(f'{hook} {COMMAND}')
    lab.wait(lambda: not n4.run('test -e /run/held', check=False).rc, 120, 'the snapshot', every=2)
    expect('services that have failed', site.run_timers(others, meanwhile=n4.kill), [])
    n4.start()
    site.set_clock(n4)
    mount(n4)
    _pool.up(n4)
    expect('snapshots that are left', len(snapshots(n4)), 1)
    n4.detach('exec raftblk guard >/tmp/guard.log 2>&1')
    _pool.await_whole(lab, site.n1, 1)


def moved_copy(site):
    """The copy leaves n2 before its backup has checked the snapshot."""
    n1, *others = site.lab
    n2 = others[0]
    hook = after_lvm(n2, 'lvcreate', f'raftblk balance {DB} --from n2 --to n1 && '
                                     'while [ -e /dev/vg/tank-db-* ]; do sleep 1; done')
    site.set_clock(n2)
    said = n2.run(f'{hook} {COMMAND}', check=False, timeout=400)
    expect(said.err, said.rc == 1 and 'on a machine that has a copy' in said.err)
    expect('the new copy fails', site.run_timers([n1]), [])
    expect('the new copy has made it', site.files()[-1], site.day)
    expect('services that have failed', site.run_timers(others), [])


def full_target(site):
    before = site.n1.run(f'ls -A {SERVED}').out
    site.n1.run('mount -o remount,size=$(($(du -sk /export | cut -f1) + 256))k /export')
    expect('services that have failed', len(site.run_timers(list(site.lab))), 3)
    expect('the directory', site.n1.run(f'ls -A {SERVED}').out, before)
    expect('the day in the metrics', site.day_of_metric(), site.day - 1)
    site.n1.run('mount -o remount,size=128M /export')
    usual(site, hour=1)


def restore_all(site):
    n1 = site.n1
    n1.push_program('/usr/bin/qemu-img')
    for name in os.listdir(site.folder):
        os.unlink(f'{site.folder}/{name}')
    site.fetch('*')
    for day in site.files():
        n1.raftblk('restore', f'/backup/{DB}/{day:04}.qcow2', f'{POOL}/day{day}', '--copies', '1',
                   timeout=300)
        restored = n1.run(f'sha256sum {_pool.attach(n1, f"day{day}")}', timeout=120).out.split()[0]
        expect(f'day {day}', {restored, hashlib.sha256(site.by_qemu_img(day)).hexdigest()},
               {site.kept[day]})
        n1.raftblk('delete', f'{POOL}/day{day}', '--yes', timeout=300)


def form(lab):
    """A pool whose machines have mounted /backup from n1"""
    n1, *others = lab
    lab.allow('^NFSD: ')
    modprobe(n1, 'nfsd')
    n1.run(SERVER, timeout=120)
    each(lab, mount)
    _pool.form_with_systemd(lab, n1)
    _pool.prepare(lab, others)
    for node in others:
        _pool.join(node, n1)


def run(lab):
    n1 = lab.node(1)
    form(lab)
    _pool.create(n1, 'db', *_pool.SMALL, '--on', 'n2,n3,n4')
    _pool.await_whole(lab, n1, 1)
    site = Site(lab)
    each(lab, site.set_clock)
    enable(n1)
    events = {1: next_hour, 2: power_cut, 3: moved_copy, min(DAYS, CHAIN + KEEP): full_target}
    for site.day in range(1, DAYS + 1):
        event = events.get(site.day, usual)
        lab.say(f'day {site.day}: {event.__name__}')
        site.volume.write(MIB + site.volume.somewhere(2 * MIB), 65536)
        writes = site.writes()
        event(site)
        site.judge(writes)
    n1.run('touch /tmp/stop')
    site.writer.wait(60, check=True)
    expect('snapshots', [name for node in lab for name in snapshots(node)], [])
    restore_all(site)
    each(lab, lambda node: node.run('umount /backup'))
