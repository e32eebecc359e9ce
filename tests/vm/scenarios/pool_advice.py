# SPDX-License-Identifier: GPL-2.0
"""The advice for a pool is typed, and hits only the machine that it means."""

import re

import _pool
from _common import expect, refused
from _page import obey
from _pool import POOL, attach, create
from _pool_rescue import ROOT, check, write
from _shards import GROUP

LAB = {'nodes': 3, 'disk': '128M', 'mem': 320}
TIMEOUT = 900
LONG = True

DB = f'{POOL}/db'


def two_numbers(lab, node):
    hosts = {one['id']: one['host'] for one in node.status(DB)['members']}
    number, host = next(one for one in hosts.items() if one[1] != f'n{one[0]}')
    table = node.raftblk('status', DB, check=False).out
    expect('the status has the machine', bool(re.search(f'(?m)^ +{host} ', table)))
    expect('numbers in the status', re.findall(r'(?m)^ +\d+ ', table), [])

    listed = re.findall(r'(n\d) \((.*?)\)', node.raftblk('fence', DB, 'nobody', check=False).err)
    expect('the machines that are listed', [name for name, _ in listed], ['n1', 'n2', 'n3'])
    for name, word in listed:
        other = lab.node(int(name[1]) % 3 + 1)
        other.raftblk('fence', DB, word, timeout=120)
        lab.wait(lambda: [one['host'] for one in other.status(DB)['members'] if one['fenced']]
                 == [name], 60, f'only {name} to be fenced', every=1)
        other.raftblk('unfence', DB, word, timeout=120)

    said = node.raftblk('fence', DB, str(number), '--status', timeout=120)
    expect('what a number means', f'this number means {host}. For n{number}, ' in said.err)
    refused(node, f'member remove {DB} {number}', 'Give a machine by its name')


def new_disk(lab):
    """n3 has lost all, and joins again.  Its old member still has the port."""
    n1, _, n3 = lab
    oracle = write(n1, 'db')
    n3.raftblk('down', POOL, '--force', timeout=120)
    n3.raftblk('wipe', ROOT, '--yes', timeout=300)
    token = n1.raftblk('token', POOL).out.strip()
    n3.raftblk('join', 'n1', '--vg', GROUP, '--addr', f'{n3.address}:7451', '--token', token,
               timeout=300)
    _pool.start_tend(n3)

    def advice():
        said = n1.raftblk('status', POOL, check=False).out
        return '--drain' in said and said
    said = obey(n1, lab.wait(advice, 120, 'the advice to drain', every=2), 'balance')
    said = obey(n1, said, 'member remove')
    expect('commands for the machine with the new copies', re.findall("'raftblk .*?'", said), [])
    expect('the machines', [one['id'] for one in n1.status(POOL)['members']], [1, 2, 4])
    expect('the copies', _pool.voters(n1, 'db'), [1, 2, 4])
    attach(n3, 'db')
    check(n3, 'db', oracle)


def say_what_goes(lab, node):
    create(node, 'small', *_pool.SMALL, '--copies', '1')
    series = 'snapshot', 'create', f'{POOL}/small@t', '--keep', '1'
    expect('what the first one deletes', 'deleted' in node.raftblk(*series, timeout=300).err, False)
    first, = re.findall(r'small@\S+', node.raftblk('snapshot', 'list', POOL).out)
    lab.sleep(1)        # the name has the second
    expect('what the second one deletes',
           re.findall(r'(\S+) is deleted', node.raftblk(*series, timeout=300).err),
           [f'{POOL}/{first}'])


def run(lab):
    n1, _, n3 = lab
    _pool.form(lab)
    create(n3, 'db')
    lab.say('a machine has one number in the pool, and another in the volume')
    two_numbers(lab, n3)
    lab.say('a machine comes back with a new disk')
    new_disk(lab)
    lab.say('old snapshots go')
    say_what_goes(lab, n1)
