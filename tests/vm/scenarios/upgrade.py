# SPDX-License-Identifier: GPL-2.0
"""A cluster of the last release is upgraded under load, one machine after the other."""

from _upgrade import under_load

LAB = {'nodes': 3, 'disk': '24M', 'mem': 256}
TIMEOUT = 400


def run(lab):
    under_load(lab, witness=False)
