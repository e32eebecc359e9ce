# SPDX-License-Identifier: GPL-2.0
"""A cluster of the last release is upgraded under load, one machine after the other.

The writes are large.  Two members write them once, and one twice.
"""

from rblab.lab import Lab

from _upgrade import Cluster, under_load

LAB = {'nodes': 3, 'disk': '160M', 'slow': 3}
TIMEOUT = 400


def run(lab: Lab) -> None:
    under_load(Cluster(lab, once=True))
