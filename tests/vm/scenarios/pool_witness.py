# SPDX-License-Identifier: GPL-2.0
"""Two servers and a witness make a pool that survives the loss of each, and grows to three."""

from rblab.oracle import Oracle

import _pool
import _shards
from _common import expect, refused
from _page import obey, type_on
from _pool import POOL, SMALL, attach, copies
from _shards import GROUP, logical_volumes
from _thin_faults import holds, write

LAB = {'nodes': 4, 'disk': '256M', 'mem': 384, 'slow': 2}
TIMEOUT = 1800
LONG = True
DEBUG = True

TWO = (*SMALL, '--copies', '2')
SAYS = (r'^raftblk.*node \d+ at 10\.0\.0\.3',)


def witnesses(node):
    """{name: the machines whose witness is good}"""
    return {volume['name']: [each['machine'] for each in volume['witnesses']
                             if each['state'] == 'good']
            for volume in (_pool.catalog(node) or {}).get('volumes', [])}


def await_witnesses(lab, names, machines):
    lab.wait(lambda: witnesses(lab.node(1)) == dict.fromkeys(names, machines), 300,
             f'witnesses on {machines}', every=3)
    _pool.await_ok(lab, lab.node(1))


def go_on(writer):
    writer.wait_acks(writer.acks + 5, 120)


def set_up(lab):
    n1, n2, n3, n4 = lab
    _pool.form(lab, [1, 2])
    _pool.prepare(lab, [n3, n4])
    said = _pool.create(n1, 'old', *TWO)
    expect('without a witness, create warns', 'a volume needs both' in said.err)
    _pool.join(n3, n1, '--role', 'witness')
    said = _pool.create(n1, 'db')
    expect('what create says with a witness', said.err, '')
    expect('the witness of a new volume', witnesses(n1)['db'], [3])
    _pool.create(n1, 'one', *SMALL, '--copies', '1')
    lab.wait(lambda: witnesses(n1) == {'old': [3], 'db': [3], 'one': []}, 120,
             'a witness for the old volume', every=3)
    n1.raftblk('delete', f'{POOL}/one', '--yes', timeout=120)
    expect('a thin pool on the witness', f'{POOL}-thin' in logical_volumes(n3), False)
    _pool.await_ok(lab, n3)


def witness_is_refused(lab):
    n1, _, n3, _ = lab
    refused(n3, f'attach {POOL}/db', 'only a witness')
    refused(n1, f'create {POOL}/x --size 8M --copies 2 --on n1,n3', 'n3 is only a witness')
    refused(n1, f'create {POOL}/x --size 8M --copies 3', 'the pool has 2')
    refused(n1, f'balance {POOL}/db --from n2 --to n3', 'n3 is only a witness')
    refused(n3, f'rescue {POOL}/db --yes --force', 'log of a witness')
    refused(n1, f'member remove {POOL} n3 --yes', '--drain')


def comes_back(lab, node):
    node.start()
    _pool.up(node)
    _pool.await_ok(lab, node)


def each_dies(lab, oracle):
    n1, n2, n3, _ = lab
    writer = oracle.write(n1, pause=100000)
    go_on(writer)
    n3.kill()
    go_on(writer)
    _pool.await_said(lab, n1, 'n3 has been away')
    comes_back(lab, n3)
    n2.kill()
    go_on(writer)
    _pool.await_said(lab, n1, 'n2 has been away')
    expect('the volume has a majority',
           [each['has_majority'] for each in _pool.catalog(n1)['volumes']], [True, True])
    _pool.create(n1, 'late')
    comes_back(lab, n2)
    go_on(writer)
    n1.kill()
    oracle.device = attach(n2, 'db')
    expect('blocks that were written', oracle.verify(n2) > 0)
    writer = oracle.write(n2, pause=100000)
    go_on(writer)
    comes_back(lab, n1)
    await_witnesses(lab, ['old', 'db', 'late'], [3])
    return writer


