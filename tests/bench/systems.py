# SPDX-License-Identifier: GPL-2.0
"""What is measured, in the order of the tables' columns."""

from drbd import Drbd, DrbdThin
from far_witness import Raftblk1Witness, Raftblk2Witness
from md import Md, MdWireguard
from pooled import Raftblk3Pooled
from system import Bare
from volumes import Raftblk2, Raftblk3, Raftblk3Cached, Raftblk3Encrypted, Raftblk3Sharded

SYSTEMS = [Raftblk3Pooled, DrbdThin, Raftblk3Encrypted, Raftblk3Cached, Raftblk3, Raftblk2,
           Raftblk3Sharded, Raftblk2Witness, Raftblk1Witness, Drbd, Md, MdWireguard, Bare]
