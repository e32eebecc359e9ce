# SPDX-License-Identifier: GPL-2.0
"""The stored disks of each release come up with today's code, and have all their data."""

import json
import lzma
import os

from rblab.compare import dump

from _common import DEVICE, VOLUME, caught_up, expect
from _images import DISK_BYTES, FOLDER, STATES, check_state, facts, holds_content
from _release import (FORMAT_0, LAST, all_ok, convert, down_all, each, read_disk, up_all,
                      write_disk)

LAB = {'nodes': 3, 'disk': '16M', 'mem': 256}
TIMEOUT = 400


def reads(node, about):
    got = node.run(f'dd if={DEVICE} bs=1M iflag=direct | sha256sum').out.split()[0]
    expect(f'checksum of what {node.name} reads', got, about['sha256'])


def bring_up(lab, release, state):
    with open(f'{FOLDER}/{release}/{state}.json', encoding='ascii') as source:
        about = json.load(source)
    with lzma.open(f'{FOLDER}/{release}/{state}.disks.xz') as packed:
        disks = {node: packed.read(DISK_BYTES) for node in lab}
    each(lab, lambda node: write_disk(node, disks[node]))
    if release == FORMAT_0:
        each(lab, convert)
    found = [facts(dump(node.disk_path)) for node in lab]
    expect('what the tool sees on the disks', found, about['members'])
    check_state(state, about, found, disks.values())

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


def run(lab):
    releases = sorted(os.listdir(FOLDER))
    expect('releases without images', {FORMAT_0, LAST} - set(releases), set())
    lab.load()
    for release in releases:
        for state in STATES:
            lab.say(f'{release}: {state}')
            bring_up(lab, release, state)
