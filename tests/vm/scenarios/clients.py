# SPDX-License-Identifier: GPL-2.0
"""A machine without a disk attaches, writes while the leader dies, and is fenced and removed."""

from rblab.oracle import Oracle

from _clients import CUT_OFF_SAYS, TICKET, add, attach, listed
from _common import (DEVICE, VOLUME, back, expect, expect_refusal, finish, form, leader, opens,
                     refused, sysfs_state, up)
from _keys import stored
from fence import Writer, agent, words_on

LAB = {'nodes': 4, 'disk': '64M'}
TIMEOUT = 400
DEBUG = True

MEMBERS = [1, 2, 3]


def attaching(lab):
    n1, n2, _, n4 = lab
    addresses, token = add(n2, 'n4')
    refused(n1, f'client add {VOLUME} n4', 'another client has this name', code=1)
    expect_refusal(attach(n1, addresses, token, check=False), 'has a member of volume')

    # The leader notes the key, but the ticket cannot be stored.
    n4.run(f'mkdir -p {TICKET}.new')
    expect_refusal(attach(n4, addresses, token, check=False), 'cannot write')
    n4.run(f'rmdir {TICKET}.new')
    attach(n4, f'{n1.address}:7451,{addresses}', token)
    expect('its files', n4.run('stat -c "%a %n" /etc/raftblk/*').out, f'600 {TICKET}\n')
    attach(n4, addresses, token)
    lab.wait(lambda: sysfs_state(n4) == 'ok', 30, 'the state that udev waits for')

    ticket = n4.run(f'cat {TICKET}').raw
    for node in n1, n2:
        expect('secrets in the ticket',
               [name for name, key in stored(node).all_keys().items() if key in ticket], [])
    refused(n4, ['join', n1.address, n4.device, '--addr', n4.address,
                 '--token', n1.raftblk('token', VOLUME).out.strip()],
            'is a client of volume', code=1)
    for words in (('token',), ('token', '--once'), ('key', 'rotate'), ('client', 'list'),
                  ('fence', 'n1'), ('unfence', 'n4'), ('set', 'shared=yes'), ('transfer', 'n1')):
        refused(n4, words, 'on a member', code=1)


def owning(lab):
    n1, _, _, n4 = lab
    n4.run(f'mkfs.ext4 -q {DEVICE} && mount {DEVICE} /mnt && echo hello >/mnt/file')
    expect('a member is refused', 'busy' in opens(n1).out)
    refused(n4, f'detach {VOLUME}', 'the device is open', code=1)
    n4.run('umount /mnt')
    expect('the file', n1.run(f'mount {DEVICE} /mnt && cat /mnt/file').out, 'hello\n')
    expect('the client is refused', 'busy' in opens(n4).out)
    n1.run('umount /mnt')
    n4.raftblk('down', VOLUME)
    n4.raftblk('up')


def leader_dies(lab):
    n4 = lab.node(4)
    oracle = Oracle(DEVICE, blocks=256, qd=4, offset=1 << 20)
    writer = oracle.write(n4, pause=2000)
    writer.wait_acks(50, 60)
    dead = leader(lab)
    dead.kill()
    writer.wait_acks(writer.acks + 50, 120)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(n4)
    n4.raftblk('lock', VOLUME, 'job', '--', 'true')
    dead.start()
    up(dead)
    back(lab, dead)


def locking(lab):
    n1, _, _, n4 = lab
    for holds, wants in (n4, n1), (n1, n4):
        holder = holds.spawn(f'raftblk lock {VOLUME} job -- sh -c "echo held; cat"')
        expect('it holds the lock', next(holder.lines(60 * lab.patience())), 'held')
        second = wants.raftblk('lock', VOLUME, 'job', '-n', '-E', '77', '--', 'true', check=False)
        expect('a second holder', second.rc, 77)
        holder.close_stdin()
        holder.wait(60 * lab.patience(), check=True)


def fencing(lab):
    n1, n2, _, n4 = lab
    n1.run(f'dd if=/dev/zero of={DEVICE} bs=4k count=8 oflag=direct')
    n1.raftblk('set', VOLUME, 'shared=yes')
    member, client = Writer(n1), Writer(n4)
    expect('both write', (member.writes('one'), client.writes('two'), client.writes('three')),
           (True, True, True))
    expect('the list of the agent', agent(n2, action='list').out, 'n1,\nn2,\nn3,\nn4,\n')
    expect('fenced', agent(n2, plug='n4').rc, 0)
    expect('the list', listed(n2)['n4']['fenced'])
    expect('the fenced one writes', client.writes('late'), False)
    expect('unfenced', 'n4 is no longer fenced' in n2.raftblk('unfence', VOLUME, 'n4').out)
    client.close()
    member.close()
    n1.raftblk('set', VOLUME, 'shared=no')
    expect('what the volume has', words_on(n4), ['two', 'three'])


def removing(lab):
    n1, n2, _, n4 = lab
    client = Writer(n4)
    expect('it writes', client.writes('four'))
    n2.raftblk('client', 'remove', VOLUME, 'n4')
    expect('a member opens at once', opens(n1).rc, 0)
    expect('the removed one writes', client.writes('late'), False)
    client.close()
    expect('what the volume has', words_on(n1), ['four', 'three'])
    refused(n4, f'lock {VOLUME} job -- true', 'no longer a client', code=1)
    expect('the list', listed(n2), {})

    addresses, token = add(n1, 'n4')
    expect_refusal(attach(n4, addresses, token, check=False), "first run 'raftblk detach")
    n4.raftblk('detach', VOLUME)
    n1.raftblk('key', 'rotate', VOLUME)
    expect_refusal(attach(n4, addresses, token, check=False), 'the token has ended')
    addresses, token = add(n1, 'n4')
    attach(n4, addresses, token)
    expect('what the new client reads', words_on(n4), ['four', 'three'])
    n4.raftblk('detach', VOLUME)
    expect('its files', n4.run('ls /etc/raftblk').out, '')
    expect_refusal(attach(n4, addresses, token, check=False), 'already used')
    n1.raftblk('client', 'remove', VOLUME, 'n4')
    expect_refusal(attach(n4, addresses, token, check=False), 'does not know this token')


def run(lab):
    lab.allow(*CUT_OFF_SAYS, r'because node \d+ has it open')
    form(lab, '16M', members=MEMBERS)
    for step in attaching, owning, leader_dies, locking, fencing, removing:
        lab.say(step.__name__)
        step(lab)
    finish(lab, members=MEMBERS)
