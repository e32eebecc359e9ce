# SPDX-License-Identifier: GPL-2.0
"""The commands of clients.md, word for word.  The client reboots, and outlives all members."""

from _clients import CUT_OFF_SAYS, TICKET, attach
from _common import REMOVED_SAYS, VOLUME, expect, finish, form, settled, up
from _page import commands, follow, type_on

LAB = {'nodes': 4, 'disk': '64M', 'systemd': [4]}
TIMEOUT = 1200
LONG = True

PAGE = 'clients.md'
UNIT = f'raftblk-client@{VOLUME}.service'


def attach_as_told(lab):
    """Return the token, which the user pastes."""
    token = ''
    for who, command in commands('Attach a machine', PAGE):
        said = type_on(lab.node(int(who[1])), command, input=token + '\n', timeout=120).out
        if 'client add' in command:
            token = said.split()[-1]
    return token


def mounted(node):
    return node.run('mountpoint -q /srv/data', check=False).rc == 0


def finds(node, word):
    node.lab.wait(lambda: mounted(node), 20, 'the mount')
    expect('the file', node.run('cat /srv/data/file').out, f'{word}\n')


def rebooting(lab):
    n4 = lab.node(4)
    n4.run('echo one >/srv/data/file')
    n4.reboot()
    finds(n4, 'one')
    expect('the filesystem was unmounted', 'recovery complete' not in n4.run('dmesg').out)

    # Nothing can be written now, but the machine must shut down and boot anyway.
    n4.run('sync; echo lost >/srv/data/other')
    lab.kill(2, 3)
    n4.reboot()
    expect('mounted without a leader', mounted(n4), False)
    lab.start(2, 3)
    for number in 2, 3:
        up(lab.node(number))
    finds(n4, 'one')


def by_hand(lab):
    n4 = lab.node(4)
    n4.raftblk('down', VOLUME, '--unmount')
    expect('the unit', n4.run(f'systemctl is-active {UNIT}', check=False).out, 'inactive\n')
    n4.run(f'systemctl start {UNIT}')
    finds(n4, 'one')


def renew(lab, node, asks):
    """The machine becomes another member, with another key."""
    lab.wait(lambda: settled(asks), 60, 'the last change')
    asks.raftblk('member', 'remove', VOLUME, node.name, '--yes')
    node.raftblk('down', VOLUME, '--force')
    node.raftblk('join', asks.name, node.device, '--addr', node.address, '--force', '--yes',
                 '--token', asks.raftblk('token', VOLUME).out.strip(), timeout=300)


def outliving(lab, token):
    n1, n2, n3, n4 = lab
    n4.run(f'cp {TICKET} /root/old')
    for node, asks in (n3, n1), (n2, n1), (n1, n2):
        renew(lab, node, asks)
        n4.run(f'echo {node.name} >/srv/data/file; sync /srv/data/file', timeout=120)
    n4.run('udevadm settle; sync -f /root/old')
    n4.kill()
    n4.start()
    finds(n4, 'n1')

    lab.say('the same, but the client was down meanwhile')
    n4.raftblk('down', VOLUME, '--unmount')
    n4.run(f'cp /root/old {TICKET}')
    attach(n4, n1.address, token)
    finds(n4, 'n1')


def run(lab):
    lab.allow(*CUT_OFF_SAYS, *REMOVED_SAYS, r'^(EXT4-fs|JBD2)\b.*\b[Ee]rror',
              r'^EXT4-fs .*data loss')
    form(lab, '16M', members=[1, 2, 3])
    token = attach_as_told(lab)
    follow(lab, PAGE, 'Use the volume', timeout=120)
    rebooting(lab)
    by_hand(lab)
    outliving(lab, token)
    follow(lab, PAGE, 'Cut a client off for a while', timeout=120)
    follow(lab, PAGE, 'Detach and remove', timeout=120)
    failed = lab.node(4).run('systemctl list-units --failed --no-legend "raftblk*"').out
    expect('failed units', failed, '')
    finish(lab, members=[1, 2, 3])
