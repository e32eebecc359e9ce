# SPDX-License-Identifier: GPL-2.0
"""Large writes fill slow links completely, but must not cause an election.

Heartbeats and votes have a connection of their own.  On one with the data they would stand
in line behind more than a second of it, which is longer than an election takes.
"""

from _common import DEVICE, caught_up, expect, finish, form, opens

# On a busy host, time has to pass slower, or there are elections for no other reason.
LAB = {'nodes': 3, 'disk': '128M', 'slow': 5}
TIMEOUT = 300
MBIT = 16
MIB = 20            # takes 10 s
FIO = (f'fio --name=fill --filename={DEVICE} --rw=write --bs=512k --iodepth=16 --direct=1 '
       f'--ioengine=libaio --size={MIB}M --output-format=terse')


def leads(node):
    """It does as soon as it opens the device."""
    expect(f'{node.name} opens', opens(node).rc, 0)
    now = node.status('vol0')
    return now['role'], now['term']


def fill(node):
    """As long as 16 requests are under way, the links are full."""
    begun = node.lab.clock()
    node.run(FIO, timeout=200)
    took = node.lab.clock() - begun
    print(f'# {MIB} MiB written in {took:.0f} s over links of {MBIT} Mbit/s', flush=True)
    expect('the links hold it up', took > MIB * 8 / MBIT / 2)


def run(lab):
    n1 = form(lab)
    slower = lab.about['slow']
    for a, b in ((1, 2), (1, 3), (2, 3)):
        lab.slow(a, b, delay=20 * slower, rate=MBIT / slower)
    before = leads(n1)
    fill(n1)
    expect('role and term', leads(n1), before)
    lab.heal()
    caught_up(lab)
    finish(lab)
