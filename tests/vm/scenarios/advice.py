# SPDX-License-Identifier: GPL-2.0
"""Faults that only a client, a token or the root of shards can have.  The advice is typed."""

import re

import _shards
from _clients import TICKET, add, attach
from _common import DEVICE, VOLUME, await_ok, expect, expect_refusal, form, leader, refused
from _page import obey

LAB = {'nodes': 4, 'disk': '64M', 'mem': 256, 'slow': 2}
TIMEOUT = 900
LONG = True

MEMBERS = [1, 2, 3]
WRITE = f'dd if=/dev/zero of={DEVICE} bs=4k count=1 oflag=direct status=none'


def advice(lab, node, words, never=('start ', 'rescue')):
    """Wait until the verdict has these words.  Return its advice."""
    said = []

    def has_them():
        state = node.status(VOLUME)
        line = f'{state["why"]}. Next: {state["next"]}'
        if re.sub(r'\d+ s', '', line) not in said:
            said.append(re.sub(r'\d+ s', '', line))
            lab.say(f'{node.name}: {state["state"]}: {line}')
        return words in line and not any(word in line for word in never) and line
    return lab.wait(has_them, 60, f'{node.name} to say {words!r}', every=1)


def copied_client(lab, addresses, token):
    n4 = lab.node(4)
    n4.raftblk('down', VOLUME)
    n4.run('printf "%032x\\n" 44 >/etc/machine-id')
    said = n4.raftblk('up', VOLUME, check=False)
    expect_refusal(said, 'another machine')
    expect_refusal(attach(n4, addresses, token, check=False), 'another machine')
    expect('status', 'another machine' in n4.raftblk('status', check=False).out)
    n4.run(f'cp {TICKET} /tmp/ticket')
    expect('detach', 'still a client' in obey(n4, said.err, 'detach'))
    n4.run(f'cp /tmp/ticket {TICKET}')
    obey(n4, said.err, 'up', '--yes')
    n4.raftblk('down', VOLUME)
    n4.raftblk('up', VOLUME)
    n4.run(WRITE)


def ticket_is_read_only(lab):
    n1, n3, n4 = lab.node(1), lab.node(3), lab.node(4)
    n4.run(f'mkdir {TICKET}.new')
    n1.raftblk('member', 'set', VOLUME, n3.name, '--role', 'learner', '--yes')
    # A change has several steps, and each outdates the ticket.  No udev stores a new one here.
    last = n1.status(VOLUME)['config_index']
    lab.wait(lambda: n4.status(VOLUME)['config_index'] == last, 60, 'n4 to hear of the last step')
    expect('status', 'not up to date, so' in n4.raftblk('status', check=False).out)
    said = n4.raftblk('up', VOLUME).err
    n4.run(f'rmdir {TICKET}.new')
    obey(n4, said, 'up')
    expect('afterwards', 'ticket' in n4.raftblk('status', check=False).out, False)


def wrong_clock(lab):
    n1, n4, day = lab.node(1), lab.node(4), 24 * 3600
    leads = leader(lab)
    leads.run(f'date -s @$(($(date +%s) - {2 * day}))')
    token = n1.raftblk('token', VOLUME, '--once').out.strip()
    leads.run(f'date -s @$(($(date +%s) + {2 * day}))')
    n1.raftblk('token', VOLUME, '--expires', '2h')
    n4.raftblk('detach', VOLUME)
    refused(n4, ['join', n1.name, n4.device, '--addr', n4.address, '--token', token],
            "leader's clock")
    listed = leads.raftblk('key', 'list', VOLUME).out
    expect(listed, 'one join has expired at' in listed and 'is open, and ends at' in listed)


def with_shards(lab):
    n1, n2, n3, _ = lab
    for node in n1, n2, n3:
        node.raftblk('down', VOLUME, '--force')
        node.raftblk('wipe', node.device, '--yes')
    _shards.form(lab, members=MEMBERS, shards=2, size='8M')
    await_ok(n1, 90)

    lab.say('the disk with the root of n2 fails')
    table = f'{_shards.GROUP}-{VOLUME}--root'
    n2.run(f'export DM_DISABLE_UDEV=1; dmsetup table {table} >/tmp/table; '
           f'dmsetup wipe_table --force {table}')
    n1.raftblk('set', VOLUME, 'rate-min=8M', timeout=120)      # a write to the root
    advice(lab, n1, 'on n2 says more')
    said = advice(lab, n2, '--drain 2', never=('member replace', 'rescue'))
    obey(n2, said, 'down')
    n2.run(f'export DM_DISABLE_UDEV=1; ! dmsetup info {table} || '
           f'{{ dmsetup load {table} /tmp/table && dmsetup resume {table}; }}')
    obey(n2, said, 'up')
    await_ok(n1, 90)


def run(lab):
    # The faults leave lines in the kernel log, which other scenarios check.
    lab.allow(r'^raftblk', r'I/O error')
    lab.node(4).run('printf "%032x\\n" 4 >/etc/machine-id')
    addresses, token = add(form(lab, '8M', ['--size', '8M'], members=MEMBERS), 'n4')
    lab.node(4).load()
    attach(lab.node(4), addresses, token)
    copied_client(lab, addresses, token)
    ticket_is_read_only(lab)
    wrong_clock(lab)
    with_shards(lab)
