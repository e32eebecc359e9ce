# SPDX-License-Identifier: GPL-2.0
"""A volume is larger than each of five machines.  Two are lost, and shards are rescued in place.

The lost machines come back, and must do no harm.  Then all get new addresses.
"""

import re

import _shards
from _common import DEVICE, VOLUME, each, expect, refused, voters
from _shards import await_copies, balance, copy_path, places
from rblab.lab import Together

LAB = {'nodes': 5, 'disk': '160M', 'mem': 256, 'slow': 2}
TIMEOUT = 1500
LONG = True

READ = f'dd if={DEVICE} bs=1M iflag=direct status=none | md5sum'
WRITE = (f'for mib in $(seq 0 89); do head -c 4096 /dev/urandom; head -c 1044480 /dev/zero; done'
         f' | dd of={DEVICE} bs=1M iflag=fullblock oflag=direct conv=sparse')
REWRITE = f'dd if=/dev/urandom of={DEVICE} bs=1M count=5 oflag=direct'


def form(lab):
    """90 MiB, on machines that use 88 MiB of their disks."""
    n1, *others = lab
    _shards.make_groups(lab, size='88M')
    _shards.create(n1, shards=5, size='20M')
    for node in others:
        _shards.join(node, n1, '--no-wait')
    lab.wait(lambda: len(voters(n1)) == 5, 60, 'all machines to vote')
    for _ in 'move', 'free':
        each(lab, balance)
    await_copies(lab, n1)
    codes = [node.raftblk('resize', VOLUME, '90M', check=False, timeout=300).rc for node in lab]
    expect('exit codes of resize', codes, [1, 1, 1, 1, 0])
    lab.wait(lambda: n1.status(VOLUME)['size'] == 90 << 20, 60, 'the new size')
    return n1


def rescue(lab, node):
    """If status names a rescue, type it."""
    named = re.search(r"'raftblk (rescue /\S+)'", node.status(VOLUME)['next'])
    if named:
        lab.say(f'{node.name}# raftblk {named[1]}')
        node.raftblk(*named[1].split(), '--force', '--yes', timeout=300)
        lab.wait(lambda: named[0] not in node.status(VOLUME)['next'], 60, 'other advice')
    return named


def run(lab):
    lab.allow(*_shards.REMOVED_SAYS)
    n1 = form(lab)
    n1.run(WRITE, timeout=120)
    data = n1.run(READ, timeout=120).out
    where = places(n1)
    lost = [lab.node(number) for number in sorted(where[1])[1:]]
    left = [node for node in lab if node not in lost]
    keeper = lab.node(min(where[1]))
    refused(keeper, f'rescue {copy_path(1)} --force --yes', 'has a leader')

    lab.say(f'{keeper.name} misses some writes, which change nothing')
    writer = next(node for node in left if node is not keeper)
    keeper.raftblk('down', VOLUME, '--force', timeout=120)
    writer.run(f'dd if={DEVICE} of={DEVICE} bs=64k count=80 iflag=direct oflag=direct', timeout=120)
    for node in lost:
        node.kill()
    keeper.raftblk('up', VOLUME, timeout=300)
    for node in lost:
        _shards.await_away(lab, keeper, node)
    lab.wait(lambda: 'raftblk rescue /' in keeper.status(VOLUME)['next'], 60, 'the advice')
    for node in left:
        while rescue(lab, node):
            pass
    keeper.raftblk('member', 'remove', VOLUME, str(lost[0].number), timeout=120)
    refused(keeper, f'member remove {VOLUME} 9 --yes', '')
    expect('the data', left[-1].run(READ, timeout=120).out, data)
    writer.run(REWRITE, timeout=120)
    data = keeper.run(READ, timeout=120).out
    lab.say('the rescued volume is read and written')

    for node in lost:
        node.start()
        node.load()
        node.raftblk('up', VOLUME, check=False, timeout=300)
    for node in left:
        node.run(['lvm', 'pvresize', node.device], timeout=120)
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
