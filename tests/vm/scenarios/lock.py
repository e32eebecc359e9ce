# SPDX-License-Identifier: GPL-2.0
"""Three machines raise a counter under `raftblk lock`, through power cuts and partitions.

Each holder reads the counter from the volume, waits, and writes the next number.  If two holders
overlapped, both would write the same number.
"""

from _common import DEVICE, VOLUME, caught_up, expect, finish, form, heal, leader, settled, up

# On a busy host, time has to pass slower, or a holder loses its lock for no other reason.
LAB = {'nodes': 3, 'disk': '64M', 'slow': 2}
TIMEOUT = 900
LONG = True

RAISE = f'''set -e
dd if={DEVICE} of=/tmp/block bs=4k count=1 iflag=direct status=none
number=$(($(head -c 12 /tmp/block) + 1))
sleep 0.3
printf '%12d' $number | dd of={DEVICE} bs=4k conv=sync,notrunc oflag=direct status=none
echo raised $RAFTBLK_TOKEN $number
'''
LOOP = f'''until [ -e /tmp/stop ]; do
    raftblk lock -w 2 {VOLUME} counter -- sh /tmp/raise
    sleep 0.3
done'''
# One of its processes is an orphan in a session of its own.
FAMILY = '(setsid sleep 7777 &); echo $RAFTBLK_TOKEN; sleep 7777'


def lock(node, *words):
    return node.run(['raftblk', 'lock', *words], check=False, timeout=120)


def hold(lab, node):
    """Return the command that holds the lock `job`, and its token."""
    holder = node.spawn(['raftblk', 'lock', 'job', '--', 'sh', '-c', FAMILY])
    return holder, int(lab.wait(lambda: holder.out.strip(), 60, 'the holder to run'))


def sleepers(node):
    return node.run("ps | grep -c 'sleep 777[7]'", check=False).out.strip()


def next_token(node):
    return int(lock(node, 'job', '--', 'sh', '-c', 'echo $RAFTBLK_TOKEN').out)


def held(node):
    return [(one['name'], one['node_id'], one['token'])
            for one in node.status(VOLUME).get('locks', [])]


def as_flock(lab):
    n1, n2, n3 = lab
    expect('exit code', lock(n2, VOLUME, 'job', '--', 'sh', '-c', 'exit 7').rc, 7)
    expect('the words', lock(n2, 'job', '--', 'printf', '%s|', '-n', '--', '\r').out, '-n|--|\r|')
    expect('no such volume', lock(n2, 'other', 'job', '--', 'true').rc, 1)
    holder, token = hold(lab, n2)
    lab.wait(lambda: held(n3) == [('job', 2, token)], 30, 'status to show the lock')
    expect('status', 'lock job is held on n2' in n3.raftblk('status', check=False).out)
    for words, code in (['-n'], 1), (['-w', '1', '-E', '75'], 75):
        refused = lock(n1, *words, 'job', '--', 'echo', 'ran')
        expect(f'{words}', (refused.rc, refused.out, refused.err), (code, '', ''))
    expect('another lock', lock(n1, '-n', 'other', '--', 'true').rc, 0)

    lab.say('the holder goes on when the leader loses its power')
    n1.raftblk('transfer', VOLUME, '1')
    n1.kill()
    n1.start()
    up(n1)
    caught_up(lab)
    expect('the holder', (holder.rc, holder.err, held(n1)), (None, '', [('job', 2, token)]))

    lab.say('it leads, and is cut off')
    n2.raftblk('transfer', VOLUME, '2')
    lab.partition([2], [1, 3])
    expect('the next token is higher', next_token(n3) > token)
    expect('processes of the old holder', sleepers(n2), '0')
    expect('its exit code', holder.wait(60).rc, 8)
    print('#', holder.err.strip(), flush=True)
    refused = lock(n2, '-n', 'job', '--', 'echo', 'ran')
    expect('without a majority', (refused.rc, refused.out), (4, ''))
    print('#', refused.err.strip(), flush=True)
    heal(lab)


def on_a_learner(lab):
    n1, n2, n3 = lab
    lab.say('the tool is killed on a learner')
    n1.raftblk('member', 'set', VOLUME, '3', '--role', 'learner')
    holder, token = hold(lab, n3)
    n3.run('kill -9 $(cut -d" " -f4 /proc/$(pidof lock-warden)/stat)')
    expect('the next token is higher', next_token(n2) > token)
    expect('processes of the old holder', sleepers(n3), '0')
    n1.raftblk('member', 'set', VOLUME, '3', '--role', 'voter')
    lab.wait(lambda: n1.status(VOLUME)['members'][2]['part'] == 'voter' and settled(n1), 60,
             'n3 to vote')


class Counters:
    def __init__(self, lab):
        self.lab = lab
        self.loops = []

    def start(self, node):
        node.run('cat >/tmp/raise', input=RAISE)
        self.loops.append(node.spawn(LOOP))

    def raised(self):
        """(token, number) of each write that has completed, in the order of the tokens."""
        return sorted(tuple(map(int, line.split()[1:]))
                      for loop in self.loops for line in loop.out.split('\n')[:-1])

    def go_on(self):
        more = len(self.raised()) + 3
        self.lab.wait(lambda: len(self.raised()) >= more, 120, 'the counter to grow')

    def holder(self):
        node = leader(self.lab)
        locks = self.lab.wait(lambda: [one for one in held(node) if one[0] == 'counter'], 60,
                              'a holder')
        return self.lab.node(locks[0][1])


def run(lab):
    lab.allow(r'I/O fails here until the device is closed', r'I/O error')
    form(lab, '8M')
    as_flock(lab)
    on_a_learner(lab)

    lab.node(1).run(f"printf '%12d' 0 | dd of={DEVICE} bs=4k conv=sync,fsync")
    counters = Counters(lab)
    for node in lab:
        counters.start(node)
    for number in range(lab.times(4, 2)):
        counters.go_on()
        victim = counters.holder() if number % 4 < 2 else leader(lab)
        if number % 2:
            lab.say(f'{victim.name} is cut off')
            lab.partition([victim.number], [node.number for node in lab if node is not victim])
            counters.go_on()
            lab.heal()
        else:
            lab.say(f'{victim.name} loses its power')
            victim.kill()
            victim.start()
            counters.go_on()
            up(victim)
            counters.start(victim)
    counters.go_on()
    for node in lab:
        node.run('touch /tmp/stop')
    lab.wait(lambda: all(loop.ended() for loop in counters.loops), 120, 'the loops to end')

    raised = counters.raised()
    print(f'# raised {len(raised)} times, by loop: '
          f'{[loop.out.count("raised") for loop in counters.loops]}', flush=True)
    expect('holders that overlap, or whose tokens do not grow',
           [(a, b) for a, b in zip(raised, raised[1:]) if a[0] == b[0] or a[1] >= b[1]], [])
    stored = lab.node(1).run(f'dd if={DEVICE} bs=4k count=1 iflag=direct status=none').out[:12]
    expect('the counter has every write', int(stored) >= raised[-1][1])
    lab.wait(lambda: not held(leader(lab)), 60, 'all locks to be free')
    finish(lab)
