# SPDX-License-Identifier: GPL-2.0
"""30 busy volumes wake their witness at once, on a machine with 512 MiB of memory."""

from rblab.lab import Lab
from rblab.node import Node

import _pool
from _common import expect
from _pool import POOL
from many_volumes import free_kib

LAB = {'nodes': 3, 'disk': '3G', 'mem': 512, 'slow': 4}
TIMEOUT = 3000
LONG = True

VOLUME = '--size', '8M', '--log-size', '64M'        # the log that a large volume gets


def commits(node: Node) -> dict[str, int]:
    """Of the volumes that it has attached"""
    return {one['name']: one['commit'] for one in node.status() if one.get('pool') == POOL}


def await_writes(lab: Lab, node: Node, names: list[str], what: str) -> None:
    before = commits(node)

    def all_went_on() -> bool:
        now = commits(node)
        return all(now[name] > before[name] + 20 for name in names)
    lab.wait(all_went_on, 300, what, every=2)


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    lab.allow(r'drop_caches: 3$')
    _pool.form(lab, [1, 2])
    _pool.prepare(lab, [n3])
    _pool.join(n3, n1, '--role', 'witness')
    names = [f'v{number}' for number in range(lab.times(30, 4))]
    for name in names:
        _pool.create(n1, name, *VOLUME, '--no-wait')
    _pool.await_whole(lab, n1, len(names))
    devices = [_pool.attach(n1, name) for name in names]
    _pool.await_ok(lab, n1)
    load = n1.spawn(['fio', '--thread', '--rw=randwrite', '--bs=64k', '--iodepth=4', '--direct=1',
                     '--ioengine=libaio', '--time_based', '--runtime=1h', '--minimal',
                     *(f'--name={device}' for device in devices)])
    await_writes(lab, n1, names, 'writes to each volume')

    lab.say('n2 dies')
    n2.kill()
    await_writes(lab, n1, names, 'writes through the witness')
    lab.say(f'the witness has {free_kib(n3) >> 10} MiB free')
    expect('the load runs', not load.ended())
    for name in names:
        log = n3.status(f'{POOL}/{name}')
        expect(f'the witness has writes of {name}', log['stats']['log_write_bytes'] > 1 << 20)
        expect('its fault', log['fault'], 0)
    lab.kill()
