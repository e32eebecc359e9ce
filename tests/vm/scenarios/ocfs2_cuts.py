# SPDX-License-Identifier: GPL-2.0
"""OCFS2 on three machines that all write, through power cuts and partitions.

CUTS in the environment says how many; 6 by default.
"""

import _ocfs2
from _common import back, finish, form, leader, up
from _shared import Files, cuts, isolate, on_all

LAB = {'nodes': 3, 'disk': '256M'}
TIMEOUT = 3600
LONG = True


def power_cut(lab, node, seed):
    node.kill(keep=seed)
    _ocfs2.await_recovery(lab, node)


def long_partition(lab, node, seed):
    """OCFS2 resets a machine that cannot write its heartbeat."""
    isolate(lab, node)
    _ocfs2.await_recovery(lab, node)
    lab.wait(lambda: not node.alive(), 60, f'{node.name} to reset itself')
    node.kill()
    lab.heal()


def short_partition(lab, node, seed):
    """There may be an election, but OCFS2 gives nobody up."""
    isolate(lab, node)
    lab.sleep(3)
    lab.heal()


def run(lab):
    form(lab, '16M', create=['--shared'])
    _ocfs2.make(lab)
    files = Files(lab)
    files.write(*lab)
    for number in range(cuts(lab)):
        files.go_on(lab, 5)
        happens = (power_cut, long_partition, short_partition)[number % 3]
        node = leader(lab)
        if number % 2:
            node = lab.node(node.number % 3 + 1)
        lab.say(f'{number + 1}: {happens.__name__} of {node.name}, '
                f'{"a follower" if number % 2 else "the leader"}')
        happens(lab, node, number)
        files.go_on([other for other in lab if other is not node])
        if not node.alive():
            node.start()
            up(node)
            back(lab, node)
            node.run(_ocfs2.START + _ocfs2.MOUNT, timeout=120)
            files.write(node)
    files.go_on(lab)
    files.stop(lab)
    files.check(lab)
    on_all(lab, 'umount /mnt')
    _ocfs2.fsck(lab.node(1))
    finish(lab)
