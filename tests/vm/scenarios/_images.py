# SPDX-License-Identifier: GPL-2.0
"""The stored disks of released versions: their files, and the states that they must be in.

tests/release/images/RELEASE/STATE.disks.xz has the disks of n1, n2 and n3, end to end.  STATE.json
has the size and checksum of the volume's content, and what the release's own tool saw on each disk.
Every release has the STATES.  _kinds.py has the kinds of disks that only later ones can make.
KIND.tar.xz has the files that belong to such a kind, if there are any.
"""

import hashlib
import json
import lzma
import os

from rblab import paths

from _common import DEVICE, VOLUME, caught_up, expect

FOLDER = os.path.join(paths.TOP, 'tests', 'release', 'images')
# Each machine has disks of these sizes.  An image is of one of them.
DISK_BYTES = (16 << 20, 32 << 20, 160 << 20)
BLOCK = 4096
# The higher presets take minutes for such long runs.
XZ = {'id': lzma.FILTER_LZMA2, 'preset': 3, 'dict_size': 64 << 20}
STATES = ('clean', 'cut', 'witness', 'catching-up')


class Content:
    """What was written to a volume."""

    def __init__(self, blocks=1024, device=DEVICE):
        self.device = device
        self.bytes = bytearray(blocks * BLOCK)
        self.writes = 0

    def change(self, first, count):
        """Each block is filled with its number and that of the write, so it compresses well."""
        self.writes += 1
        data = b''.join(f'{block:4} of {self.writes:3}'.encode().ljust(BLOCK, b'%c' % (
            ord('a') + self.writes)) for block in range(first, first + count))
        self.bytes[first * BLOCK:(first + count) * BLOCK] = data
        return data

    def write(self, node, first, count, request='64k'):
        node.run('cat >/tmp/data', input=self.change(first, count))
        node.run(f'dd if=/tmp/data of={self.device} bs={request} seek={first * BLOCK} '
                 'oflag=direct,seek_bytes conv=notrunc')

    def write_on_each(self, nodes):
        """So each of them has led."""
        for node in reversed(nodes):
            self.write(node, 200 * node.number, 250)
            caught_up(node.lab, members=[one.number for one in nodes])

    def about(self):
        return {'bytes': len(self.bytes), 'sha256': hashlib.sha256(self.bytes).hexdigest()}


def hold_open(node):
    """Open the device for writing until the command is killed or the power is cut."""
    command = node.spawn(f'exec 3<>{DEVICE}; echo open; exec sleep 1000')
    command.read(120 * node.lab.patience())
    return command


def settle(lab, nodes):
    """Wait until the checkpoints of these members have all entries."""
    caught_up(lab, members=[node.number for node in nodes])
    lab.wait(lambda: all(state['checkpoint'] == state['last']
                         for state in (node.status(VOLUME) for node in nodes)), 60, 'checkpoints')


def store(commit, name, about, disks, files=b''):
    if files:
        with open(f'{FOLDER}/{commit}/{name}.tar.xz', 'wb') as packed:
            packed.write(lzma.compress(files))
    with open(f'{FOLDER}/{commit}/{name}.disks.xz', 'wb') as packed:
        packed.write(lzma.compress(b''.join(disks), filters=[XZ]))
    with open(f'{FOLDER}/{commit}/{name}.json', 'w', encoding='ascii') as out:
        print(json.dumps(about, indent=1), file=out)


def load(commit, name, disk=0):
    """What store() was given."""
    with open(f'{FOLDER}/{commit}/{name}.json', encoding='ascii') as source:
        about = json.load(source)
    with lzma.open(f'{FOLDER}/{commit}/{name}.disks.xz') as packed:
        return about, list(iter(lambda: packed.read(DISK_BYTES[disk]), b''))


def load_files(commit, name):
    path = f'{FOLDER}/{commit}/{name}.tar.xz'
    if not os.path.exists(path):
        return b''
    with lzma.open(path) as packed:
        return packed.read()


def reads(node, about, source=DEVICE):
    got = node.run(f'dd if={source} bs=1M count={about["bytes"]} iflag=direct,count_bytes | '
                   'sha256sum').out.split()[0]
    expect(f'checksum of what {node.name} reads from {source}', got, about['sha256'])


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
