# SPDX-License-Identifier: GPL-2.0
"""The writer's own disk dies: its programs go on, also when the leader changes."""

from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, expect, finish, form, opens, sysfs_state
from failed_disk import SAYS, UNPLUG

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300
DEBUG = True

LARGE = f'dd if={DEVICE} bs=1M skip=8 count=6 iflag=direct | md5sum'


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*SAYS, r'because node 1 has it open')
    form(lab, '16M')
    oracle = Oracle(DEVICE, blocks=256, qd=4)
    writer = oracle.write(n1, pause=2000)
    writer.wait_acks(50, 60)
    n1.run(UNPLUG)
    lab.wait(lambda: sysfs_state(n1) == 'failed', 60, 'n1 to stop')
    writer.wait_acks(writer.acks + 50, 60)
    expect('a second writer is refused', opens(n2).rc != 0)

    leads, follows = (n2, n3) if n2.status(VOLUME)['role'] == 'leader' else (n3, n2)
    leads.raftblk('transfer', VOLUME, follows.name, timeout=60)
    writer.wait_acks(writer.acks + 50, 60)
    n1.raftblk('lock', VOLUME, 'job', '-w', '60', '--', 'true', timeout=120)
    n1.run('dd if=/dev/urandom of=/tmp/large bs=1M count=6 && '
           f'dd if=/tmp/large of={DEVICE} bs=1M seek=8 oflag=direct conv=notrunc')
    wanted = n1.run('md5sum </tmp/large').out
    for node in lab:
        expect(f'large requests on {node.name}', node.run(LARGE).out, wanted)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(n1)
    oracle.verify(n2)
    finish(lab, members=[2, 3])
