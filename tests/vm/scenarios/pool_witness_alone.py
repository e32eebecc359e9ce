# SPDX-License-Identifier: GPL-2.0
"""A service with a filesystem goes through each failure of two servers and a far witness.

The witness rests while both servers work.  When its log has wrapped, the survivor goes on alone.
"""

import _pool
from _common import expect
from _page import obey, type_on
from _pool import POOL
from _service import LOST_SAYS, Beats, put_unit
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '256M', 'systemd': [1, 2], 'modules': ['dm_mod', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools'], 'slow': 2}
TIMEOUT = 3000
LONG = True

LOG_MIB = 4
# Each beat is a number whose file is on the volume, with all earlier ones.
WRITER = r'''[Service]
ExecStart=/bin/sh -c 'n=$$(ls /srv/n | wc -l); while sleep 0.5; do echo $$n >/srv/new; \
  sync /srv/new && mv /srv/new /srv/n/$$n && sync /srv/n && echo $$n >>/run/beats || exit; \
  n=$$((n + 1)); done'
'''


def member(node, machine):
    return next(one for one in node.status(f'{POOL}/db')['members'] if one['machine'] == machine)


def alone(node):
    """The machine that alone has the writes, as this one knows it, or None"""
    return next((one['machine'] for one in node.status(f'{POOL}/db')['members']
                 if 'alone_since' in one), None)


def write(node, mib):
    node.run(f'dd if=/dev/urandom of=/srv/bulk bs=256k count={4 * mib} oflag=direct '
             'conv=notrunc,fsync', timeout=600)


def bytes_to_witness(node, mib):
    """Write, and return how much the witness got meanwhile."""
    before = member(node, 3)['tx_bytes']
    write(node, mib)
    return member(node, 3)['tx_bytes'] - before


class Story:
    def __init__(self, lab):
        self.lab = lab
        self.beats = Beats(lab)

    @property
    def here(self):
        """The server that runs the service"""
        return self.lab.node(self.beats.order[-1])

    @property
    def other(self):
        return self.lab.node(3 - self.beats.order[-1])

    def heal(self):
        self.lab.heal()
        slow = self.lab.about['slow']
        for number in 1, 2:
            self.lab.slow(number, 3, delay=15 * slow, rate=10 / slow)

    def start(self, node):
        node.start()
        if node.number == 3:
            _pool.up(node)
        else:
            self.beats.listen(node)

    def all_is_well(self):
        """The service runs, no beat is lost, and each machine may fail."""
        self.beats.goes_on()
        _pool.await_ok(self.lab, self.here)
        self.lab.wait(lambda: 'stands by' in self.here.raftblk('service', 'db').out, 120,
                      'a standby', every=2)
        numbers = [int(line) for line in self.beats.said]
        expect('beats that came twice', len(numbers) - len(set(numbers)), 0)
        stored = self.here.run('cat /srv/n/*').out.split()
        expect('beats that are lost', set(numbers) - set(map(int, stored)), set())

    def set_up(self):
        n1, n2, n3 = self.lab
        _pool.form_with_systemd(self.lab, n1, n2)
        _pool.prepare(self.lab, [n3])
        _pool.join(n3, n1, '--role', 'witness')
        _pool.create(n1, 'db', '--size', '48M', '--log-size', f'{LOG_MIB}M')
        self.heal()
        for node in n1, n2:
            _pool.attach(node, 'db')
            put_unit([node], 'beat.service', WRITER)
            self.beats.listen(node)
        n1.run('mke2fs -q -t ext4 /dev/raftblk/db && mount /dev/raftblk/db /srv && mkdir /srv/n '
               '&& umount /srv', timeout=120)
        for node in n1, n2:
            node.run(f'raftblk service {POOL}/db --mount /srv --start beat --wait 6s', timeout=120)

    def witness_rests(self):
        expect('the witness rests', member(self.here, 3).get('rests'))
        sent = bytes_to_witness(self.here, 16)
        self.lab.say(f'the witness got {sent} bytes while 16 MiB were written')
        expect('it got under 1 %', sent < (16 << 20) / 100)

    def each_machine_dies(self):
        for choose in lambda: self.lab.node(3), lambda: self.other, lambda: self.here:
            node = choose()
            node.kill()
            self.beats.goes_on()
            expect('the machine that is alone', alone(self.here), None)
            self.start(node)
            self.all_is_well()

    def each_link_is_cut(self):
        for a, b in (1, 2), (1, 3), (2, 3):
            self.lab.cut(a, b)
            self.lab.sleep(8)
            self.beats.goes_on()
            self.heal()
            self.all_is_well()

    def outrun(self):
        """The other server dies, and misses more than the witness's log holds."""
        here, other = self.here, self.other
        other.kill()
        write(here, LOG_MIB + 1)
        self.lab.wait(lambda: alone(here) == here.number, 60, 'the survivor to go alone', every=1)
        return here, other

    def survivor_goes_alone(self):
        here, other = self.outrun()
        expect('the witness got under 1 %', bytes_to_witness(here, 16) < (16 << 20) / 100)
        for node in here, self.lab.node(3):
            _pool.await_said(self.lab, node, f'only {here.name} has the writes since 20')
        expect('the cause', here.status(f'{POOL}/db')['cause'], 'alone')
        expect('the first line', 'one machine has the newest writes' in here.status(POOL)['why'])
        mail = here.spawn(['raftblk', 'monitor', '--run', 'echo "mail: $RAFTBLK_WHY"'])
        self.lab.wait(lambda: f'mail: The writes of {POOL}/db: on one machine only' in mail.out, 60,
                      'the mail', every=1)
        mail.kill()
        expect('the metric', 'raftblk_pool_volume_alone_since_timestamp_seconds{'
               in here.raftblk('metrics').out)

        self.lab.say('without the witness, the survivor stops')
        self.lab.cut(here.number, 3)
        self.lab.wait(lambda: not here.status(f'{POOL}/db')['quorum'], 60, 'the loss', every=1)
        commit = here.status(f'{POOL}/db')['commit']
        self.lab.sleep(3)
        expect('its commit', here.status(f'{POOL}/db')['commit'], commit)
        self.heal()
        self.beats.goes_on()
        self.start(other)
        self.all_is_well()
        expect('the machine that is alone', alone(here), None)

    def survivor_dies(self):
        here, other = self.outrun()
        here.kill()
        self.start(other)
        _pool.await_said(self.lab, other, f'only {here.name} has the writes since 20')
        self.lab.wait(lambda: other.status(f'{POOL}/db')['cause'] == 'data-missing', 60,
                      'the cause', every=2)
        expect('the machine that ran the service last', self.here, here)
        self.start(here)

    def witness_gets_blank_disk(self):
        n3 = self.lab.node(3)
        _pool.down(n3)
        n3.run(f'DM_DISABLE_UDEV=1 lvm vgremove --force --yes {GROUP}')
        _pool.prepare(self.lab, [n3])
        _pool.await_said(self.lab, self.here, 'member replace')
        said = type_on(self.here, f'raftblk status {POOL}', check=False).out
        command, token = obey(self.here, said, 'member replace').splitlines()
        n3.run(command.replace('GROUP', GROUP), input=token, timeout=300)
        _pool.start_tend(n3)

    def all_lose_power(self):
        self.lab.kill(1, 2, 3)
        for node in self.lab:
            self.start(node)


def run(lab):
    lab.allow(*LOST_SAYS, r'^raftblk.*node \d+ at 10\.0\.0\.3')
    story = Story(lab)
    for step in (story.set_up, story.witness_rests, story.each_machine_dies,
                 story.each_link_is_cut, story.survivor_goes_alone, story.survivor_dies,
                 story.all_lose_power, story.witness_gets_blank_disk):
        lab.say(step.__name__.replace('_', ' '))
        step()
        story.all_is_well()
    for number in 1, 2:
        lab.node(number).raftblk('verify', POOL, timeout=300)
    lab.kill()
