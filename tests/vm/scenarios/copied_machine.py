# SPDX-License-Identifier: GPL-2.0
"""A copy of a member's disk is started on another machine: only the later one counts."""

import re
import shutil

from rblab.oracle import Oracle

from _common import (DEVICE, REMOVED_SAYS, VOLUME, back, expect, finish, form, is_removed, member,
                     members, sysfs_state, up)

LAB = {'nodes': 4, 'disk': '48M'}
TIMEOUT = 400
DEBUG = True

SAYS = (r'^raftblk0 \(vol0\): node 2 runs on two machines, at 10\.0\.0\.4:7450 and at 10\.0\.0\.2:7450\. ',
        r'^raftblk0 \(vol0\): this member also runs on another machine, at 10\.0\.0\.4:7450\. ',
        r'^raftblk0 \(vol0\): this disk is an older copy, or has lost writes: node \d+ remembers',
        r'^raftblk0 \(vol0\): this member has the lost log entries again$')


def node_2(node):
    """What another member knows of node 2."""
    return member(node, 2)


def places(node):
    """Where node 2 runs according to another member: the accepted machine, and the other one."""
    return [node_2(node).get(key, {}).get('ip') for key in ('runs_at', 'copy_at')]


def copy_disk(lab, source, target):
    """Copy the disk of a member that is down to a machine that is off."""
    target.kill()
    source.raftblk('down', VOLUME)
    shutil.copyfile(source.disk_path, target.disk_path)
    lab.start(target.number)
    up(source)
    back(lab, source)


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*SAYS, *REMOVED_SAYS)
    form(lab, '8M', members=[1, 2, 3])
    copy_disk(lab, n2, n4)
    oracle = Oracle(DEVICE, blocks=512, qd=2)
    writer = oracle.write(n1, pause=2000)
    writer.wait_acks(200)

    lab.say('n3 is started again while its clock is behind: it is no copy')
    n3.raftblk('down', VOLUME)
    n3.run('date -s @1000000000')
    up(n3)
    lab.wait(lambda: sysfs_state(n3) == 'ok', 30, 'n3 to take part')

    lab.say('n4 is started as node 2, beside n2')
    n4.load()
    for verb, code in (('status', 14), ('up', 1)):
        said = n4.raftblk(verb, check=False)
        expect(f'{verb} tells of the disk: {said.out!r}',
               (said.rc, 'last used by another machine' in said.out), (code, True))
    n4.raftblk('up', n4.device, '--addr', n4.address, '--force', '--yes',
               timeout=120)
    lab.wait(lambda: sysfs_state(n2) == 'superseded', 30, 'n2 to be told')
    lab.wait(lambda: n2.status(VOLUME).get('elsewhere', {}).get('ip') == n4.address, 30,
             'n2 to know where')
    for node in (n1, n3):
        lab.wait(lambda node=node: places(node)[0] == n4.address, 30, f'{node.name} to follow n4')
    lab.wait(lambda: places(n1) == [n4.address, n2.address], 30, 'n1 to see both')
    for node, text in ((n1, SAYS[0]), (n2, SAYS[1])):
        lab.wait(lambda node=node, text=text: re.search(text.lstrip('^'), node.console()), 30,
                 f'{node.name} to say so')
    lab.wait(lambda: sysfs_state(n4) == 'ok', 60, 'n4 to be a member like any other')
    writer.wait_acks(writer.acks + 100, 60)

    lab.say('n4 is out of reach for a while, so n3 also tries n2')
    expect('whom n3 has accepted', places(n3)[0], n4.address)
    lab.partition([1, 2, 3], [4])
    lab.wait(lambda: places(n3) == [n4.address, n2.address], 60, 'n3 to refuse n2')
    lab.heal()
    lab.wait(lambda: node_2(n3)['connected_control'], 30, 'n3 to connect to n4 again')

    lab.say('the network is split: each half has one of the two')
    lab.partition([1, 2], [3, 4])
    lab.wait(lambda: lab.leader(VOLUME) in (n3, n4), 60, 'the half with n4 to go on')
    lab.wait(lambda: not n1.status(VOLUME)['quorum'], 60, 'the half with n2 to wait')
    lab.heal()
    writer.wait_acks(writer.acks + 100, 60)
    expect('write errors', writer.stop().errors, 0)
    oracle.verify(n1)

    lab.say('n2 becomes a member of its own, in the place of the copy')
    token = n1.raftblk('token', VOLUME).out.strip()
    n2.raftblk('down', VOLUME)
    n2.raftblk('join', n1.address, n2.device, '--addr', n2.address, '--replace', '2', '--force',
               '--yes', '--token', token, timeout=120)
    lab.wait(lambda: members(n1) == {1: 'voter', 3: 'voter', 4: 'voter'}, 60, 'n2 to be in its place')
    lab.wait(lambda: is_removed(n4), 60, 'n4 to learn that it was removed')
    oracle.verify(n1)
    finish(lab, members=[1, 2, 3])
