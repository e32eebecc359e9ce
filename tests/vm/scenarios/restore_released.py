# SPDX-License-Identifier: GPL-2.0
"""A chain that release 0.3 has begun goes on, and restores into the pool of 0.3."""

import _pool
import stored_images
from _chain import FOLDER, Chain
from _common import expect
from _images import reads
from _kinds import Pool
from _page import type_on
from _pool import POOL

LAB = {'nodes': 3, 'disk': '16M', 'extra_disks': {'b': '32M', 'c': '160M'}, 'mem': 320, 'slow': 2}
TIMEOUT = 600
LONG = True


class PoolBeforeUpgrade(Pool):
    def use(self, about):
        n2 = self.lab.node(2)
        chain = Chain(f'{POOL}/db', self.files)
        expect('the next file, and whether it has only changes', chain.back_up(n2),
               ('0004.qcow2', True))
        chain.holds('0004.qcow2', about['db'])
        n2.push_program('/usr/bin/qemu-img')
        n2.run(f'mkdir {FOLDER} && tar -xC {FOLDER}', input=chain.files, timeout=120)
        type_on(n2, f'raftblk restore {FOLDER} {POOL}/db2 --log-size 4M')
        reads(n2, about['db'], _pool.attach(n2, 'db2'))


def run(lab):
    lab.load()
    stored_images.bring_up_kind(lab, '81531be7', PoolBeforeUpgrade(lab))
