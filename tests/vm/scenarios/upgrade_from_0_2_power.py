# SPDX-License-Identifier: GPL-2.0
"""An upgrade from release 0.2 with a power cut at each step.  Two members write once."""

from rblab.lab import Lab
from rblab.release import releases

from _upgrade import Cluster, with_power_cuts

LAB = {'nodes': 3, 'disk': '160M'}
TIMEOUT = 900
LONG = True


def run(lab: Lab) -> None:
    with_power_cuts(Cluster(lab, release=releases.BY_VERSION['0.2'], once=True))
