# SPDX-License-Identifier: GPL-2.0
"""A pool: volumes are made, used with and without a copy, enlarged and deleted."""

from rblab import paths
from rblab.oracle import Oracle

import _pool
from _common import expect, refused
from _pool import POOL, attach, copies, create

LAB = {'nodes': 4, 'disk': '256M', 'mem': 320}
TIMEOUT = 600
DEBUG = True


def write_and_check(oracle, writer, reader, name):
    oracle.device = attach(writer, name)
    writing = oracle.write(writer)
    writing.wait_acks(50)
    writing.stop()
    oracle.device = attach(reader, name)
    expect('blocks that were written', oracle.verify(reader) > 0)
    expect('writes that failed', oracle.errors, 0)


def check_refusals(lab):
    n1, _, _, client = lab
    refused(n1, f'create {POOL}/db --size 8M', "has a volume 'db' already")
    refused(n1, f'create {POOL}/more --size 8M --copies 4', 'needs 4 machines')
    refused(n1, f'resize {POOL}/db 4M', 'cannot shrink')
    refused(n1, f'resize {POOL}/db 5T', 'cannot grow beyond 4')
    refused(n1, f'attach {POOL}/none', "has no volume 'none'")
    refused(n1, f'delete {POOL}/db', 'is attached on')
    refused(n1, f'token {POOL}/db', 'for the pool as a whole')
    refused(n1, f'set {POOL} shared=yes', 'is a pool')
    refused(client, f'create {POOL}/more --size 8M', 'only a client')


def check_fence(lab, name, fenced):
    n1 = lab.node(1)
    opens = f'dd if=/dev/null of={attach(fenced, name)} conv=notrunc'
    n1.raftblk('fence', f'{POOL}/{name}', fenced.name)
    expect(f'{fenced.name} opens while fenced', fenced.run(opens, check=False).rc, 1)
    expect('its state', n1.raftblk('fence', '--status', f'{POOL}/{name}', fenced.name).out,
           'fenced\n')
    n1.raftblk('unfence', f'{POOL}/{name}', fenced.name)
    fenced.run(opens)


def check_as_plain(lab):
    n1, n2, n3, client = lab
    lab.allow(r'cannot be opened for writing here; ')
    for node, name in (n2, 'db'), (n3, 'one'), (client, 'db'):
        node.raftblk('lock', f'{POOL}/{name}', 'job', '--', 'true')
        check_fence(lab, name, node)
    n2.raftblk('set', f'{POOL}/db', 'cache=writeback')
    lab.wait(lambda: client.status('db')['cache'] == 'writeback', 60, 'the client to know it')
    n2.raftblk('set', f'{POOL}/db', 'cache=writethrough', 'shared=yes')
    holder = n1.spawn(f'exec 3<>{attach(n1, "db")}; echo open; sleep 600')
    next(holder.lines(60))
    client.run(f'dd if=/dev/null of={attach(client, "db")} conv=notrunc')
    refused(n1, f'detach {POOL}/db', 'the device is open')
    refused(n1, f'down {POOL}', 'the device is open')
    holder.kill()
    lab.wait(lambda: not n2.raftblk('set', 'db', 'shared=no', check=False).rc, 60, 'shared=no')
    compared = ''.join(node.raftblk('verify', POOL, timeout=120).out for node in (n1, n2, n3))
    expect('both were compared', f'{POOL}/db:' in compared and f'{POOL}/one:' in compared)
    expect('the short name of a bare copy', n3.raftblk('member', 'list', 'db', check=False).rc != 0)
    n3.raftblk('member', 'list', f'{POOL}/db')


def check_agents(lab):
    """What Pacemaker's agents ask for"""
    n1, _, n3, _ = lab
    agent = 'sh /tmp/fence_raftblk --volume=one --action='
    n3.push(f'{paths.TOP}/userspace/dist/fence_raftblk', '/tmp/fence_raftblk')
    n3.run(f'{agent}monitor')
    expect('machines', n3.run(f'{agent}list').out.split(), ['n1,', 'n2,', 'n3,', 'n4,'])
    n1.raftblk('down', 'db', '--force')
    n1.raftblk('up', 'db', timeout=120)
    expect('n1 has its copy again', n1.status('db')['diskless'], False)


def run(lab):
    n1, n2, n3, client = lab
    _pool.form(lab, members=(1, 2, 3))
    _pool.add_client(client, n1)
    create(n2, 'db')
    create(n1, 'one', *_pool.SMALL, '--copies', '1')
    expect('copies', [copies(node) for node in (n1, n2, n3)], [['db', 'one'], ['db'], ['db']])
    expect('devices before attach', [volume['name'] for volume in n1.status()], [POOL])

    lab.say('a machine with a copy, one without, and a client')
    write_and_check(Oracle(None, blocks=256), n1, client, 'db')
    write_and_check(Oracle(None, blocks=256), n3, client, 'one')
    expect('n1 reads its own disk', n1.status('db')['diskless'], False)
    check_refusals(lab)
    check_as_plain(lab)
    check_agents(lab)

    lab.say('resize')
    n3.raftblk('resize', f'{POOL}/db', '+8M', timeout=300)
    for node in n1, client:
        size = f'blockdev --getsize64 {attach(node, "db")}'
        lab.wait(lambda: int(node.run(size).out) == 16 << 20, 60, f'{node.name} to see the size')

    lab.say('down and up')
    n1.raftblk('down', POOL, timeout=120)
    expect('what is up', n1.status(), [])
    _pool.up(n1)
    expect('what is up', sorted(volume['name'] for volume in n1.status()), ['db', POOL])

    lab.say('delete')
    for node, name in (n1, 'db'), (n2, 'db'), (client, 'db'), (client, 'one'):
        node.raftblk('detach', name, timeout=120)
    for name in 'db', 'one':
        n3.raftblk('delete', f'{POOL}/{name}', timeout=300)
    expect('copies', [copies(node) for node in (n1, n2, n3)], [[], [], []])
    for node in client, n3, n2, n1:
        node.raftblk('down', POOL, timeout=120)
    lab.unload_all()
    for node in lab:
        expect(f'{node.name}: leaks', node.check_kmemleak().strip(), '')
