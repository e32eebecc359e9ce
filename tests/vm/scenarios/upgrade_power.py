# SPDX-License-Identifier: GPL-2.0
"""All machines lose power after each step of an upgrade, and during `raftblk upgrade`."""

from _upgrade import with_power_cuts

LAB = {'nodes': 3, 'disk': '24M'}
TIMEOUT = 900
LONG = True


def run(lab):
    with_power_cuts(lab, witness=False)
