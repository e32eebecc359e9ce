# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: one fault, from the start of the writers until all is judged."""

import re

from rblab.scenario import in_a_line

import _faults_work
import _pool
from _common import expect
from _faults_admin import Admin
from _faults_work import Job
from _pool import POOL

PAUSE_US = 600000


class Round:
    """What the fault notes for the administrator and for the judgement:

    stopped: the machines whose pool it has taken down, or whose power it has cut
    may_lose_one: the manual allows that it costs the volume with one copy its data
    has_lost_one: that copy cannot come back
    after_advice: ends the fault
    needs_image: the machine whose older images have a root that was replaced
    user: the victim, or a server if the victim is the witness, which can attach nothing

    on_server: the victim must not be the witness
    """

    def __init__(self, site, random, work, on_server=False):
        self.site, self.lab, self.random = site, site.lab, random
        state, nodes = site.state, site.servers if on_server else site.nodes
        self.victim = random.choice([*nodes, self.lab.node(state.one.home)])
        self.writes_on = {volume.name: random.choice(site.servers)
                          for volume in (state.db, state.one)}
        self.hits_witness = self.victim is site.witness
        self.user = self.writes_on[state.db.name] if self.hits_witness else self.victim
        self.admin = Admin(self)
        self.job = None
        self.stopped = set()
        self.may_lose_one = self.has_lost_one = False
        self.after_advice = self.needs_image = None
        self._work = work
        self._writers = []      # (volume, writer)
        self._reads = []        # (volume, where, what was acknowledged before, bytes)
        self._words = None
        self._job_is_judged = False
        self._is_busy = self._stays_open = False

    # -- for the faults --

    def say(self, text):
        self.lab.say(f'    {text}')

    def pick_volume(self):
        """One that has a copy on the victim"""
        state = self.site.state
        return self.random.choice([state.db, *[state.one] * 2 * self._is_home()])

    def _is_home(self):
        return self.site.state.one.home == self.victim.number

    def write_on_victim(self):
        """The writer of db will run on the user, and keep its device open until all is well."""
        self.writes_on[self.site.state.db.name] = self.user
        self._stays_open = True

    def get_busy(self):
        """Start the writers, and perhaps a job."""
        self.start_writers()
        self.perhaps_start_job()

    def perhaps_start_job(self):
        if self._work and self.random.random() < 0.4:
            self.start_job(self.random.choice(self.site.nodes))

    def start_writers(self):
        state = self.site.state
        self._is_busy = True
        for volume in state.db, state.one:
            self._write(volume, volume.record.small, pause=PAUSE_US)
        for _, writer in self._writers:
            writer.wait_acks(1)

    def start_job(self, node):
        state = self.site.state
        kinds = [kind for kind in _faults_work.possible(state) if kind in self._work]
        kind = self.random.choice(kinds or ['backup'])
        volume = self.random.choice([state.db, *[state.one] * (state.one.home == node.number)])
        self.job = Job(self.site, kind, node, volume)

    def start_job_for_witness(self):
        """Its LVM changes only when a volume comes or goes."""
        kind = 'delete' if self.site.state.extra else 'create'
        self.job = Job(self.site, kind, self.victim, None, with_snapshot=False)

    def _write(self, volume, area, **options):
        writer = self.site.write(volume, area, self.writes_on[volume.name], **options)
        self._writers.append((volume, writer))

    def write_new_place(self, volume):
        self._write(volume, volume.record.unwritten(), count=1)

    def stops(self, node):
        self.stopped.add(node)

    def cut(self, nodes):
        self.say(f'the power of {", ".join(node.name for node in nodes)} is cut')
        self.stopped.update(nodes)
        self.site.cut(nodes, self.random.choice([None, self.random.getrandbits(30)]))

    def take_down(self):
        self.stops(self.victim)
        self.victim.raftblk('down', POOL, '--force', timeout=300)

    def must_hear(self, words):
        """The tool has to say this on the victim, before the repair.  words: a pattern"""
        self._words = words

    # -- the rest of the round --

    def _tell_writers_to_end(self):
        for _, writer in self._writers:
            if writer.oracle.blocks > 1:
                writer.command.kill(15)

    def end_writers(self):
        """guarantees.md: a majority serves without errors, also where the disk has failed."""
        self._tell_writers_to_end()
        for volume, writer in self._writers:
            writer.wait(120)
            if not volume.home and writer.node not in self.stopped:
                expect(f'writes of {writer.node.name} to db that have failed', writer.errors, 0)

    def judge_job(self):
        """The writers have ended."""
        if self.job and not self._job_is_judged:
            self._job_is_judged = True
            if self.job.failure():
                self.say(f'the {self.job.kind} has failed: {in_a_line(self.job.failure())}')
            self.job.judge()
        for volume, where, mark, data in self._reads:
            volume.record.moment(mark).judge(where, data)
        self._reads = []

    def read(self):
        """Before any repair.  Only the volume with one copy may give errors."""
        state = self.site.state
        running = [node for node in self.site.servers if node not in self.stopped]
        if not running:
            return
        node = self.victim if self.victim in running else self.random.choice(running)
        for volume in state.db, state.one:
            if volume.home and self.lab.node(volume.home) not in running:
                continue
            mark = volume.record.mark()
            data = self.site.read(volume, node, check=volume.home != self.victim.number)
            if data:
                where = f'{volume.name} on {node.name}, before the repair'
                self._reads.append((volume, where, mark, data))

    def db_goes_on(self):
        db = self.site.state.db
        if self.writes_on[db.name] in self.stopped:
            return
        if not self._is_busy:
            self._write(db, db.record.small, pause=PAUSE_US)
        for volume, writer in self._writers:
            if volume is db:
                writer.wait_acks(writer.acks + 2 if writer.oracle.blocks > 1 else 1)

    def _hears(self):
        self.admin.look(self.victim)
        return re.search(self._words, self.admin.said + _pool.tend_log(self.victim))

    def finish(self):
        site, state = self.site, self.site.state
        self.db_goes_on()
        self.read()
        if not self._stays_open:
            self._tell_writers_to_end()
        if self._words:
            self.lab.wait(self._hears, 30, f'{self.victim.name} to say {self._words!r}', every=5)
        self.admin.mend()
        if self._stays_open:
            self.db_goes_on()
        self.end_writers()
        self.judge_job()
        expect('status says OK without the only copy', self.has_lost_one, False)
        if state.extra and not state.extra.users:
            site.attach(state.extra, [self.user])
            site.status(self.user)
        site.judge_all(self.user)
