# SPDX-License-Identifier: GPL-2.0
"""The stored disks of each release come up with today's code, and have all their data.

A short run takes each state and kind only from the first and the last release that have it.
"""

from rblab.compare import dump
from rblab.release import releases

from _common import VOLUME, caught_up, each, expect
from _images import STATES, check_state, facts, holds_content, load, load_files, reads
from _kinds import kinds_of
from _release import FORMAT_0, all_ok, convert, down_all, read_disk, up_all, write_disk

LAB = {'nodes': 3, 'disk': '16M', 'extra_disks': {'b': '32M', 'c': '160M'}, 'mem': 320}
TIMEOUT = 700


def put(lab, disks, disk=0):
    data = dict(zip(lab, disks))
    each(lab, lambda node: write_disk(node, data.get(node, b''), disk))


def bring_up(lab, commit, state):
    about, disks = load(commit, state)
    put(lab, disks)
    if commit == FORMAT_0:
        each(lab, convert)
    found = [facts(dump(node.disk_path)) for node in lab]
    expect('what the tool sees on the disks', found, about['members'])
    check_state(state, about, found, disks)

    with_data = {node: member for node, member in zip(lab, found) if not member['witness']}
    up_all(lab)
    all_ok(lab)
    each(with_data, lambda node: reads(node, about))
    lab.node(1).raftblk('upgrade', VOLUME)
    caught_up(lab)
    down_all(lab)
    for node, member in with_data.items():
        expect(f'the data area of {node.name} has the content',
               holds_content(about, member, read_disk(node)))


def bring_up_kind(lab, commit, kind):
    about, disks = load(commit, kind.name, kind.disk)
    put(lab, disks, kind.disk)
    kind.files = load_files(commit, kind.name)
    expect('what the tool sees on the disks', kind.facts(lambda node: dump(kind.image(node))),
           about['members'])
    kind.check_disks(about)
    kind.start(about)
    kind.use(about)
    kind.stop(about)


def run(lab):
    def is_taken(release, first_format):
        return (not lab.about['short'] or release.format <= first_format
                or release == releases.LAST)

    lab.load()
    for release in releases.RELEASES:
        for state in STATES:
            if is_taken(release, releases.COMPATIBLE[0].format):
                lab.say(f'{release.commit}: {state}')
                bring_up(lab, release.commit, state)
        for name, kind in kinds_of(release.format, lab).items():
            if is_taken(release, kind.format):
                lab.say(f'{release.commit}: {name}')
                bring_up_kind(lab, release.commit, kind)
