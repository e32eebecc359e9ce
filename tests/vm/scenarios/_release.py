# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about releases, and by tests/release/make-images."""

import os

from rblab.lab import Together

from _common import VOLUME, expect, members, settled, up

FORMAT_0 = '60d684c'        # its disks have to be converted
LAST = 'af46e466'           # its clusters are upgraded one machine at a time


def each(nodes, act):
    """Call act(node) for all at the same time."""
    Together([lambda node=node: act(node) for node in nodes]).join()


def join(node, first, *words, check=True):
    token = first.raftblk('token', VOLUME).out.strip()
    return node.raftblk('join', first.address, node.device, '--addr', node.address,
                        '--token', token, *words, check=check, timeout=120)


def form(nodes, *create, witness=False):
    """Form a volume with words that every release knows.  The last machine may be a witness."""
    first, *others = nodes
    each(nodes, lambda node: node.load())
    first.raftblk('create', VOLUME, first.device, '--addr', first.address, '--log-size', '8M',
                  *create, timeout=120)
    for node in others:
        part = 'witness' if witness and node is others[-1] else 'voter'
        join(node, first, '--role', part)
        first.lab.wait(lambda: members(first).get(node.number) == part and settled(first), 60,
                       f'{node.name} to vote')


def switch(node, release):
    """Run another release without a restart.  The member is down afterwards."""
    node.unload()
    release.install(node)
    node.load()


def up_all(nodes):
    each(nodes, up)


def down_all(nodes):
    each(nodes, lambda node: node.raftblk('down', VOLUME))


def all_ok(nodes):
    """Wait for what upgrading.md tells the user to wait for."""
    for node in nodes:
        node.lab.wait(lambda: node.raftblk('status', VOLUME, check=False).rc == 0, 60,
                      f'the status of {node.name} to be OK')


def read_disk(node):
    """All bytes of the disk of a member that is down."""
    if node.alive():
        node.run(['sync', node.device])
    with open(node.disk_path, 'rb') as image:
        return image.read()


def write_disk(node, data=b''):
    """Replace the content of the disk of a running machine whose member is down."""
    node.run(['sync', node.device])
    with open(node.disk_path, 'r+b') as image:
        image.write(data.ljust(os.path.getsize(node.disk_path), b'\0'))
    node.run(['blockdev', '--flushbufs', node.device])


def refuses_disk(node, *named):
    """`raftblk up` fails, says each of the words, and leaves the disk as it is."""
    before = read_disk(node)
    said = node.raftblk('up', node.device, check=False)
    print(f'# {node.name}: {said.err.strip()}', flush=True)
    expect(f'{node.name}: up fails', said.rc != 0)
    for word in named:
        expect(f'{said.err!r} names {word!r}', word in said.err)
    expect(f'{said.err!r} calls the disk damaged',
           'damaged' in said.err.replace('not damaged', ''), False)
    expect(f'{node.name}: volumes that are up', node.status(), [])
    expect(f'{node.name}: the disk is unchanged', read_disk(node) == before)


def convert(node):
    """Convert a disk of format 0, which does not come up before.  A second time does no harm."""
    node.load()
    refuses_disk(node, 'raftblk convert')
    node.raftblk('convert', node.device)
    converted = read_disk(node)
    node.raftblk('convert', node.device)
    expect(f'{node.name}: a second conversion changes nothing', read_disk(node) == converted)
