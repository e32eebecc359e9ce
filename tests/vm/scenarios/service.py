# SPDX-License-Identifier: GPL-2.0
"""A service follows the volume, set up as failover.md says: it never runs on two machines."""

from _common import DEVICE, expect, finish, form, pause, up
from _service import BEAT, Beats, holds, says, set_up

LAB = {'nodes': 3, 'disk': '128M', 'systemd': [1, 2, 3]}
TIMEOUT = 1500
LONG = True

# It leaves a process behind.  When it stops, it notes whether that one was killed.
HELPER = r'''[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'sleep 2000 & echo $! >/run/helper'
ExecStop=/bin/sh -c '{ grep -q sleep /proc/$(cat /run/helper)/cmdline || echo killed; sleep 1.5; echo end; } >/run/ended'
'''


def check_daemon(node):
    """It keeps the volume, and needs neither the disk nor the volume to get memory."""
    pid = node.run('systemctl show --value -p MainPID raftblk-service@vol0').out.strip()
    opened = node.run(f"find /proc/{pid}/fd -lname '/dev/raftblk[0-9]*' -printf '%M '").out
    expect('it can neither read nor write', opened.split(), ['l---------'])
    flags = int(node.run(f'cut -d " " -f 9 /proc/{pid}/stat').out)
    expect('PF_MEMALLOC_NOIO', bool(flags & 0x80000))


def run(lab):
    lab.allow(r'(Buffer )?I/O error', r'^(EXT4-fs|JBD2)\b.*\b[Ee]rror', r'^EXT4-fs .*data loss',
              r'^Aborting journal', r'I/O fails here until the device is closed')
    form(lab, '16M')
    beats = Beats(lab)
    for node in lab:
        beats.listen(node)
        node.run('cat >/etc/systemd/system/beat.service', input=BEAT)
        node.run('cat >/etc/systemd/system/helper.service', input=HELPER)
    set_up(list(lab), '--start beat --start helper')
    first = beats.next(1)
    for node in lab:
        lab.say(says(node))
    # When there is a second line, the first one is stored.
    first.run('until [ "$(wc -l </srv/db/log)" -gt 1 ]; do sleep 0.2; done')

    lab.say('its power is cut')
    first.kill()
    second = beats.next(2)
    second.run(f'grep {first.name} /srv/db/log')
    first.start()
    beats.listen(first)

    check_daemon(second)
    lab.say('the daemon is killed')
    before = second.run('systemctl show -p MainPID beat').out
    second.run('systemctl kill --kill-who=main --signal=KILL raftblk-service@vol0')
    lab.wait(lambda: 'runs here' in says(second), 30, 'the next daemon')
    expect('the service', second.run('systemctl show -p MainPID beat').out, before)

    lab.say('it is restarted, and a unit has been deleted')
    second.run('mv /etc/systemd/system/where.service /run; systemctl daemon-reload; '
               'systemctl restart raftblk-service@vol0')
    pause(5)
    lab.wait(lambda: 'runs here' in says(second), 30, 'the restarted daemon')
    expect('the service', second.run('systemctl show -p MainPID beat').out, before)
    second.run('mv /run/where.service /etc/systemd/system; systemctl daemon-reload')

    lab.say('the packages of its units are upgraded')
    second.run('systemctl stop beat where')
    second.run("sed -n 's/^DPkg.*{ \"\\(.*\\)\"; };/\\1/p' /etc/apt/apt.conf.d/80raftblk | sh -e")
    lab.wait(lambda: holds(second, 'systemctl is-active beat && systemctl is-active where'),
             30, 'them to be started')

    lab.say('it is cut off')
    lab.partition([node.number for node in lab if node is not second], [second.number])
    third = beats.next(3)
    expect('the service where the volume was lost', holds(second, 'systemctl is-active beat'), False)
    expect('its helper', second.run('cat /run/ended').out.split(), ['killed', 'end'])
    # The stop may wait for a process that hangs in I/O, and the start waits for the stop.
    second.run('systemctl start --no-block beat')
    second.run('systemctl kill --kill-who=main --signal=KILL raftblk-service@vol0')
    pause(3)
    expect('the machines that ran it', len(beats.order), 3)
    lab.heal()
    lab.wait(lambda: 'waits, because n' in says(second), 60, 'the old filesystem to go')

    lab.say('it reboots')
    third.reboot()
    fourth = beats.next(4)
    beats.listen(third)

    refused = fourth.raftblk('down', 'vol0', check=False)
    expect('the advice', 'raftblk service pause vol0' in refused.err)

    lab.say('it is moved')
    fourth.raftblk('service', 'move', 'vol0', timeout=90)
    fifth = beats.next(5)
    fifth.raftblk('service', 'pause', 'vol0', timeout=90)
    sixth = beats.next(6)
    expect('paused', 'takes no part' in says(fifth))
    fifth.run('systemctl start beat', check=False)
    expect('started by hand', holds(fifth, 'systemctl is-active beat'), False)
    fifth.raftblk('service', 'resume', 'vol0')
    pause(3)
    expect('the machines that ran it', len(beats.order), 6)

    lab.say('somebody works in the filesystem')
    sixth.detach('cd /srv/db; touch /run/inside; exec sleep 1000')
    sixth.detach('exec unshare --mount sleep 1000')         # as a container does
    sixth.run('until [ -e /run/inside ]; do sleep 0.1; done')
    refused = sixth.raftblk('service', 'pause', 'vol0', check=False)
    expect('who is in the way', 'use /srv/db: ' in refused.err)
    expect('the machines that ran it', len(beats.order), 6)
    sixth.run('systemctl stop raftblk-service@vol0', timeout=120)
    beats.next(7).run(f'grep {sixth.name} /srv/db/log')
    sixth.raftblk('service', 'resume', 'vol0')
    sixth = lab.node(beats.order[-1])

    lab.say('somebody unmounts it')
    sixth.run('systemctl stop srv-db.mount')
    beats.goes_on()

    lab.say('the volume is taken down by force, and up again before the service has ended')
    owner = lab.node(beats.order[-1])
    owner.raftblk('down', 'vol0', '--force', timeout=60)
    up(owner)
    lab.wait(lambda: holds(owner, 'systemctl is-active raftblk-service@vol0'), 90, 'its daemon')
    beats.goes_on()

    lab.say('no machine reaches another one')
    lab.partition()
    lab.wait(lambda: not any(holds(node, 'systemctl is-active beat') for node in lab), 60,
             'the service to stop')
    lab.heal()
    beats.goes_on()

    lab.say('it fails everywhere')
    for node in lab:
        node.run("sed -i 's/^ExecStart=.*/ExecStart=false/' /etc/systemd/system/where.service; "
                 'systemctl daemon-reload')
    lab.node(beats.order[-1]).run('systemctl kill --signal=KILL where')
    for node in lab:
        lab.wait(lambda node=node: 'where.service failed at' in says(node), 90, f'{node.name} to give up')
    expect('mounted', [node.name for node in lab if holds(node, 'mountpoint -q /srv/db')], [])
    for node in lab:
        node.run("sed -i 's/^ExecStart=.*/ExecStart=sleep 1000/' /etc/systemd/system/where.service; "
                 'systemctl daemon-reload')
    first.raftblk('service', 'resume', 'vol0')
    lab.wait(lambda: 'runs here' in says(first), 60, 'the one that was told to try again')

    for node in lab:
        node.raftblk('service', 'remove', 'vol0')
        expect('files left', node.run('find /etc/systemd/system -name "*raftblk-vol0*"').out, '')
    lab.node(1).run(f'e2fsck -fn {DEVICE}')
    finish(lab)
