# SPDX-License-Identifier: GPL-2.0
"""Three machines write into one directory of OCFS2, and the leader loses its power."""

from rblab.compare import compare_data_areas

import _ocfs2
from _common import caught_up, expect, form, leader
from _shared import Files, on_all

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300


def run(lab):
    form(lab, '16M', create=['--shared'])
    _ocfs2.make(lab)
    lab.say('mounted on all machines')
    files = Files(lab)
    files.write(*lab)
    files.go_on(lab, 5)

    dead = leader(lab)
    others = [node for node in lab if node is not dead]
    lab.say(f'power cut on {dead.name}')
    dead.kill()
    _ocfs2.await_recovery(lab, dead)
    files.go_on(others)
    files.stop(others)
    files.check(others)
    on_all(others, 'umount /mnt')
    _ocfs2.fsck(others[0])
    caught_up(lab)
    lab.unload_all()
    for node in others:
        node.poweroff()
    expect('data areas that differ', compare_data_areas(lab, [node.number for node in others]), [])
