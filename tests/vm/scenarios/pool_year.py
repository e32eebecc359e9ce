# SPDX-License-Identifier: GPL-2.0
"""Three machines run only a pool's two timers for 400 days, and keep what the retention names.

Volumes are made, rolled back and deleted, a machine dies, a file rots, and the target fills.  n1
serves the directory over NFS.  Each day, the scenario sets the clocks, and all machines run the
commands of both services.  DAYS=100 has the same events in less time.
"""

import calendar
import hashlib
import os
import re
import subprocess
import time
from dataclasses import dataclass

import _pool
from _common import each, expect
from _pool import POOL
from _snapshots import clone, listed, snapshot
from backup import MIB, Volume
from backup_timer import DAY, form

LAB = {'nodes': 3, 'disk': '512M', 'systemd': [1], 'modules': ['dm_snapshot', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools', 'nfs-kernel-server'], 'slow': 2}
TIMEOUT = 14400
LONG = True

DAYS = int(os.environ.get('DAYS', 400))
FIRST = calendar.timegm((time.gmtime().tm_year + 1, 1, 1, 12, 0, 0))
USED = 128 << 10        # of each volume, so that all backups fit into n1's memory
SERVED = f'/export/{POOL}'
KEEP = 'daily=7,weekly=4,monthly=12'
PERIODS = {'%F': 7, '%G %V': 4, '%Y %m': 12}
SNAPSHOT = f'raftblk snapshot create {POOL}@auto --keep {KEEP}'
BACKUP = f'raftblk backup {POOL} /backup/{POOL} --every 1d --keep {KEEP}'
MADE = re.compile(rf'/(\d{{4}})\.qcow2: (?:{POOL}/)?(\w+), (full|changes)')


@dataclass
class Made:
    """A backup or a snapshot.  depth: how many files it builds on"""

    day: int
    digest: str
    number: int = 0
    depth: int = 0
    sound: bool = True


def named(history):
    """timers.md: the newest, and the first of each period, but a full backup before others"""
    def period(one, form):
        return time.strftime(form, time.gmtime(FIRST + one.day * DAY))

    kept = [history[-1]]
    for some in history, [one for one in history if one.sound]:
        for form_of_period, count in PERIODS.items():
            for this in sorted({period(one, form_of_period) for one in some})[-count:]:
                kept.append(min((one for one in some if period(one, form_of_period) == this),
                                key=lambda one: one.depth))
    return kept


class Site:
    """backups, snapshots: all that were ever made, for each volume"""

    def __init__(self, lab):
        self.lab, self.n1, self.machines = lab, lab.node(1), list(lab)
        self.volumes, self.backups, self.snapshots = {}, {}, {}
        self.day, self.is_full = 0, False
        self.rotted = self.reported = None

    def create(self, name):
        _pool.create(self.n1, name)
        self.volumes[name] = Volume(self.n1, _pool.attach(self.n1, name), 8 * MIB)
        self.volumes[name].write(0, USED)
        self.backups[name], self.snapshots[name] = [], []

    def digest(self, name):
        return hashlib.sha256(self.volumes[name].data).hexdigest()

    def run_timers(self, node, said):
        result = node.run(f'date -s @{FIRST + self.day * DAY} && {SNAPSHOT} && {BACKUP}',
                          check=False, timeout=600)
        said.append(result.out + result.err)
        expect(said[-1], not result.rc or (self.is_full and 'No space left' in result.err))

    def note_backups(self, said):
        made = MADE.findall(said)
        for number, name, kind in made:
            history = self.backups[name]
            history.append(Made(self.day, self.digest(name), int(number),
                                0 if kind == 'full' else history[-1].depth + 1))
            history[-1].sound = kind == 'full' or history[-2].sound
        if not self.is_full:
            expect(f'the backups of day {self.day}', sorted(name for _, name, _ in made),
                   sorted(self.volumes))

    def one_day(self):
        said = []
        for name, volume in self.volumes.items():
            volume.write(volume.somewhere(4096) % USED, 4096)
            self.snapshots[name].append(Made(self.day, self.digest(name)))
        each(self.machines, self.run_timers, said)
        self.note_backups(''.join(said))
        if self.reported is None and 'is damaged' in ''.join(said):
            self.reported = self.day


def make_early(site):
    site.create('early')


def delete_early(site):
    site.n1.raftblk('delete', f'{POOL}/early', '--yes', timeout=300)
    del site.volumes['early']


def machine_dies(site):
    site.machines.pop().kill()


def roll_back(site):
    """The write after yesterday's snapshot goes away."""
    volume = site.volumes['db']
    before = volume.data[:]
    volume.write(0, 65536)
    *_, newest = (name for name in listed(site.n1) if name.startswith('db@'))
    snapshot(site.n1, 'rollback', newest, '--force')
    volume.data, volume.device = before, _pool.attach(site.n1, 'db')


def file_rots(site):
    """It is the newest one, so all later ones of its chain are lost with it."""
    one = site.backups['db'][-1]
    site.n1.run(f'printf x | dd of={SERVED}/db/{one.number:04}.qcow2 bs=1 seek={5 * 65536} '
                'conv=notrunc')
    one.sound, site.rotted = False, site.day


def target_fills(site):
    site.n1.run('mount -o remount,size=$(df -k --output=used /export | tail -1 | xargs)k /export')
    site.is_full = True


def target_grows(site):
    site.n1.run('mount -o remount,size=128M /export')
    site.is_full = False


def make_late(site):
    site.create('late')


# On which of 400 days
EVENTS = {10: make_early, 40: delete_early, 100: machine_dies, 150: roll_back, 200: file_rots,
          260: target_fills, 270: target_grows, 365: make_late}


def check_backups(site, name):
    folder = f'{site.lab.state}/{name}'
    os.mkdir(folder)
    subprocess.run(['tar', '-xm'], cwd=folder, check=True,
                   input=site.n1.run(f'cd {SERVED}/{name} && tar -c *', timeout=600).raw)
    history = {one.number: one for one in site.backups[name]}
    files = sorted(int(file[:4]) for file in os.listdir(folder) if file.endswith('.qcow2'))
    site.lab.say(f'{name} has the backups of these days: {[history[nr].day for nr in files]}')
    expect(f'the files of {name}', files,
           sorted({one.number - below for one in named(site.backups[name])
                   for below in range(one.depth + 1)}))
    for one in (history[number] for number in files):
        subprocess.run(['qemu-img', 'convert', '-f', 'qcow2', '-O', 'raw', f'{one.number:04}.qcow2',
                        'raw'], cwd=folder, check=True)
        with open(f'{folder}/raw', 'rb') as raw:
            expect(f'{name} on day {one.day}', hashlib.sha256(raw.read()).hexdigest(), one.digest)


def check_snapshots(site, name):
    n1 = site.n1
    found = {round((one['time'] - FIRST) / DAY): one['name']
             for one in snapshot(n1, 'list', POOL, '--json')
             if one['volume'] == name and one['name'].startswith('auto-')}
    kept = {one.day: one for one in named(site.snapshots[name])} if name in site.volumes else {}
    expect(f'the days of the snapshots of {name}', sorted(found), sorted(kept))
    if kept:
        clone(n1, 'look', f'{name}@{found[min(kept)]}', '--copies', '1')
        said = n1.run(f'sha256sum {_pool.attach(n1, "look")}', timeout=120).out
        expect('the oldest snapshot', said.split()[0], kept[min(kept)].digest)
        n1.raftblk('delete', f'{POOL}/look', '--yes', timeout=300)


def run(lab):
    form(lab)
    site = Site(lab)
    site.create('db')
    events = {day * DAYS // 400: event for day, event in EVENTS.items()}
    for site.day in range(DAYS):
        if site.day in events:
            lab.say(f'day {site.day}: {events[site.day].__name__}')
            events[site.day](site)
        elif not site.day % 10:
            said = site.n1.run(f'du -sh {SERVED} && find {SERVED} -name "*.qcow2" | wc -l').out
            lab.say(f'day {site.day}: {said.split()[-1]} backups take {said.split()[0]}')
        site.one_day()
    expect(f'the rot of day {site.rotted} was reported on day {site.reported}',
           site.reported in range(site.rotted, site.rotted + 7))
    for name in site.backups:
        check_backups(site, name)
        check_snapshots(site, name)
    expect('the snapshots that no timer has taken',
           [name.rsplit('-', 2)[0] for name in listed(site.n1) if '@auto-' not in name],
           ['db@before-rollback'])
    expect('the volumes that have backups', sorted(site.backups),
           sorted({one['directory'] for one in site.n1.raftblk(
               'backups', f'/backup/{POOL}', '--check', '--json', timeout=600)}))
    each(site.machines, lambda node: node.run('umount /backup'))
