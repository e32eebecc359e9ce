# SPDX-License-Identifier: GPL-2.0
"""The leader loses power during writes, again and again, with elections by Paxos."""

import kill_leader

LAB = {'nodes': 3, 'disk': '192M'}
TIMEOUT = 900
LONG = True


def run(lab):
    kill_leader.run(lab, create=('--election', 'paxos'))
