# SPDX-License-Identifier: GPL-2.0
"""An upgrade with a power cut at each step, in a cluster with a witness."""

from _upgrade import Cluster, with_power_cuts

LAB = {'nodes': 3, 'disk': '24M'}
TIMEOUT = 900
LONG = True


def run(lab):
    with_power_cuts(Cluster(lab, witness=True))
