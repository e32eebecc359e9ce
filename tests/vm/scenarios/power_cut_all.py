# SPDX-License-Identifier: GPL-2.0
"""All machines lose power at once under load; everything acknowledged is still there."""

import random

from rblab.oracle import Oracle

from _common import DEVICE, caught_up, each, finish, form, power_cycle, up

LAB = {'nodes': 3, 'disk': '128M'}
TIMEOUT = 420


def run(lab):
    chance = random.Random(7)
    form(lab)
    oracle = Oracle(DEVICE, blocks=1024, qd=16)
    for number in range(lab.times(4, 2)):
        writer = oracle.write(lab.node(number % 3 + 1))
        writer.wait_acks(chance.randrange(50, 500), 120)
        # every other time all unflushed data is lost, otherwise a random part of it
        power_cycle(lab, writer, keep=None if number % 2 else chance.randrange(1 << 30))
        each(lab, up)
        seen = oracle.verify(lab.node((number + 1) % 3 + 1), timeout=180)
        print(f'# round {number + 1}: {writer.acks} writes, {seen} blocks are right', flush=True)
        caught_up(lab)
    finish(lab)
