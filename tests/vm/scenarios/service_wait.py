# SPDX-License-Identifier: GPL-2.0
"""A service survives without its network as --wait says, whatever the others were told.

The other machine has the default, and the tool of release 0.1.  That is upgraded in the end.
"""

from rblab.release import Release

from _common import DEVICE, expect, finish, form
from _release import FORMAT_1
from _service import BEAT, LOST_SAYS, Beats, process_of, put_unit, runs_on, says

LAB = {'nodes': 3, 'systemd': [1, 2], 'slow': 2}
TIMEOUT = 600
LONG = True

DAEMON = '/etc/systemd/system/raftblk-service@vol0.service.d'
OLD = f'''mkdir {DAEMON}
printf '[Service]\\nExecStart=\\nExecStart=/root/raftblk serve vol0\\n' >{DAEMON}/old.conf
/root/raftblk service vol0 --mount /srv/db --start beat
'''
NEW = f'rm -r {DAEMON}; systemctl daemon-reload; systemctl restart raftblk-service@vol0'


def run(lab):
    lab.allow(*LOST_SAYS)
    n1, n2, n3 = lab
    form(lab, '8M')
    n3.run(f'mkfs.ext4 -q {DEVICE}', timeout=120)
    put_unit([n1, n2], 'beat.service', BEAT)
    beats = Beats(lab)
    beats.listen(n1)
    beats.listen(n2)
    n1.run('raftblk service vol0 --mount /srv/db --start beat --wait 40s', timeout=120)
    runs_on(n1)
    n2.push(Release(lab, FORMAT_1).tool, '/root/raftblk')
    n2.run(OLD, timeout=120)
    lab.wait(lambda: 'waits, because n1' in says(n2), 30, 'the second daemon', every=2)

    lab.say('n1 is cut off for 6 s, and somebody tries to open the volume on n3')
    before = process_of(n1, 'beat')
    lab.partition([2, 3], [1])
    lab.sleep(3)
    opener = n3.spawn(f'exec timeout -s KILL 3 dd if=/dev/null of={DEVICE} conv=notrunc')
    expect('it was opened', opener.wait(120, False).rc == 0, False)
    lab.heal()
    runs_on(n1)
    expect('the process', process_of(n1, 'beat'), before)
    expect('the machines that ran it', beats.order, [1])

    lab.say('n1 is cut off for good')
    lab.partition([2, 3], [1])
    beats.next(2)
    beats.goes_on()
    expect('the machines that ran it', beats.order, [1, 2])
    lab.heal()
    lab.wait(lambda: 'waits, because n2' in says(n1), 60, 'the old filesystem to go', every=2)

    lab.say('the tool of n2 is upgraded')
    before = process_of(n2, 'beat')
    n2.run(NEW, timeout=120)
    lab.wait(lambda: n2.status('vol0').get('owner_ready'), 30, 'the new daemon', every=2)
    expect('the process', process_of(n2, 'beat'), before)
    for node in n1, n2:
        node.raftblk('service', 'remove', 'vol0', timeout=90)
    finish(lab)
