# SPDX-License-Identifier: GPL-2.0
"""Logs on devices of their own: power cuts, after which the disks have other names."""

import random

from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, caught_up, each, expect, finish, up

LAB = {'nodes': 3, 'disk': '64M', 'mem': 256, 'extra_disks': {'log': '17M'}}
TIMEOUT = 300
LONG = True


def look(lab, oracle, device):
    """`rescue --look` shows the newest data, and changes neither of the two devices."""
    node = lab.node(2)
    lab.allow(rf'^raftblk0 \({VOLUME}-look\): ')
    lab.unload_all()
    before = node.run('sha256sum /dev/vda /dev/vdb', timeout=120).out
    node.load()
    node.run('mkdir -p /var/tmp; modprobe loop; modprobe dm_snapshot; DM_DISABLE_UDEV=1 '
             f'raftblk rescue {device} --look', timeout=120)
    oracle.verify(node)
    node.raftblk('down', f'{VOLUME}-look')
    expect('the devices', node.run('sha256sum /dev/vda /dev/vdb', timeout=120).out, before)
    lab.load()
    each(lab, up, device)


def run(lab):
    chance = random.Random(3)
    lab.form(log_device='/dev/vdb')
    oracle = Oracle(DEVICE, blocks=1024, qd=16)
    for number in range(lab.times(4, 2)):
        writer = oracle.write(lab.node(number % 3 + 1))
        writer.wait_acks(chance.randrange(50, 500), 120)
        # both disks of a machine lose a part of what was not flushed
        lab.kill(keep=chance.randrange(1 << 30))
        writer.died()
        for node in lab:
            node.disks.reverse()
        lab.start()
        device, log = ('/dev/vda', '/dev/vdb') if number % 2 else ('/dev/vdb', '/dev/vda')
        each(lab, up, device)
        seen = oracle.verify(lab.node((number + 1) % 3 + 1), timeout=180)
        print(f'# round {number + 1}: {writer.acks} writes, {seen} blocks are right', flush=True)
        expect('log device', lab.node(1).status(VOLUME)['log_path'], log)
        caught_up(lab)
    look(lab, oracle, device)
    finish(lab)
