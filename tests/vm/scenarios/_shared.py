# SPDX-License-Identifier: GPL-2.0
"""For scenarios in which all machines write into one directory of a cluster filesystem."""

import hashlib
import os

from rblab.lab import Together

from _common import expect

# Prints the name of each file when that and its line in the common list are on the volume.
# O_APPEND alone is not atomic across machines in OCFS2.
WRITER = '''set -e
cd /mnt
i=0
until [ -e /tmp/stop ]; do
    i=$((i + 1))
    name={prefix}-$i
    yes $name | head -c $((i % 16 * 3000 + 10)) >$name
    flock lock sh -c "echo $name >>list"
    sync $name list .
    echo $name
    sleep 0.3
done
'''

COROSYNC = '''totem {
  version: 2
  cluster_name: lab
  token: 10000
}
quorum {
  provider: corosync_votequorum
}
nodelist {
''' + ''.join(f'  node {{\n    name: n{n}\n    nodeid: {n}\n    ring0_addr: 10.0.0.{n}\n  }}\n'
              for n in (1, 2, 3)) + '}\n'


def cuts(lab):
    """How many power cuts and partitions a long scenario makes."""
    return int(os.environ.get('CUTS', lab.times(6, 2)))


def on_all(nodes, command, timeout=120):
    Together([lambda node=node: node.run(command, timeout=timeout) for node in nodes]).join()


def isolate(lab, node):
    lab.partition([node.number], [other.number for other in lab if other is not node])


def digest(name):
    size = int(name.rpartition('-')[2]) % 16 * 3000 + 10
    return hashlib.md5((f'{name}\n' * size)[:size].encode()).hexdigest()


class Files:
    """Programs that write files into /mnt, and what they were told is safe."""

    def __init__(self, lab):
        self.lab = lab
        self.all = []
        self.newest = {}
        lab.node(1).run('cd /mnt && touch lock list && sync lock list .')

    def write(self, *nodes):
        for node in nodes:
            self.newest[node] = node.spawn(WRITER.format(prefix=f'{node.name}.{len(self.all)}'))
            self.all.append(self.newest[node])

    def synced(self):
        return [name for writer in self.all for name in writer.out.split('\n')[:-1]]

    def count(self, node):
        writer = self.newest[node]
        if writer.ended():
            raise AssertionError(f'the writer on {node.name} has ended: {writer.err or "no power"}')
        return writer.out.count('\n')

    def go_on(self, nodes, more=3, timeout=120):
        """Wait until each of these machines has synced some more files."""
        wanted = {node: self.count(node) + more for node in nodes}
        self.lab.wait(lambda: all([self.count(node) >= wanted[node] for node in nodes]), timeout,
                      f'files from {", ".join(node.name for node in nodes)}')

    def stop(self, nodes):
        on_all(nodes, 'touch /tmp/stop')
        for node in nodes:
            self.newest[node].wait(120 * self.lab.patience(), check=True)

    def lost(self, node):
        """The synced files that this machine finds missing or wrong, or not once in the list."""
        synced = self.synced()
        sums = node.run('cd /mnt && xargs md5sum', input='\n'.join(synced), check=False,
                        timeout=300).out
        found = {name: md5 for md5, name in map(str.split, sums.splitlines())}
        listed = node.run('cat /mnt/list').out.replace('\0', '\n').split()
        return [name for name in synced
                if found.get(name) != digest(name) or listed.count(name) != 1]

    def check(self, nodes):
        for node in nodes:
            expect(f'files that are lost on {node.name}', self.lost(node), [])
        self.lab.say(f'all {len(self.synced())} synced files are there')
