# SPDX-License-Identifier: GPL-2.0
"""shards.md of the last release works with today's tool, and so does a resize script for 0.2."""

import re

from rblab.release import page, releases

import _shards
from _common import DEVICE, VOLUME, expect
from _page import commands, follow
from shards_page import for_lab

# Five emulated machines are too slow in real time for the locks with which they call each other.
LAB = {'nodes': 5, 'disk': '192M', 'mem': 256, 'slow': 3}
TIMEOUT = 1200
LONG = True
VARIANTS = {
    'released_pages_shards_0_3': {
        'TITLE': "shards.md of release 0.3 works with today's tool.",
        'ARGS': {'version': '0.3'}},
}


def expect_size(node, mib):
    node.lab.wait(lambda: node.status(VOLUME)['size'] >= mib << 20, 60, 'the new size')
    expect('size', node.status(VOLUME)['size'], mib << 20)


def grow_as_with_0_2(lab, size, mib):
    """Its help offers +SIZE, and says to give the same SIZE on each machine."""
    for who, command in commands('Grow', page(releases.BY_VERSION['0.2'].commit, 'shards.md')):
        node = lab.node(int(who[1]))
        node.run(command.replace('64M', size), timeout=600)
    expect_size(node, mib)


def grow_on_one_machine(lab):
    """This is one of tests/release/exceptions.py: with 0.3, the first command was enough."""
    n1, n2 = lab.nodes[:2]
    said = n1.raftblk('resize', VOLUME, '+16M', check=False, timeout=600)
    expect(f'exit code, with {said.err!r}', said.rc, 1)
    n2.run(re.search(r"Now run '(.*?)' on: n2", said.err)[1], timeout=600)
    expect_size(n2, 96)


def run(lab, version=releases.LAST.version):
    def stand_in(node, command):
        """For systemd."""
        if '--vg' in command:
            node.detach(f'exec raftblk tend {VOLUME} >/tmp/tend.log 2>&1')

    def follow_released(*headings):
        """The page of 0.3 has the lab's sizes already."""
        follow(lab, page(releases.BY_VERSION[version].commit, 'shards.md'), *headings,
               after=stand_in, adapt=None if version == '0.3' else for_lab)

    n1, n2, _, _, n5 = lab
    lab.allow(*_shards.REMOVED_SAYS)
    lab.load()
    follow_released('Create', 'Balance')
    expect('shares', _shards.shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})
    follow_released('Grow')
    expect_size(n1, 64)
    # Each step needs a new extent of LVM for each shard.  Otherwise n1 would finish, as with 0.2.
    grow_as_with_0_2(lab, '+16M', 80)
    grow_on_one_machine(lab)
    grow_as_with_0_2(lab, '112M', 112)
    # Until n2 has heard of its removal, its `down` and its tend still ask the leader.
    lab.allow(r'^raftblk0 \(vol0\): refused a machine at 10\.0\.0\.2, because its key is not that ')
    follow_released('Replace a machine')
    expect('shares', _shards.shares(n5), {1: 3, 3: 3, 4: 3, 5: 3})
    expect('logical volumes of n2', _shards.logical_volumes(n2), {})
    n5.run(f'e2fsck -fn {DEVICE}', timeout=120)
