# SPDX-License-Identifier: GPL-2.0
"""Two of five machines are lost, and the shards are rescued in place.  Then all get new addresses.

The lost machines come back, and must do no harm.
"""

import _shards
from _common import DEVICE, VOLUME, expect
from _shards import await_copies, balance, copy_path, places, refused
from rblab.lab import Together

LAB = {'nodes': 5, 'disk': '64M', 'mem': 256, 'slow': 2}
TIMEOUT = 1500
LONG = True

READ = f'dd if={DEVICE} bs=1M iflag=direct status=none | md5sum'
WRITE = f'dd if=/dev/urandom of={DEVICE} bs=1M count=4 oflag=direct'


def run(lab):
    lab.allow(*_shards.REMOVED_SAYS)
    n1 = _shards.form(lab, shards=2, size='8M')
    await_copies(lab, n1)
    n1.run(WRITE, timeout=120)
    data = n1.run(READ, timeout=120).out
    where = places(n1)
    lost = [lab.node(number) for number in sorted(where[1])[1:]]
    left = [node for node in lab if node not in lost]
    keeper = lab.node(min(where[1]))
    refused(keeper, f'rescue {copy_path(1)} --force --yes', 'has a leader')

    for node in lost:
        node.kill()
    for node in lost:
        _shards.await_away(lab, keeper, node)
    for shard, machines in where.items():
        last, *more = machines - {node.number for node in lost}
        if not more:
            lab.say(lab.node(last).raftblk('rescue', copy_path(shard), '--force', '--yes',
                                           timeout=300).out)
    keeper.raftblk('member', 'remove', VOLUME, str(lost[0].number), timeout=120)
    refused(keeper, f'member remove {VOLUME} 9 --yes', '')
    expect('the data', left[-1].run(READ, timeout=120).out, data)
    keeper.run(WRITE, timeout=120)
    data = keeper.run(READ, timeout=120).out
    lab.say('the rescued volume is read and written')

    for node in lost:
        node.start()
        node.load()
        node.raftblk('up', VOLUME, check=False, timeout=300)
    for node in left:
        balance(node)
    await_copies(lab, keeper)
    for node in left:
        expect('the data', node.run(READ, timeout=120).out, data)
    for node in lost:
        node.kill()

    lab.say('new addresses everywhere')
    for node in left:
        node.raftblk('down', VOLUME, '--force', timeout=120)
        node.run(f'ip addr del {node.address}/24 dev eth0; '
                 f'ip addr add 10.1.0.{node.number}/24 dev eth0')
    new = ','.join(f'{node.number}=10.1.0.{node.number}' for node in left)
    Together([lambda node=node: node.raftblk('up', VOLUME, '--addr', new, timeout=300)
              for node in left]).join()
    await_copies(lab, keeper)
    expect('the data', keeper.run(READ, timeout=120).out, data)
