# SPDX-License-Identifier: GPL-2.0
"""A volume with shards has one owner, is fenced as a whole, and is quiet when it is idle.

Three members and a client.  RACES in the environment says how often two machines race to mount;
200 by default.
"""

import os

from rblab.oracle import Oracle

from _clients import CUT_OFF_SAYS, add, attach
from _common import DEVICE, VOLUME, each, expect, opens
from _shards import await_quiet, form

LAB = {'nodes': 4, 'disk': '96M', 'slow': 3, 'modules': ['dm_mod']}
TIMEOUT = 3600
LONG = True
DEBUG = True

MIB = 1 << 20


def stripes(writer, reader):
    """Requests across borders, and a discard that begins and ends inside stripes."""
    writer.run(f'dd if=/dev/urandom of=/tmp/data bs=1M count=12 && '
               f'dd if=/tmp/data of={DEVICE} bs=1500k oflag=direct && '
               f'blkdiscard -z -o {MIB + 8192} -l {7 * MIB + 4096} {DEVICE} && '
               f'dd if=/dev/zero of=/tmp/data bs=4k seek=258 count=1793 conv=notrunc', timeout=300)
    read = reader.run(f'dd if={DEVICE} bs=3M count=4 iflag=direct | md5sum', timeout=300).out
    expect(f'what {reader.name} reads', read, writer.run('md5sum </tmp/data').out)


def race(lab, rivals, number):
    lab.wait(lambda: not any(node.status(VOLUME)['owner'] for node in rivals), 60, 'no owner')
    codes = {}

    def mount(node):
        codes[node] = node.run(f'mount -t ext4 {DEVICE} /mnt', check=False, timeout=120).rc
    each(rivals, mount)
    winners = [node for node in rivals if not codes[node]]
    expect(f'winners of race {number}', len(winners), 1)
    lines = winners[0].run('echo won >>/mnt/races && wc -l </mnt/races && umount /mnt').out
    expect('races that the file knows of', int(lines), number)
    return winners[0].name


def races(lab):
    n1, n2, n3, client = lab
    n1.run(f'mkfs.ext4 -q {DEVICE}', timeout=300)
    pairs = [(n1, n2), (n2, client), (n3, n1), (client, n3)]
    count = int(os.environ.get('RACES', lab.times(200, 8)))
    won = [race(lab, pairs[number % 4], number) for number in range(1, count + 1)]
    lab.say(', '.join(f'{node.name} won {won.count(node.name)} races' for node in lab))


def replaced(lab, old, new):
    """An owner that was cut off fails on all shards, and nothing of it lands any more."""
    old.run(f'blkdiscard -z {DEVICE}', timeout=120)
    oracle = Oracle(DEVICE, blocks=768, qd=4)
    writer = oracle.write(old, stop_on_error=True)
    writer.wait_acks(50, 300)
    lab.partition([old.number], [node.number for node in lab if node is not old])
    lab.wait(lambda: not opens(new).rc, 120, f'{new.name} to open')
    content = f'dd if={DEVICE} bs=1M count=3 iflag=direct | md5sum'
    left = new.run(content).out
    other = Oracle(DEVICE, blocks=768, qd=4, seed=7, offset=3 * MIB)
    after = other.write(new)
    after.wait_acks(50, 300)
    lab.heal()
    expect('the old owner gets errors', writer.wait(120).errors > 0)
    expect('what the old owner has left', new.run(content).out, left)
    expect('errors of the new owner', after.stop().errors, 0)
    oracle.verify(new)
    other.verify(new)


def quiet(lab, members):
    holder = members[0].raftblk('hold', DEVICE).out.strip()
    await_quiet(lab, members)
    members[0].run(f'dd if=/dev/zero of={DEVICE} bs=1M count=3 oflag=direct; kill {holder}')
    expect('the device opens elsewhere', lab.wait(lambda: not opens(members[1]).rc, 60))


def run(lab):
    *members, client = lab
    lab.allow(*CUT_OFF_SAYS, r"Can't open blockdev", r'node \d+ has taken over the volume')
    form(lab, members=(1, 2, 3), shards=3, size='24M')
    client.load()
    attach(client, *add(members[0], client.name))
    stripes(members[1], client)
    stripes(client, members[2])
    races(lab)
    replaced(lab, members[0], members[1])
    replaced(lab, client, members[2])
    quiet(lab, members)
    lab.unload_all()
