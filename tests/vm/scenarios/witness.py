# SPDX-License-Identifier: GPL-2.0
"""Two members with data and a witness: every failure, and every second one after it.

A is n1, which writes; B is n2, the other one with data; W is n3, the witness.  A machine
that fails loses power, or its member is taken down by force; a link (AB, AW, BW) that fails
is cut.
"""

from rblab.oracle import Oracle

from _common import (DEVICE, REMOVED_SAYS, VOLUME, caught_up, expect, finish, frozen, is_removed,
                     join_words, members, opens, pause, refused, settled, up, wait_gone)

LAB = {'nodes': 4, 'disk': '40M', 'mem': 256, 'extra_disks': {'small': '17M', 'tiny': '6M'}}
TIMEOUT = 900
VARIANTS = {
    'witness_paxos': {
        'TITLE': 'Two members with data and a witness survive each failure, with elections by Paxos.',
        'ARGS': {'create': ('--election', 'paxos')}},
}

# A: A's writes go on.  B: B takes over, with all that was acknowledged.
# -: nothing is acknowledged to anybody until a failure is over, and then it goes on.
PROMISED = """
only    A   B   W   AB  AW  BW
        B   A   A   A   A   A
then    A   B   W   AB  AW  BW
A       .   -   -   B   B   -
B       -   .   -   A   -   A
W       -   -   .   -   A   A
AB      B   A   -   .   B   A
AW      B   -   A   B   .   A
BW      -   A   A   A   A   .
"""

WITNESS_DISK = '/dev/vdb'
TINY = '/dev/vdc'
PATIENCE = '/sys/module/raftblk/parameters/open_timeout_ms'
NO_DATA = 'this member is a witness and has no data; open the device on another member'
ALLOWED = (*REMOVED_SAYS, f'{NO_DATA}$',
           r'I/O fails here until the device is closed',
           r'I/O waits: each running voter with data lacks .* start another voter with data$',
           r'this member cannot catch up while node \d leads, because that is a witness, .* are away$',
           r'Buffer I/O error on dev raftblk0')


def promises():
    """[(failures, what is promised after each of them)]"""
    _, single, head, *rows = [line.split() for line in PROMISED.strip().splitlines()]
    names = head[1:]
    alone = dict(zip(names, single))
    found = [((name,), (alone[name],)) for name in names]
    found += [((first, second), (alone[first], promised)) for first, *row in rows
              for second, promised in zip(names, row) if promised != '.']
    expect('failures in the table', len(found), 36)
    return found


class Case:
    """Some failures, one after the other, and what becomes of the writes."""

    def __init__(self, lab, oracle, failures):
        self.lab, self.oracle, self.failures = lab, oracle, failures
        self.node = {'A': lab.node(1), 'B': lab.node(2), 'W': lab.node(3)}
        self.off = []
        self.at = 'A'
        self.cut_off = None     # A's writer, after B has taken over from it
        self.writer = oracle.write(self.node['A'], stop_on_error=True)
        self.writer.wait_acks(10)

    def run(self, promised):
        for failure, outcome in zip(self.failures, promised):
            self.fail(failure)
            if outcome == '-':
                self.waits()
            else:
                self.goes_on(outcome)
        self.repair()

    def fail(self, failure):
        ends = [self.node[name] for name in failure]
        if len(ends) == 2:
            self.lab.cut(*(node.number for node in ends))
            return
        self.off.append(failure)
        if failure == self.at or len(self.failures) == 1:
            ends[0].kill()
        else:
            ends[0].raftblk('down', VOLUME, '--force')
        if failure == self.at:
            self.writer.died()

    def goes_on(self, who):
        if who != self.at:
            self.cut_off = None if self.at in self.off else self.writer
            self.at = who
            self.oracle.verify(self.node[who])
            self.writer = self.oracle.write(self.node[who], stop_on_error=True)
        self.writer.wait_acks(self.writer.acks + 20)

    def waits(self):
        """Neither does a write complete, nor does the other one get the device."""
        for name in {'A', 'B'} - {self.at, *self.off}:
            self.node[name].run(f'echo 2000 >{PATIENCE}')
            expect(f'{name} gets the device', opens(self.node[name]).rc != 0)
            self.node[name].run(f'echo 10000 >{PATIENCE}')
        if self.at not in self.off:
            frozen(self.lab, self.node[self.at], self.writer)

    def repair(self):
        self.lab.heal()
        for name in self.off:
            if not self.node[name].alive():
                self.node[name].start()
            self.node[name].load()
            self.node[name].raftblk('up', WITNESS_DISK if name == 'W' else '/dev/vda')
        if self.at not in self.off:
            self.writer.wait_acks(self.writer.acks + 10)
            self.writer.stop()
            expect('write errors', self.writer.errors, 0)
        if self.cut_off:
            self.cut_off.wait(60)
            expect('the writer that was cut off got errors', self.cut_off.errors > 0)
        caught_up(self.lab, members=[1, 2, 3])
        self.oracle.verify(self.node['A'])


