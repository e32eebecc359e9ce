# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL follows the volume through power cuts and partitions, and loses no commit."""

import statistics

from _common import expect, finish, form
from _page import commands
from _service import Beats, says

# Slow machines, so that PostgreSQL needs no more of their seconds than on a real processor.
LAB = {'nodes': 3, 'disk': '256M', 'systemd': [1, 2, 3], 'packages': ['postgresql-15'], 'slow': 10}
TIMEOUT = 7200
LONG = True

UNIT = 'postgresql@15-main.service'

# What `apt install postgresql` would have done.
INSTALL = '''set -e
echo 'postgres:x:901:901::/var/lib/postgresql:/bin/sh' >>/etc/passwd
echo 'postgres:x:901:' >>/etc/group
cp /usr/share/postgresql-common/createcluster.conf /etc/postgresql-common/
mkdir -p /etc/postgresql /var/log/postgresql /var/lib/postgresql /usr/local/bin
chown postgres:postgres /etc/postgresql /var/log/postgresql /var/lib/postgresql
ln -s /usr/lib/postgresql/15/bin/* /usr/local/bin/
'''
CREATE = '''set -e
pg_createcluster 15 main -- -A trust --wal-segsize=4
cd /etc/postgresql/15/main
echo 'host all all 10.0.0.0/24 trust' >>pg_hba.conf
printf "%s\\n" "listen_addresses = '*'" 'shared_buffers = 16MB' >conf.d/lab.conf
'''

# A server can be heard as long as it answers.
LISTEN = r'''
while sleep 0.2; do
    [ -e /run/postgresql/.s.PGSQL.5432 ] && echo 'SELECT 1 \watch 0.2' | psql -XAtqU postgres
done 2>/dev/null
'''

# pgbench writes a line about each transaction that it saw committed.
NOTE = '''\\set n :n + 1
INSERT INTO noted VALUES (:run, :client_id, :n);
'''
BENCH = ('cd /run && exec pgbench -nl --log-prefix=noted-{run} -D run={run} -D n=0 -c 4 -T 600 '
         "-b tpcb -f /root/note.sql 'user=postgres host={host} tcp_user_timeout=3000 "
         "keepalives_idle=1 keepalives_interval=1 keepalives_count=3' 2>&1")


def sql(node, text, host='/run/postgresql', timeout=60):
    """Run SQL on the server at this host (or one of these)."""
    words = ['psql', '-XAtqv', 'ON_ERROR_STOP=1', '-c', text, f'user=postgres host={host}']
    return node.run(words, timeout=timeout).out.strip()


def set_up(lab):
    """Type what failover.md says."""
    n1 = form(lab, '32M')
    for node in lab:
        node.run(INSTALL)
        node.run('cat >/root/note.sql', input=NOTE)
    n1.run(CREATE, timeout=300)
    settings = n1.run('tar -C /etc/postgresql -c 15').raw
    for node in lab:
        node.run('tar -C /etc/postgresql -x; systemctl daemon-reload', input=settings)
    n1.run('systemctl start postgresql', timeout=300)       # as the package does
    for who, command in commands('PostgreSQL, for example', 'failover.md'):
        for node in lab if who == 'all' else [n1]:
            node.run(command.replace('apt install postgresql && ', ''), timeout=120)


