# SPDX-License-Identifier: GPL-2.0
"""What status says of a pool and its volumes: when all is well, and as machines fail."""

import json
import os
import re
import subprocess

import _pool
from _common import expect
from _pool import POOL, attach, create

LAB = {'nodes': 4, 'disk': '256M', 'mem': 320}
TIMEOUT = 600

TOP = os.path.join(os.path.dirname(__file__), '../../..')
QUIET_SECONDS = 20
NOT_FOR_POOLS = r"member replace (db|one)|raftblk (join|wipe|upgrade|token db|(up|down) (db|one))"
AS_NOBODY = 'setpriv --reuid=65534 --regid=65534 --clear-groups '


def says(node, name, code, *patterns, prefix=''):
    """Wait until the status has this exit code, and a line for each pattern."""
    seen = []

    def fits():
        command = node.run(f'{prefix}raftblk status {name}', check=False)
        seen[:] = [f'{node.name}# raftblk status {name}: {command.rc}\n{command.out}{command.err}']
        expect('advice for plain volumes', re.findall(NOT_FOR_POOLS, command.out), [])
        return command.rc == code and all(re.search(one, command.out, re.M) for one in patterns)

    try:
        node.lab.wait(fits, 60, f'the status of {name} on {node.name}', every=2)
    finally:
        node.lab.say(seen[0])
    subprocess.run([f'{TOP}/tests/tool/check-json', f'{TOP}/userspace/dist/status.schema.json'],
                   input=json.dumps({'volumes': [node.status(name)]}), text=True,
                   check=True)


def check_well(lab):
    n1, n2, n3, client = lab
    for node in n2, client:
        says(node, POOL, 0, r'^tank OK: 3 machines are up; 2 volumes', r'^  n3 +3.* up +2 .* MiB$',
             r'^  db +8 MiB .* 3/3 .* n1, client n4 +OK', r'^  one .* 1/1 +n3 +n2 +OK')
    says(n2, f'{POOL}/one', 0, r'not from a copy here')
    says(n3, f'{POOL}/db', 0, r'^  no device here, 8 MiB in the pool tank')
    says(n1, 'db', 0, r'^db OK: any one of')
    says(client, 'db', 0, r'^db OK: any one of')
    says(n1, POOL, 0, r'only root can read', r'^  db .* OK', prefix=AS_NOBODY)
    expect('the setting', 'replace-after=30m ' in n1.raftblk('status', POOL, '--settings').out)
    expect('a metric', bool(re.search(r'^raftblk_pool_volume_good_copies\{.*volume="db"\} 3$',
                                      n1.raftblk('metrics').out, re.M)))


def check_tend_and_holder(n1):
    """tend ends when the pool goes down."""
    n1.raftblk('down', POOL, timeout=120)
    n1.raftblk('up', POOL, timeout=300)
    says(n1, POOL, 11, r'tend does not run on this machine')
    holder = n1.spawn(f'exec 3<>{n1.status(POOL)["device"]}; echo open; sleep 600')
    next(holder.lines(60))
    says(n1, POOL, 11, r'a program on n1 has had the list of volumes open')
    holder.kill()
    _pool.start_tend(n1)
    says(n1, POOL, 0, r'^tank OK: 3 machines are up')


def run(lab):
    n1, n2, n3, client = lab
    _pool.form(lab, members=(1, 2, 3))
    _pool.add_client(client, n1)
    create(n2, 'db')
    create(n3, 'one', *_pool.SMALL, '--copies', '1')
    for node, name in (n1, 'db'), (client, 'db'), (n2, 'one'):
        attach(node, name)
    lab.sleep(QUIET_SECONDS)
    check_well(lab)
    check_tend_and_holder(n1)

    lab.say('one machine is away')
    n3.kill()
    says(n1, POOL, 13, r'^tank STOPPED: one: I/O waits; the copy on n3 is away',
         r'^  n3 .* away for ', r'^  db .* 2/3 .*n3 \(away\).* DEGRADED',
         r'no other machine can take its copy')
    says(n1, 'db', 11, r'the pool replaces')
    says(client, 'db', 11, r'n3 does not answer')
    says(client, POOL, 13, r'n3 is away')
    says(n2, 'one', 13)

    lab.say('the root has no majority')
    n2.kill()
    for node in n1, client:
        says(node, POOL, 13, r"no majority of the pool's machines answers", r'^  db .* STOPPED')
    expect('the catalog', 'catalog' in n1.status(POOL), False)
    for node in client, n1:
        node.raftblk('down', POOL, timeout=120)
