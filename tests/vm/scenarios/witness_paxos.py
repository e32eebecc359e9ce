# SPDX-License-Identifier: GPL-2.0
"""Two members with data and a witness survive each failure, with elections by Paxos."""

import witness

LAB = {'nodes': 4, 'disk': '40M', 'mem': 256, 'extra_disks': {'small': '17M', 'tiny': '6M'}}
TIMEOUT = 900
LONG = True


def run(lab):
    witness.run(lab, create=('--election', 'paxos'))
