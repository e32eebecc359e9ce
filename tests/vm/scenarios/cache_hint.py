# SPDX-License-Identifier: GPL-2.0
"""create names cache=writeback where the log's disk has a volatile cache, and the advice works."""

import re

import _pool
from _common import expect
from _pool import POOL
from _shards import GROUP

LAB = {'nodes': 1, 'disk': '128M', 'extra_disks': {'volatile': '32M', 'safe': '32M'}}
VOLATILE = '/dev/vdb1'
SAFE = '/dev/vdc'


def advice(node, *words):
    said = node.raftblk('create', *words, '--addr', node.address, timeout=300).err
    return re.findall(r"volatile cache.*'(raftblk set .*?)'", said)


def obey(node, command, name):
    node.run(command)
    expect('the cache', node.status(name)['cache'], 'writeback')


def run(lab):
    n1 = lab.node(1)
    _pool.prepare(lab, [n1])
    n1.run('echo 2048 | sfdisk -q /dev/vdb && echo write through >/sys/block/vdc/cache_type')
    for words, hints in [([VOLATILE], 1), ([SAFE], 0),
                         ([SAFE, '--log-device', VOLATILE], 1),
                         ([VOLATILE, '--log-device', SAFE], 0),
                         ([VOLATILE, '--shared'], 0), ([VOLATILE, '--compat', '0.2'], 0)]:
        commands = advice(n1, 'vol0', *words)
        expect(f'hints for {words}', len(commands), hints)
        for command in commands:
            obey(n1, command, 'vol0')
        n1.raftblk('down', 'vol0')
        n1.run(f'blkdiscard -f {VOLATILE} && blkdiscard -f {SAFE}')

    command, = advice(n1, POOL, '--pool', '--vg', GROUP)
    _pool.start_tend(n1)
    _pool.create(n1, 'db', '--size', '8M', '--copies', '1', '--log-size', '4M')
    _pool.attach(n1, 'db')
    obey(n1, command.replace('NAME', 'db'), 'db')
    _pool.down(n1)
