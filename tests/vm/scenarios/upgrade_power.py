# SPDX-License-Identifier: GPL-2.0
"""All machines lose power after each step of an upgrade, and during `raftblk upgrade`.

Two members write once, so the records that they replay have payloads in slots.
"""

from _upgrade import Cluster, with_power_cuts

LAB = {'nodes': 3, 'disk': '160M', 'slow': 3}
TIMEOUT = 900
LONG = True


def run(lab):
    with_power_cuts(Cluster(lab, once=True))
