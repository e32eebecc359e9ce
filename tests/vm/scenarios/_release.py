# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about releases, and by tests/release/make-images."""

import os

from rblab.release import releases

from _common import VOLUME, each, expect, members, settled, up

FORMAT_0 = releases.FIRST.commit                # its disks have to be converted
FORMAT_1 = releases.BY_VERSION['0.1'].commit    # it knows no features
CHUNK = 1 << 16


def device(node, disk):
    """The name of the machine's disk with this index."""
    return f'/dev/vd{"abc"[disk]}' if disk else node.device


def join(node, first, *words, check=True, disk=0, token=None):
    token = token or first.raftblk('token', VOLUME).out.strip()
    return node.raftblk('join', first.address, device(node, disk), '--addr', node.address,
                        '--token', token, *words, check=check, timeout=120)


def votes(first, node_id, part='voter'):
    first.lab.wait(lambda: members(first).get(node_id) == part and settled(first), 60,
                   f'node {node_id} to vote')


def form(nodes, *create, witness=False, once=(), disk=0):
    """Form a volume with words that every release knows.  The last machine may be a witness.

    once: the machines that write large writes once, which takes release 0.2.
    """
    def own(node):
        return ['--large-writes', 'once'] if node in once else []
    first, *others = nodes
    each(nodes, lambda node: node.load())
    first.raftblk('create', VOLUME, device(first, disk), '--addr', first.address,
                  '--log-size', '8M', *create, *own(first), timeout=120)
    for node in others:
        part = 'witness' if witness and node is others[-1] else 'voter'
        join(node, first, '--role', part, *own(node), disk=disk)
        votes(first, node.number, part)


def switch(node, release):
    """Run another release without a restart.  The member is down afterwards."""
    node.unload()
    release.install(node)
    node.load()


def up_all(nodes):
    each(nodes, up)


def down_all(nodes):
    each(nodes, lambda node: node.raftblk('down', VOLUME))


def all_ok(nodes, name=VOLUME):
    """Wait for what upgrading.md tells the user to wait for."""
    for node in nodes:
        node.lab.wait(lambda: node.raftblk('status', name, check=False).rc == 0, 60,
                      f'the status of {node.name} to be OK')


def read_disk(node, disk=0):
    """All bytes of the disk of a member that is down."""
    if node.alive():
        node.run(['sync', device(node, disk)])
    with open(node.disks[disk].image, 'rb') as image:
        return image.read()


def write_disk(node, data=b'', disk=0):
    """Erase the disks of a running machine whose member is down, and put the data on one."""
    devices = [device(node, index) for index in range(len(node.disks))]
    node.run(['sync', *devices])
    for one in node.disks:
        one.create(os.path.getsize(one.image))
    with open(node.disks[disk].image, 'r+b') as image:
        for at in range(0, len(data), CHUNK):
            if data[at:at + CHUNK] != bytes(CHUNK):
                os.pwrite(image.fileno(), data[at:at + CHUNK], at)
    node.run(['blockdev', '--flushbufs', *devices])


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
