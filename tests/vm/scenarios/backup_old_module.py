# SPDX-License-Identifier: GPL-2.0
"""Today's tool continues a chain of 0.3 beside the module of 0.3, and the chain is still right."""

from rblab.release import Release, releases

import backup_proof
from _common import each
from backup import back_up, holds

LAB = {'nodes': 3, 'disk': '32M', 'extra_disks': {'b': '96M'}, 'modules': ['dm_snapshot'],
       'slow': 4}
TIMEOUT = 1200


def run(lab):
    each(lab, Release(lab, releases.BY_VERSION['0.3'].commit).install)
    volume = backup_proof.form(lab)
    holds(lab, back_up(lab, lab.node(3)), volume)
    each(lab, Release(lab).install_tool)
    backup_proof.repair(lab, volume)
    backup_proof.late_entries(lab, volume)
    backup_proof.set_back(lab, '--compat', '0.1')