def commands_work(lab):
    n1, n2, n3, _ = lab
    n1.raftblk('delete', f'{POOL}/late', '--yes', timeout=120)
    device = attach(n1, 'old')
    write(n1, device, 1, 'a')
    n3.raftblk('snapshot', 'create', f'{POOL}/old@a', timeout=300)
    write(n1, device, 1, 'b')
    _pool.create(n2, 'clone', '--from', f'{POOL}/old@a')
    expect('the clone', holds(n2, attach(n2, 'clone'), 1, 'a'))
    n1.raftblk('snapshot', 'rollback', f'{POOL}/old@a', timeout=300)
    await_witnesses(lab, ['old', 'db', 'clone'], [3])
    expect('the data after the rollback', holds(n1, n1.status('old')['device'], 1, 'a'))
    n2.raftblk('delete', f'{POOL}/clone', '--yes', timeout=120)
    n1.raftblk('resize', f'{POOL}/old', '16M', timeout=300)
    n1.run('mkdir /tmp/backups')
    n1.raftblk('backup', f'{POOL}/old', '/tmp/backups', timeout=300)
    for node in n1, n2, n3:
        node.raftblk('verify', POOL, timeout=300)
    expect('the logs on the witness', copies(n3), ['db', 'old'])


def witness_loses_logs(lab):
    n3 = lab.node(3)
    _pool.down(n3)
    refused(n3, f'rescue /dev/{GROUP}/{POOL}-root --yes --force', 'only a witness')
    lost, damaged = (name for name in logical_volumes(n3) if name not in _pool.OWN)
    n3.run(f'DM_DISABLE_UDEV=1 lvm lvremove --yes {GROUP}/{lost} && '
           f'dd if=/dev/zero of=/dev/{GROUP}/{damaged} bs=1M count=1 oflag=direct')
    n3.raftblk('up', POOL, check=False, timeout=300)
    _pool.start_tend(n3)
    lab.wait(lambda: all(n3.raftblk('status', f'{POOL}/{name}', check=False).rc == 0
                         for name in ('db', 'old')), 300, 'new logs', every=3)
    await_witnesses(lab, ['old', 'db'], [3])
    expect('a log was renewed in place', 'in place of the old one' in _pool.tend_log(n3))


def witness_gets_blank_disk(lab):
    n1, _, n3, _ = lab
    _pool.down(n3)
    n3.run(f'DM_DISABLE_UDEV=1 lvm vgremove --force --yes {GROUP}')
    _shards.make_groups([n3], (), None)
    _pool.await_said(lab, n1, 'member replace')
    said = type_on(n1, f'raftblk status {POOL}', check=False).out
    command, token = obey(n1, said, 'member replace').splitlines()
    n3.run(command.replace('GROUP', GROUP), input=token, timeout=300)
    _pool.start_tend(n3)
    await_witnesses(lab, ['old', 'db'], [4])
    expect('a thin pool on the witness', f'{POOL}-thin' in logical_volumes(n3), False)


def third_server_comes(lab):
    n1, _, n3, n4 = lab
    _pool.join(n4, n1)
    n1.raftblk('set', POOL, 'copies=3', '--all', timeout=300)
    n1.raftblk('balance', POOL, '--drain', 'n3', timeout=300)
    await_witnesses(lab, ['old', 'db'], [])
    n1.raftblk('member', 'remove', POOL, 'n3', '--yes', timeout=120)
    _pool.down(n3)
    n3.raftblk('wipe', f'/dev/{GROUP}/{POOL}-root', '--yes', timeout=120)
    expect('what is left on the witness', list(logical_volumes(n3)), [])
    expect('the voters', _pool.voters(n1, 'db'), [1, 2, 5])


def run(lab):
    lab.allow(*SAYS)
    set_up(lab)
    witness_is_refused(lab)
    oracle = Oracle(attach(lab.node(1), 'db'), blocks=64, qd=1)
    writer = each_dies(lab, oracle)
    for step in commands_work, witness_loses_logs, witness_gets_blank_disk, third_server_comes:
        lab.say(step.__name__.replace('_', ' '))
        step(lab)
        go_on(writer)
    writer.stop()
    expect('writes that failed', oracle.errors, 0)
    expect('blocks that were written', oracle.verify(lab.node(2)) > 0)