def form(lab, create):
    """The witness joins before the second member with data."""
    n1, n2, n3, _ = lab
    lab.load()
    n1.raftblk('create', VOLUME, n1.device, '--addr', n1.address, '--log-size', '16M', *create)
    words = [{'ADDRESS': n3.address}.get(word, word)
             for word in join_words(n1.raftblk('member', 'add', VOLUME, '--role', 'witness').out)]
    refused(n3, [TINY if word == 'DEVICE' else word for word in words],
            'but 8 MiB are needed', code=1)
    refused(n3, f'dump {TINY}', 'is not a member', code=1)
    expect('members', members(n1), {1: 'voter'})
    n3.raftblk(*(WITNESS_DISK if word == 'DEVICE' else word for word in words), timeout=120)
    lab.wait(lambda: members(n1) == {1: 'voter', 2: 'witness'} and settled(n1), 60,
             'the witness to vote')
    refused(n3, f'member remove {VOLUME} 1', 'last voter with data', code=1)
    refused(n3, f'member set {VOLUME} 1 --role learner', 'last voter with data', code=1)
    refused(n1, f'transfer {VOLUME} 2', 'is a witness', code=1)
    token = n1.raftblk('token', VOLUME).out.strip()
    n2.raftblk('join', n1.address, n2.device, '--addr', n2.address, '--token', token, timeout=120)
    lab.wait(lambda: members(n1).get(3) == 'voter', 60, 'n2 to vote')


def no_device(n3):
    """Nobody opens the device of a witness, and is told why."""
    for how, why in ((f'dd if=/dev/null of={DEVICE} conv=notrunc', 'not permitted'),
                     (f'dd if={DEVICE} of=/dev/null', 'No such device')):
        got = n3.run(f'{how} 2>&1', check=False)
        expect(f'{how}: {got.out.strip()}', (got.rc != 0, why in got.out), (True, True))
    n3.lab.wait(lambda: NO_DATA in n3.console(), 10, 'the kernel to say why')
    expect('so does status', 'a witness: it votes' in n3.raftblk('status', VOLUME, check=False).out)


def fill(node):
    """More than the witness's log holds."""
    node.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=2 count=18 oflag=direct conv=notrunc '
             '2>/dev/null', timeout=120)


def wrapped(lab):
    """What the witness has forgotten exists once: it is waited for, and not lost."""
    n1, n2, n3, _ = lab
    n2.raftblk('down', VOLUME)
    fill(n1)
    fill(n1)
    n1.kill()
    events = n2.spawn(['raftblk', 'events', VOLUME])
    n2.raftblk('up', n2.device)
    for node in (n2, n3):
        lab.wait(lambda n=node: n.status(VOLUME)['waits_for_data'], 60,
                 f'{node.name} to wait for data')
        lab.wait(lambda n=node: 'I/O waits for n1,' in n.status(VOLUME)['why'],
                 10, f'{node.name} to say for whom')
    expect('the witness leads', n3.status(VOLUME)['role'], 'leader')
    expect('n2 gets the device', opens(n2).rc != 0)
    n1.start()
    up(n1)
    caught_up(lab, members=[1, 2, 3])
    expect('nobody waits', [n.status(VOLUME)['waits_for_data'] for n in (n1, n2, n3)], [False] * 3)
    lab.wait(lambda: not n2.status(VOLUME).get('catchup'), 60, 'n2 to be complete')
    pause(1)
    events.kill()
    events.wait(30, check=False)
    # by extents: n1's log does not reach back that far
    expect('n2 has caught up', '"type":"catchup-end"' in events.out)
    expect('an event told', '"type":"waits-for-data"' in events.out and
           '"node_id":2' in events.out)


def behind(lab):
    """A witness that was away starts over, with nothing to fetch, and counts."""
    n1, n2, n3, _ = lab
    n3.raftblk('down', VOLUME)
    n3.raftblk('dump', WITNESS_DISK)
    fill(n1)
    fill(n1)
    n3.raftblk('up', WITNESS_DISK)
    caught_up(lab, members=[1, 2, 3])
    status = n3.status(VOLUME)
    expect('what it fetched', (status['stats']['fetches'], status['stats']['applies']), (0, 0))
    n1.kill()
    wait_gone(lab, n1)
    expect('n2 opens', opens(n2).rc, 0)
    n1.start()
    up(n1)
    caught_up(lab, members=[1, 2, 3])


def replace(lab):
    """A witness takes the place of the witness, without being told to be one."""
    n1, n2, n3, n4 = lab
    words = [{'DEVICE': WITNESS_DISK, 'ADDRESS': n4.address}.get(word, word)
             for word in join_words(n2.raftblk('member', 'replace', VOLUME, '2').out)]
    n4.raftblk(*words, timeout=120)
    lab.wait(lambda: members(n1) == {1: 'voter', 3: 'voter', 4: 'witness'}, 60,
             'n4 to be in the place of n3')
    lab.wait(lambda: is_removed(n3), 60, 'n3 to learn that it was removed')
    n3.raftblk('down', VOLUME)
    n3.raftblk('wipe', WITNESS_DISK, '--yes')
    caught_up(lab, members=[1, 2, 4])


def run(lab, create=()):
    n1, _, n3, _ = lab
    lab.allow(*ALLOWED)
    form(lab, create)
    no_device(n3)
    oracle = Oracle(DEVICE, blocks=256, qd=4)
    for failures, promised in promises()[:lab.times(36, 3)]:
        lab.say(f'{" then ".join(failures)}: {", ".join(promised)}')
        Case(lab, oracle, failures).run(promised)
    if not lab.about['short']:      # the simulator shows it as well
        lab.say('the witness has forgotten what B lacks')
        wrapped(lab)
        lab.say('the witness is behind')
        behind(lab)
    oracle.verify(n1)
    lab.say('the witness is replaced')
    replace(lab)
    finish(lab, members=[1, 2])
