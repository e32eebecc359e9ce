# SPDX-License-Identifier: GPL-2.0
"""A cluster of the last release is upgraded under load, one machine after the other.

The writes are large.  Two members write them once, and one twice.
"""

from _upgrade import Cluster, under_load

LAB = {'nodes': 3, 'disk': '160M', 'slow': 3}
TIMEOUT = 400
VARIANTS = {
    'upgrade_from_0_3': {
        'TITLE': "A cluster of release 0.3 is upgraded under load, straight to today's code.",
        'ARGS': {'version': '0.3'}},
    'upgrade_from_0_2': {
        'TITLE': "A cluster of release 0.2 is upgraded under load, straight to today's code.",
        'ARGS': {'version': '0.2'}},
    'upgrade_witness': {
        'TITLE': 'A cluster of the last release with a witness is upgraded under load.',
        'LAB': {'disk': '24M'}, 'ARGS': {'witness': True, 'once': False}},
}


def run(lab, once=True, **how):
    under_load(Cluster(lab, once=once, **how))
