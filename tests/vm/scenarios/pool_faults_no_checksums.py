# SPDX-License-Identifier: GPL-2.0
"""Without dm-integrity, the faults of pool_faults_checksums give a program a wrong byte."""

from rblab.oracle import Lost

import pool_faults
from _common import expect

LAB = {'nodes': 3, 'disk': '256M', 'mem': 384, 'slow': 3}
TIMEOUT = 3600
LONG = True


def run(lab):
    site = pool_faults.set_up(lab)
    try:
        pool_faults.run_seed(site, 1, 10, pool_faults.ROT_KINDS, ())
    except Lost as error:
        lab.say(f'as expected: {error}')
        expect('a read has failed its judgement', 'blocks are wrong' in str(error))
        lab.kill()
    else:
        raise AssertionError('the seed has passed')
