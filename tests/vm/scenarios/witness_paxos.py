# SPDX-License-Identifier: GPL-2.0
"""Two members with data and a witness survive each failure, with elections by Paxos."""

import witness

LAB = witness.LAB
TIMEOUT = witness.TIMEOUT
LONG = True


def run(lab):
    witness.run(lab, create=('--election', 'paxos'))
