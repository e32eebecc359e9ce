# SPDX-License-Identifier: GPL-2.0
"""Where today may differ from a release.  A row that no case needs fails the run."""

from typing import NamedTuple


class Allowed(NamedTuple):
    release: str
    where: str      # a regular expression, found in 'FILE: TITLE: STEP: FACT'
    why: str


ALLOWED = (
    Allowed('first', ': room \\w+: room ',
            'NEWS: the last MiB of a disk stays free.  The cases still hold for 0.1.'),
    Allowed('0.2', '^sizes: (the size of the log is given|the log has its own device): .* any dev',
            '0.2 took room from the volume for a larger map, so no layout has both that map and '
            'the size of 0.1.  Growth to 16 times the size is promised, and is still compared.'),
    Allowed('0.2', ': raftblk-lvm@.service Exec(Start|Stop)=vgchange --activate . %i$',
            'NEWS: the same commands have --nohints, so that they find the group.'),
)
