# SPDX-License-Identifier: GPL-2.0
"""The programs and files of a release, or of today."""

import os
import re
from pathlib import Path

from rblab.release import build_tool
from releases import FIRST, Released
from tree import TOP, find, output

PACKAGES = ('libmnl', 'json-c', 'blkid', 'libgcrypt', 'libsystemd', 'mount')
# What room.c needs, and what only later releases have
DECLARED = ('u64 raftblk_super_room(', 'int device_open(', 'int device_super(',
            'int format_layout(')
OPTIONAL = ('ring_least', 'LARGE_ONCE_IF_ROOM')


class Subject:
    """Without a release: today's tree.  Making one builds what is missing."""

    def __init__(self, release: Released | None, tmp: Path) -> None:
        if release:
            self.name = 'first' if release == FIRST else release.version
            self.tool = Path(build_tool(release.commit))
            self.tree = self.tool.parent
        else:
            output('make', '-s', f'-j{os.cpu_count()}', '-C', TOP, 'tool')
            self.name, self.tool, self.tree = 'today', TOP / 'build/userspace/raftblk', TOP
        self.folder = tmp / self.name
        self.folder.mkdir()
        self.room = self.build_room()
        self.spec = self.tree
        if release:
            self.spec = self.folder
            (self.spec / 'Documentation').mkdir()
            (self.spec / 'Documentation/raftblk.yaml').write_text(output(
                'git', '-C', TOP, 'show', f'{release.commit}:Documentation/netlink/raftblk.yaml'))
        self.generator = self.folder / 'generator'
        for source in (self.tree / 'userspace').rglob('raftblk-generator*'):
            self.generator.write_text(
                source.read_text().replace('@SBINDIR@', str(self.tool.parent)))

    def build_room(self) -> Path:
        program = self.folder / 'room'
        headers = [find(self.tree, '*.h', text)[0] for text in DECLARED]
        has = [word for word in OPTIONAL if word in headers[-1].read_text()]
        # What make would link.  Objects of sources that are gone may lie beside it.
        plan = output('make', '-n', '-B', '-C', self.tree / 'userspace', f'O={self.tree}/build')
        objects = sorted(set(re.findall(r'/\S+\.o\b', plan)))
        output('gcc', '-D_GNU_SOURCE', '-o', program, Path(__file__).with_name('room.c'),
               *(f'-DHAS_{word.upper()}' for word in has), *(f'-include{h}' for h in headers),
               *objects, '-Wl,--allow-multiple-definition',     # the first main() counts
               *output('pkg-config', '--cflags', '--libs', *PACKAGES).split())
        return program

    def installed_units(self) -> dict[str, Path]:
        return {path.name.removesuffix('.in'): path for pattern in ('*.service.in', '*.timer')
                for path in (self.tree / 'userspace').rglob(pattern)}
