# SPDX-License-Identifier: GPL-2.0
"""Former members join with their disks: after a rescue, under load, and in their own place."""

from rblab.oracle import Oracle

from _adopt import join
from _common import DEVICE, REMOVED_SAYS, VOLUME, expect, finish, members, settled, voters

LAB = {'nodes': 3, 'disk': '96M', 'extra_disks': {'log': '16M'}}
TIMEOUT = 600
LONG = True

LOG = ('--log-device', '/dev/vdb')


def all_vote(lab):
    n1 = lab.node(1)
    lab.wait(lambda: len(voters(n1)) == len(members(n1)) == 3 and settled(n1), 60, 'all to vote')


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*REMOVED_SAYS, 'refused (a machine|node)')
    lab.form(members=[1, 2], create=['--size', '48M', '--log-size', '8M'])
    join(n3, n1, '/dev/vda', *LOG)
    all_vote(lab)
    oracle = Oracle(DEVICE, blocks=2048, qd=4)
    writer = oracle.write(n1)
    writer.wait_acks(300)
    writer.stop()

    lab.say('n1 is rescued, and lacks what the others have written since')
    n1.raftblk('down', VOLUME)
    n2.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=40 count=2 oflag=direct', timeout=120)
    for node in n2, n3:
        node.raftblk('down', VOLUME)
    n1.raftblk('rescue', '/dev/vda', '--yes', timeout=120)
    writer = oracle.write(n1, pause=2000)
    token = n1.raftblk('token', VOLUME).out.strip()
    command = f'raftblk join {n1.address} /dev/vda --addr {n2.address} --token {token} --adopt'
    expect('a dry run', 'keeps its layout' in n2.run(f'{command} --dry-run').out)
    expect('without a terminal', 'nothing was done' in n2.run(command, check=False).err)
    join(n2, n1, '/dev/vda', '--adopt', '--yes')
    join(n3, n1, '/dev/vda', '--adopt', '--yes', *LOG)
    all_vote(lab)

    lab.say('n2 takes its own place')
    old = n2.status(VOLUME)['node_id']
    n2.raftblk('down', VOLUME)
    join(n2, n1, '/dev/vda', '--adopt', '--yes', '--replace', str(old))
    all_vote(lab)
    writer.stop()
    expect('write errors', writer.errors, 0)
    oracle.verify(n1)
    finish(lab)
