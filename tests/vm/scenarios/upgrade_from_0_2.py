# SPDX-License-Identifier: GPL-2.0
"""A cluster of release 0.2 is upgraded under load, straight to today's code.

The writes are large.  Two members write them once, and begin to hash them meanwhile.
"""

from rblab.lab import Lab
from rblab.release import releases

from _upgrade import Cluster, under_load

LAB = {'nodes': 3, 'disk': '160M'}
TIMEOUT = 400
LONG = True


def run(lab: Lab) -> None:
    under_load(Cluster(lab, release=releases.BY_VERSION['0.2'], once=True))
