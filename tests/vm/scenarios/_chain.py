# SPDX-License-Identifier: GPL-2.0
"""A chain of backups that several machines and releases write.  The host carries its directory."""

import hashlib
import os
import subprocess
import tempfile

from _common import expect

FOLDER = '/backup/chain'


class Chain:
    """files: the directory, as a tar archive"""

    def __init__(self, volume, files=b''):
        self.volume, self.files = volume, files

    def back_up(self, node, *options, snapshot=None):
        """Return the name of the new file, and whether it has only changes."""
        source = f'{self.volume}@{snapshot}' if snapshot else self.volume
        node.run(f'mkdir -p {FOLDER}')
        if self.files:
            node.run(f'tar -xC {FOLDER}', input=self.files, timeout=120)
        said = node.raftblk('backup', source, FOLDER, *options, timeout=300)
        node.lab.say(f'{node.name}: {(said.err + said.out).strip()}')
        name = node.run(f'ls {FOLDER}/*.qcow2').out.split()[-1]
        self.files = node.run(f'tar -cC {FOLDER} . && rm -r {FOLDER}', timeout=120).raw
        return os.path.basename(name), 'changes since' in said.out

    def restore(self, name):
        """Return the volume's content.  These are the steps of release 0.3."""
        with tempfile.TemporaryDirectory() as tmp:
            subprocess.run(['tar', '-x', '--no-same-owner'], input=self.files, cwd=tmp, check=True)
            subprocess.run('sha256sum --quiet -c *.sha256 && '
                           f'qemu-img convert -O raw {name} raw', shell=True, cwd=tmp, check=True)
            with open(f'{tmp}/raw', 'rb') as raw:
                return raw.read()

    def holds(self, name, about):
        expect(f'checksum of what {name} restores', hashlib.sha256(self.restore(name)).hexdigest(),
               about['sha256'])
