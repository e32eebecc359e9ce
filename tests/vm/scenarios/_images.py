# SPDX-License-Identifier: GPL-2.0
"""The stored disks of released versions: their files, and the states that they must be in.

tests/release/images/RELEASE/STATE.disks.xz has the disks of n1, n2 and n3, end to end.  STATE.json
has the size and checksum of the volume's content, and what the release's own tool saw on each disk.
"""

import hashlib
import os

from rblab import paths

from _common import expect

FOLDER = os.path.join(paths.TOP, 'tests', 'release', 'images')
DISK_BYTES = 16 << 20
STATES = ('clean', 'cut', 'witness', 'catching-up')


def facts(dump):
    """What matters of `raftblk dump --json`, in the terms of every release."""
    def newest(slots):
        return max((slot for slot in slots if slot), key=lambda slot: slot['generation'])
    checkpoint, vote = newest(dump['checkpoints']), newest(dump['votes'])
    return {'term': vote['term'], 'voted_for': vote['voted_for'],
            'applied_index': checkpoint['applied_index'], 'last_index': dump['log']['last_index'],
            'incomplete': 'catchup' in checkpoint, 'promises': checkpoint['promises'],
            'data_start': dump['super']['data_start'], 'witness': not dump['super']['data_sectors']}


def holds_content(about, member, disk):
    """Whether the data area of this disk is the volume's content."""
    start = member['data_start'] * 512
    return hashlib.sha256(disk[start:start + about['bytes']]).hexdigest() == about['sha256']


def check_state(state, about, found, disks):
    """The disks are in the state that their name says.  found: the facts of each."""
    whole = [holds_content(about, member, disk) for member, disk in zip(found, disks)]
    unapplied = [member['last_index'] > member['applied_index'] for member in found]
    expect('witnesses', [member['witness'] for member in found], [False, False, state == 'witness'])
    expect('incomplete members', [member['incomplete'] for member in found],
           [False, False, state == 'catching-up'])
    expect('data areas that have the whole content', whole,
           {'clean': [True, True, True], 'cut': [False, False, False],
            'witness': [True, False, False], 'catching-up': [True, True, False]}[state])
    if state == 'cut':
        expect('entries after the checkpoint', unapplied, [True] * 3)
    if state in ('clean', 'cut'):
        expect('checkpoints with promises', all(member['promises'] for member in found))
