# SPDX-License-Identifier: GPL-2.0
"""All machines lose power after each step of an upgrade, and during `raftblk upgrade`.

Two members write once, so the records that they replay have payloads in slots.
"""

from _upgrade import BEFORE_FEATURE, Cluster, with_power_cuts

LAB = {'nodes': 3, 'disk': '160M', 'slow': 3}
TIMEOUT = 900
LONG = True
VARIANTS = {
    'upgrade_from_0_2_power': {
        'TITLE': 'An upgrade from release 0.2 with a power cut at each step.',
        'ARGS': {'version': '0.2'}},
    'upgrade_older_power': {
        'TITLE': 'An upgrade from release 0.1 with a power cut at each step.',
        'LAB': {'disk': '24M'}, 'ARGS': {'version': '0.1', 'once': False}},
    'upgrade_power_witness': {
        'TITLE': 'An upgrade with a power cut at each step, in a cluster with a witness.',
        'LAB': {'disk': '24M'}, 'ARGS': {'witness': True, 'once': False}},
}


def run(lab, once=True, version=BEFORE_FEATURE.version, **how):
    with_power_cuts(Cluster(lab, once=once, version=version, **how))
