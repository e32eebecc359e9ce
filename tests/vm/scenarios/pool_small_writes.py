# SPDX-License-Identifier: GPL-2.0
"""Small writes to new chunks of a pool's volume, and to chunks that a snapshot shares.

Apply merges neighbours, so the thin pool copies few chunks.  The log gets zeros ahead of its
records, and a power cut loses none of those.
"""

import _pool
from _common import bytes_read, each, expect, power_cycle
from _pool import POOL
from _snapshots import snapshot

LAB = {'nodes': 3, 'disk': '256M'}
TIMEOUT = 900
DEBUG = True
MIB = 8
FIO = (f'fio --name=check --size={MIB}M --bs=4k --direct=1 --ioengine=libaio --verify=pattern '
       '--verify_state_save=0 --output-format=terse')


def fio(node, device, pattern, *options):
    node.run([*FIO.split(), f'--filename={device}', f'--verify_pattern=0x{pattern}%o', *options],
             timeout=400)


def await_applied(lab):
    def is_applied():
        states = [node.status(f'{POOL}/vol') for node in lab]
        return {one['applied'] for one in states} == {states[0]['last']}
    lab.wait(is_applied, 120, 'all copies to apply the log', 1)


def run(lab):
    n1 = _pool.form(lab)
    _pool.create(n1, 'vol', '--size', '16M', '--log-size', '32M')
    device = _pool.attach(n1, 'vol')
    lab.say('first writes')
    fio(n1, device, 'a1', '--rw=write', '--iodepth=16')
    snapshot(n1, 'create', 'vol@first')

    lab.say('writes after a snapshot')
    before = [bytes_read(node) for node in lab]
    fio(n1, device, 'b2', '--rw=write', '--iodepth=16', '--do_verify=0')
    await_applied(lab)
    copied = [(bytes_read(node) - was) / 2**20 for node, was in zip(lab, before)]
    print(f'# MiB read for {MIB} MiB of writes: {copied}', flush=True)
    expect('the thin pools have copied less than half', max(copied) < MIB / 2)

    lab.say('single writes, and a power cut')
    fio(n1, device, 'c3', '--rw=randwrite', '--size=2M', '--do_verify=0')
    power_cycle(lab)
    each(lab, _pool.up)
    _pool.await_ok(lab, n1)
    device = _pool.attach(n1, 'vol')
    fio(n1, device, 'c3', '--rw=read', '--size=2M', '--iodepth=16')
    fio(n1, device, 'b2', '--rw=read', '--offset=2M', f'--size={MIB - 2}M', '--iodepth=16')
    await_applied(lab)
    leader = lab.wait(lambda: lab.leader(f'{POOL}/vol'), 60, 'a leader of the volume')
    leader.raftblk('verify', f'{POOL}/vol', timeout=300)
    for node in lab:
        node.raftblk('down', POOL, '--force', timeout=120)