class Outages:
    """The owner goes away, and a client on another machine waits for the next one."""

    def __init__(self, lab, beats):
        self.lab, self.beats = lab, beats
        self.run = 0
        self.seconds = {}       # what has happened: [how long]
        self.noted = {}         # (run, client): number of transactions

    def next(self, what, happens):
        """Let it happen to the owner while clients commit, and return that machine."""
        self.run += 1
        owner = self.lab.node(self.beats.order[-1])
        client = next(node for node in self.lab if node is not owner)
        bench = client.spawn(BENCH.format(run=self.run, host=owner.address))
        self.lab.wait(lambda: int(sql(client, f'SELECT count(*) FROM noted WHERE run={self.run}',
                                      owner.address)) > 20, 60, 'some transactions')
        sql(client, 'CHECKPOINT', owner.address)        # else the outage is mostly the redo
        begun = self.lab.clock()
        happens(owner)
        others = ','.join(node.address for node in self.lab if node is not owner)
        client.run(f"until psql -XAtqc 'INSERT INTO noted VALUES (0, 0, {self.run})' "
                   f"'user=postgres host={others}'; do sleep 0.1; done 2>/dev/null", timeout=120)
        self._report(what, begun, self.lab.clock())
        bench.wait(60, check=False)
        self._read_notes(client)
        return owner

    def _report(self, what, begun, ended):
        node = self.beats.next(self.run + 1)
        times = node.run(f'''systemctl start {UNIT}     # wait until it has started
            cat /proc/uptime
            systemctl show --value -p InactiveExitTimestampMonotonic var-lib-postgresql.mount
            systemctl show --value -p ActiveEnterTimestampMonotonic var-lib-postgresql.mount''').out
        uptime, *marks = times.split()[:1] + times.split()[2:]
        boot = self.lab.clock() - float(uptime)
        marks = [begun, *(boot + int(mark) / 1e6 for mark in marks), ended]
        parts = [f'{name} {after - before:.1f}' for name, before, after in
                 zip(('claim', 'mount', 'first commit'), marks, marks[1:])]
        self.seconds.setdefault(what, []).append(ended - begun)
        self.lab.say(f'{what}: {ended - begun:.1f} s ({", ".join(parts)})')

    def _read_notes(self, client):
        for line in client.run(f'cat /run/noted-{self.run}.*').out.splitlines():
            number, _, _, script = line.split()[:4]
            if script == '1':
                key = self.run, int(number)
                self.noted[key] = self.noted.get(key, 0) + 1

    def check(self):
        """Every transaction that a client saw committed is there."""
        node = self.lab.node(self.beats.order[-1])
        rows = sql(node, 'SELECT run, client, count(DISTINCT n), max(n) FROM noted GROUP BY 1, 2')
        there = {}
        for row in rows.splitlines():
            run, client, count, highest = map(int, row.split('|'))
            expect(f'run {run}, client {client}: rows without a gap', count, highest)
            there[run, client] = count
        lost = {key: count for key, count in self.noted.items() if there.get(key, 0) < count}
        expect('transactions that are lost', lost, {})
        sums = sql(node, 'SELECT sum(abalance), (SELECT sum(bbalance) FROM pgbench_branches), '
                         '(SELECT sum(delta) FROM pgbench_history) FROM pgbench_accounts')
        expect('different sums', len(set(sums.split('|'))), 1)
        self.lab.say(f'{sum(self.noted.values())} noted transactions are there')


def run(lab):
    lab.allow(r'(Buffer )?I/O error', r'^(EXT4-fs|JBD2)\b.*\b[Ee]rror', r'^EXT4-fs .*data loss',
              r'^Aborting journal', r'I/O fails here until the device is closed')
    set_up(lab)
    beats = Beats(lab)
    for node in lab:
        beats.listen(node, LISTEN)
    first = beats.next(1)
    first.run('pgbench -iqU postgres postgres', timeout=300)
    sql(first, 'CREATE TABLE noted (run int, client int, n int)')

    outages = Outages(lab, beats)
    for number in range(lab.times(10, 1)):
        off = outages.next('power cut', lambda owner: owner.kill())
        outages.check()
        off.start()
        beats.listen(off, LISTEN)
        if number % 3 == 2:
            away = outages.next('cut off', lambda owner: lab.partition(
                [node.number for node in lab if node is not owner], [owner.number]))
            lab.heal()
            outages.check()
            lab.wait(lambda away=away: 'waits, because n' in says(away), 90, 'it to be ready')
        expect('machines that ran it, in turn', len(beats.order), outages.run + 1)
    for what, seconds in outages.seconds.items():
        lab.say(f'{what}: median {statistics.median(seconds):.1f} s of {len(seconds)}')

    for node in lab:
        node.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
