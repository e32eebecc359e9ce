# SPDX-License-Identifier: GPL-2.0
"""The witness runs on arm64, and each of the two servers on x86-64 goes on with it alone.

Run `tests/kernel/cross --guest arm64` first, and again after each change of the product.
"""

from rblab.oracle import Oracle

import _pool
from _common import expect
from pool_witness import SAYS, await_witnesses, comes_back, go_on

LAB = {'nodes': 3, 'disk': '128M', 'mem': 768, 'arm64': [3], 'slow': 2}
TIMEOUT = 900
LONG = True


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*SAYS)
    expect('the processors', [node.run('uname -m').out.strip() for node in lab],
           ['x86_64', 'x86_64', 'aarch64'])
    _pool.add_witness(n3, _pool.form(lab, [1, 2]))
    _pool.create(n1, 'db')
    await_witnesses(lab, ['db'], [3])
    oracle = Oracle(_pool.attach(n1, 'db'), blocks=64, qd=1)
    writer = oracle.write(n1, pause=100000)
    go_on(writer)

    lab.say('n2 dies, and n1 writes on')
    n2.kill()
    for _ in range(4):
        go_on(writer)

    lab.say('n1 dies too, so n2 gets those writes from the witness')
    n1.kill()
    writer.died()
    n2.start()
    _pool.up(n2)
    oracle.device = _pool.attach(n2, 'db')
    expect('blocks that were written', oracle.verify(n2) > 0)
    writer = oracle.write(n2, pause=100000)
    go_on(writer)

    lab.say('n1 comes back')
    comes_back(lab, n1)
    writer.stop()
    expect('writes that failed', oracle.errors, 0)
    oracle.device = _pool.attach(n1, 'db')
    expect('blocks that were written', oracle.verify(n1) > 0)
    n1.raftblk('verify', _pool.POOL, timeout=300)
