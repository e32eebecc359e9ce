# SPDX-License-Identifier: GPL-2.0
"""On three machines, what is left in LVM is cleared, or named with commands that work."""

import re

import _pool
import _thin_faults
from _common import expect, refused
from _page import type_on
from _pool import POOL, attach, await_ok, await_said, copies, create
from _pool_rescue import copy_of
from _shards import GROUP
from _thin_faults import holds, unplug, write

LAB = {'nodes': 3, 'disk': '80M', 'extra_disks': {'b': '32M'}, 'slow': 2}
TIMEOUT = 900
LONG = True

LVM = 'DM_DISABLE_UDEV=1 lvm'
THIN = f'{GROUP}/{POOL}-thin'
METADATA = f'{GROUP}-{POOL}--thin_tmeta'
SLOW_CHECK = f'#!/bin/sh\nexec 3</dev/mapper/{METADATA}\necho $PPID $$ >/tmp/pids\nexec sleep 600\n'


def type_advice(node, text, word):
    """Type all commands in the first line that advises this one.  Return them."""
    line = next(line for line in text.splitlines() if f"'{word} " in line)
    typed = re.findall(rf"'((?:{word}|raftblk down|raftblk up) [^']*)'", line)
    for command in typed:
        type_on(node, f'lvm {command}' if command.startswith(word) else command, input='y\n')
    return typed


def status_with(lab, node, text):
    lab.wait(lambda: text in node.raftblk('status', POOL, check=False).out, 90, text, every=3)
    return type_on(node, f'raftblk status {POOL}', check=False).out


def thin_check_is_killed(node):
    _pool.down(node)
    node.run('cat >/tmp/check && chmod +x /tmp/check', input=SLOW_CHECK)
    node.run(f'{LVM} vgchange --activate n {GROUP}', timeout=120)
    node.detach(f'{LVM} lvchange -ay {THIN} --config \'global/thin_check_executable="/tmp/check"\'')
    lvm, check = node.run('until [ -s /tmp/pids ]; do sleep 0.2; done; cat /tmp/pids').out.split()
    node.run(f'kill -9 {lvm}')
    refused(node, f'up {POOL}', 'is prohibited')
    node.run(f'dmsetup info {METADATA} && kill -9 {check}')
    _pool.up(node)
    expect('the copy is up', node.status(f'{POOL}/db')['bare'])


def spare_disk_is_lost(lab, node):
    node.run(f'{LVM} vgextend {GROUP} /dev/vdb', timeout=120)
    unplug(node, 'vdb')
    expect('the advice', type_advice(node, status_with(lab, node, 'lacks a disk'), 'vgreduce'),
           [f'vgreduce --removemissing {GROUP}'])
    await_ok(lab, node)
    expect('the copies', copies(node), ['db'])


def used_disk_is_lost(lab, node):
    node.run(f'{LVM} vgextend {GROUP} /dev/vdb && {LVM} lvextend --size +16M {THIN} /dev/vdb',
             timeout=120)
    unplug(node, 'vdb')
    said = status_with(lab, node, 'removemissing --force')
    expect('a repair is advised', 'lvconvert' in said, False)
    _pool.kill_tend(node)
    type_advice(node, said, 'vgreduce')
    _pool.start_tend(node)
    lab.wait(lambda: copies(node) == ['db'], 120, 'a new copy', every=3)


def old_copy_is_unreadable(lab, n1, node):
    _pool.down(node)
    node.run(f'dd if=/dev/zero of={copy_of(node, "db")} bs=8k count=1 oflag=direct')
    await_said(lab, n1, f'{node.name} (away)')
    type_on(n1, f'raftblk set {POOL}/db copies=2 --yes')
    _pool.up(node)
    type_advice(node, status_with(lab, node, 'cannot be read'), 'lvremove')
    expect('the copies', copies(node), [])


def old_root_is_left(lab, n1, node):
    _pool.down(node)
    await_said(lab, n1, 'member remove')
    type_on(n1, f'raftblk member remove {POOL} {node.name} --yes')
    said = node.raftblk('join', 'n1', '--vg', GROUP, '--addr', node.address, '--token',
                        n1.raftblk('token', POOL).out.strip(), check=False, timeout=120)
    type_advice(node, said.err.partition('If nobody needs')[2], 'lvremove')
    _pool.join(node, n1)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_thin_faults.SAYS, *_thin_faults.UNPLUGGED_SAYS)
    _pool.form(lab)
    create(n1, 'db')
    device = attach(n1, 'db')
    write(n1, device, 1, 'a')
    lab.say('LVM is killed during thin_check')
    thin_check_is_killed(n2)
    lab.say('a volume group loses a disk that it did not use')
    spare_disk_is_lost(lab, n2)
    lab.say('a thin pool loses a disk')
    used_disk_is_lost(lab, n3)
    await_ok(lab, n3)
    type_on(n1, f'raftblk verify {POOL}/db')
    lab.say('a copy that has left cannot be read')
    old_copy_is_unreadable(lab, n1, n3)
    lab.say('a machine that was removed joins again')
    old_root_is_left(lab, n1, n3)
    await_ok(lab, n3)
    expect('the data', holds(n1, device, 1, 'a'))
