# SPDX-License-Identifier: GPL-2.0
"""The machine with a database dies: another one runs it, with all that was committed."""

from _common import expect, finish, form
from _service import LOST_SAYS, Beats, says, set_up

# On a busy host, time has to pass slower, or the service also moves for no other reason.
LAB = {'nodes': 3, 'disk': '64M', 'systemd': [1, 2], 'packages': ['sqlite3'], 'slow': 5}
TIMEOUT = 600

# A note is heard once it is committed.
NOTES = r'''[Service]
ExecStart=/bin/sh -ec '{ \
    echo "PRAGMA synchronous = EXTRA; CREATE TABLE IF NOT EXISTS notes (note);"; \
    while sleep 0.2; do \
        read note </proc/sys/kernel/random/uuid; \
        echo "INSERT INTO notes VALUES (\'$note\'); SELECT \'$note\';"; \
    done; } | sqlite3 -bail -cmd ".timeout 60000" /srv/db/notes >>/run/beats'
'''
QUERY = ['sqlite3', '-cmd', '.timeout 60000', '/srv/db/notes']


def is_settled(pair):
    """One machine runs the service, and the other one waits for it."""
    said = ' '.join(says(node) for node in pair)
    return 'runs here' in said and 'waits, because n' in said


def run(lab):
    # If it moves once more, the old machine reports errors.  And udev looks at the volume when it is
    # unmounted, while the others are going.
    lab.allow(*LOST_SAYS)
    form(lab, '8M')
    beats = Beats(lab)
    pair = [lab.node(1), lab.node(2)]
    for node in pair:
        beats.listen(node)
        node.run('cat >/etc/systemd/system/notes.service', input=NOTES)
    set_up(pair, '--start notes')
    beats.next(1)
    beats.goes_on()

    lab.say('its power is cut')
    moves = len(beats.order)
    first = lab.node(beats.order[-1])
    first.kill()
    second = beats.next(moves + 1)
    heard = set(beats.said)
    expect('notes that are lost', heard - set(second.run([*QUERY, 'SELECT * FROM notes']).out.split()),
           set())
    expect('the database', second.run([*QUERY, 'PRAGMA integrity_check']).out, 'ok\n')
    expect('mounts', second.status('vol0')['mounts'], ['/srv/db'])

    lab.say('it comes back')
    first.start()
    beats.listen(first)
    lab.wait(first.status, 60, 'its member')
    lab.wait(lambda: is_settled(pair), 90, 'it to take part again')
    beats.goes_on()

    for node in pair:
        node.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
