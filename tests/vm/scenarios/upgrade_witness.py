# SPDX-License-Identifier: GPL-2.0
"""A cluster of the last release with a witness is upgraded under load."""

from _upgrade import Cluster, under_load

LAB = {'nodes': 3, 'disk': '24M'}
TIMEOUT = 400
LONG = True


def run(lab):
    under_load(Cluster(lab, witness=True))
