# SPDX-License-Identifier: GPL-2.0
"""io_uring works on a plain volume, in a pool and on a client, and its reads go past the worker."""

import _pool
from _cache import held_open
from _common import DEVICE, VOLUME, expect
from _reads import direct_reads, fio

LAB = {'nodes': 2, 'disk': '256M', 'extra_disks': {'plain': '32M'}, 'slow': 2}
DEBUG = True

READS = 1024
URING = '--ioengine=io_uring'


def keeps_data(node, device):
    """The largest requests have to be split, and together they exceed the budget."""
    for shape in ('--bsrange=4k-64k --size=4m --fsync=16', '--bsrange=512k-2m --size=16m'):
        node.run(fio(URING, shape, '--rw=randwrite --verify=crc32c', device=device),
                 timeout=200)


def reads_past_worker(node, name, device):
    node.lab.wait(lambda: (s := node.status(name))['applied'] == s['last'], 60, 'the last apply')
    for how in ('--ioengine=libaio', URING):
        before = direct_reads(node)
        node.run(fio(how, f'--rw=randread --size={4 * READS}k', device=device), timeout=200)
        count = direct_reads(node) - before
        node.lab.say(f'{name} {how}: {count} of {READS} reads went past the worker')
        expect('most went past the worker', count > READS / 2)


def run(lab):
    member, client = lab
    lab.form(members=[1], device='/dev/vdb', create=['--log-size', '8M'])
    with held_open(member):
        keeps_data(member, DEVICE)
        reads_past_worker(member, VOLUME, DEVICE)
    member.raftblk('down', VOLUME)

    _pool.form(lab, members=[1])
    _pool.create(member, 'db', '--size', '16M', '--log-size', '8M', '--copies', '1')
    device = _pool.attach(member, 'db')
    keeps_data(member, device)
    reads_past_worker(member, 'db', device)

    _pool.add_client(client, member)
    keeps_data(client, _pool.attach(client, 'db'))
