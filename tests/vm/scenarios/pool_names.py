# SPDX-License-Identifier: GPL-2.0
"""A newcomer's pool, without /etc/hosts: its machines have names, and its status is true."""

import re

import _pool
from _common import each, expect, refused
from _page import obey, type_on
from _pool import POOL, attach, create

LAB = {'nodes': 3, 'disk': '128M', 'mem': 320}
TIMEOUT = 900
LONG = True

DB = f'{POOL}/db'
ONE = f'{POOL}/one'
NAMES = ['ada', 'bob', 'cy']
FAULT = 14


def status(node, name=POOL):
    return type_on(node, f'raftblk status {name}', check=False)


def await_names(node, names):
    def shown():
        return re.findall(r'(?m)^  (\S+) +\d( leader)? +up', status(node).out)
    node.lab.wait(lambda: [name for name, _ in shown()] == names, 60, f'{names}', every=4)


def fenced(node):
    return [one['machine'] for one in node.status(DB)['members'] if one['fenced']]


def reads(node, device):
    return not node.run(f'dd if={device} of=/dev/null bs=4k count=1 iflag=direct', check=False).rc


def by_name(lab):
    n1, n2, n3 = lab
    await_names(n1, NAMES)
    expect("the volume's machines", sorted(re.findall(r'(?m)^  (\w+) .*:7450', status(n2, DB).out)),
           NAMES)
    pool = n1.status(POOL)
    for machines in pool['members'], pool['catalog']['machines']:
        expect('hosts in JSON', [one['host'] for one in machines], ['ada', n2.address, n3.address])
    expect('host names in JSON', [one['hostname'] for one in machines], NAMES)
    expect('host names in metrics', 'bob' in n1.raftblk('metrics').out, False)
    n1.raftblk('fence', DB, 'cy', timeout=120)
    lab.wait(lambda: fenced(n3) == [3], 60, 'the fence', every=1)
    expect('who is let in', 'cy is no longer' in obey(n3, status(n3).out, 'unfence'))


def equal_names(lab):
    n1, n2, n3 = lab
    n2.run('hostname cy')
    for node in n1, n3:
        await_names(node, ['ada', n2.address, n3.address])
        for words in (f'fence {DB} cy', f'balance {POOL} --drain cy',
                      f'member remove {POOL} cy --yes'):
            refused(node, words, 'several nodes called cy')
    expect('who is fenced', fenced(n1), [])
    n2.run('hostname bob')


def second_writer(node, n3, name):
    """The copy of n3 is the volume's first.  Return its writer."""
    holder = n3.spawn(f'exec 3<>{attach(n3, name)}; echo open; sleep 900')
    next(holder.lines(60))
    node.run(f'exec 3<>{attach(node, name)}', check=False)
    expect('the writer in the kernel log',
           re.findall(r'node (\d+) has it open', node.run('dmesg').out), ['2000003'])
    return holder


def fenced_without_copy(n3, n2):
    device = attach(n2, 'one')
    n3.raftblk('fence', ONE, n2.address, timeout=120)
    expect('a read', reads(n2, device), False)
    for name in ONE, POOL:
        said = status(n2, name)
        expect(f'the status of {name}', said.rc, FAULT)
    obey(n2, said.out, 'unfence')
    expect('the status afterwards', status(n2).rc, 0)
    expect('a read afterwards', reads(n2, device))


def device_ends_with_copy(lab):
    """Before the upgrade, a reader does not hold its machine's copy in place."""
    n1, _, n3 = lab
    device = attach(n3, 'one')
    reader = n3.spawn(f'exec 3<{device}; echo open; sleep 900')
    next(reader.lines(60))
    await_names(n1, NAMES)
    drain = n1.spawn(f'exec raftblk balance {POOL} --drain cy')
    lab.wait(lambda: n3.status('one')['removed'], 40, 'the copy to leave', every=3)
    drain.kill()
    n1.raftblk('balance', POOL, '--undrain', 'cy', timeout=120)
    expect('a read', reads(n3, device), False)
    said = status(n3)
    expect('the status', (said.rc, 'Next: unmount or close' in said.out), (FAULT, True))
    reader.kill()
    lab.wait(lambda: not status(n3).rc, 120, 'a new device', every=5)
    expect('a read afterwards', reads(n3, n3.status('one')['device']))


def power_cut(lab):
    n1, n2, n3 = lab
    n3.kill()

    def says(text):
        said = status(n1).out
        expect('the disk is blamed', 'check the disk' in said, False)
        return text in said
    lab.wait(lambda: says('cy has been away'), 60, 'the loss to show')
    n2.kill()
    lab.wait(lambda: says('(bob away'), 60, 'names without a majority', every=3)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(r'I/O error, dev raftblk', r'Buffer I/O error on dev raftblk')
    each(lab, lambda node: node.run(f'hostname {NAMES[node.number - 1]}'))
    _pool.form(lab, options=('--compat', '0.3'))
    each(lab, lambda node: node.run('echo 127.0.1.1 $(hostname) >/etc/hosts'))
    create(n3, 'one', *_pool.SMALL, '--copies', '1')
    fenced_without_copy(n3, n2)
    second_writer(n2, n3, 'one').kill()
    expect('the leader in the kernel log',
           set(re.findall(r'one\): node (\d+) leads', n2.run('dmesg').out)), {'2000003'})
    device_ends_with_copy(lab)
    warning = create(n3, 'large', '--size', '1G').err
    expect(warning, [name for name in NAMES if f'of {name} has only' not in warning], [])
    n3.raftblk('delete', f'{POOL}/large', '--yes', timeout=300)
    create(n3, 'db')
    by_name(lab)
    equal_names(lab)
    second_writer(n1, n3, 'db')
    await_names(n1, NAMES)
    power_cut(lab)
