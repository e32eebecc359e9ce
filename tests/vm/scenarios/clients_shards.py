# SPDX-License-Identifier: GPL-2.0
"""A client of a volume with shards.  fence, unfence, shared=no and a removal reach every shard."""

from rblab.oracle import Oracle

import _shards
from _clients import CUT_OFF_SAYS, add, attach, listed
from _common import DEVICE, VOLUME, expect, opens, refused
from fence import Writer

LAB = {'nodes': 4, 'disk': '96M'}
TIMEOUT = 1200
LONG = True

SHARDS = 3


def is_fenced(node, who):
    return node.raftblk('fence', VOLUME, who, '--status', timeout=120).out == 'fenced\n'


def writes_everywhere(node):
    return not node.run(f'dd if=/dev/zero of={DEVICE} bs=1M count={SHARDS} oflag=direct',
                        check=False, timeout=120).rc


def writing(lab):
    n1, _, _, n4 = lab
    oracle = Oracle(DEVICE, blocks=1024, qd=4)
    writer = oracle.write(n4, pause=2000)
    writer.wait_acks(100, 120)
    expect('a member is refused', 'busy' in opens(n1).out)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(n1)
    n4.raftblk('lock', VOLUME, 'job', '--', 'true')
    refused(n4, f'fence {VOLUME} n4', 'on a member', code=1)


def fencing(lab):
    n1, n2, n3, n4 = lab
    n1.raftblk('set', VOLUME, 'shared=yes')
    for node in n4, n3:
        stays, goes = Writer(n1), Writer(node)
        expect('both write', (stays.writes('one'), goes.writes('two')), (True, True))
        refused(n2, f'set {VOLUME} shared=no', 'several machines have the volume open', code=1)
        n2.raftblk('fence', VOLUME, node.name)
        expect('it is fenced', is_fenced(n1, node.name))
        expect('who writes', (stays.writes('three'), goes.writes('late')), (True, False))
        n2.raftblk('unfence', VOLUME, node.name)
        stays.close()
        goes.close()
        expect('it writes again', writes_everywhere(node))
    writer = Writer(n4)
    n2.raftblk('set', VOLUME, 'shared=no')
    expect('the last writer stays', writer.writes('four'))
    expect('a second writer is refused', 'busy' in opens(n1).out)
    writer.close()


def without_a_shard(lab):
    """Each machine has one copy.  The commands stop at that of n3, and go on when it is back."""
    n1, _, n3, n4 = lab
    n3.raftblk('down', VOLUME)
    refused(n1, f'fence {VOLUME} n4', 'run it again')
    _shards.up(n3)
    expect('half a fence counts', is_fenced(n1, 'n4'), False)
    n1.raftblk('fence', VOLUME, 'n4', timeout=120)
    expect('it is fenced', is_fenced(n1, 'n4'))
    n1.raftblk('unfence', VOLUME, 'n4')
    expect('it writes again', writes_everywhere(n4))

    number = str(listed(n1)['n4']['id'])
    n3.raftblk('down', VOLUME)
    refused(n1, f'client remove {VOLUME} n4', f'client remove {VOLUME} {number}')
    expect('the list', listed(n1), {})
    _shards.up(n3)
    n1.raftblk('client', 'remove', VOLUME, number, timeout=120)
    n4.raftblk('detach', VOLUME)


def removing(lab):
    n1, n2, _, n4 = lab
    attach(n4, *add(n1, 'n4'))
    writer = Writer(n4)
    expect('it writes', writer.writes('five'))
    n2.raftblk('client', 'remove', VOLUME, 'n4')
    expect('a member writes at once', writes_everywhere(n1))
    expect('the removed one writes', writer.writes('late'), False)
    writer.close()


def run(lab):
    lab.allow(*CUT_OFF_SAYS, *_shards.REMOVED_SAYS, r'because node \d+ has it open')
    n1 = _shards.form(lab, members=[1, 2, 3], shards=SHARDS, copies=1)
    lab.load()
    attach(lab.node(4), *add(n1, 'n4'))
    for step in writing, fencing, without_a_shard, removing:
        lab.say(step.__name__)
        step(lab)
    lab.unload_all()
