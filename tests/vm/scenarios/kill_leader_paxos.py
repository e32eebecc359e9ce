# SPDX-License-Identifier: GPL-2.0
"""The leader loses power during writes, again and again, with elections by Paxos."""

import kill_leader

LAB = kill_leader.LAB
TIMEOUT = kill_leader.TIMEOUT
LONG = True


def run(lab):
    kill_leader.run(lab, create=('--election', 'paxos'))
