# SPDX-License-Identifier: GPL-2.0
"""An interface is a set of lines.  The first word of a line is its topic, and names its file."""

import tempfile
from collections.abc import Iterable
from pathlib import Path

import csi
import headers
import system
import tool
from fake_module import FakeModule
from tree import HERE, output

RELEASED = HERE / 'released'
HEAD = ('# SPDX-License-Identifier: GPL-2.0\n'
        '# Written by ../record.  Lines are only added, never changed or removed.\n')


def of_tree(tree: Path) -> set[str]:
    """The tree has to be built."""
    with tempfile.TemporaryDirectory() as tmp:
        module = FakeModule(tree, Path(tmp))
        return {*headers.structures(tree), *headers.constants(tree), *headers.exit_codes(tree),
                *module.spec.lines(), *tool.lines(module, tree),
                *system.module(tree), *system.installed(tree), *system.targets(tree),
                *system.proxmox(tree), *csi.lines(tree)}


def topic(line: str) -> str:
    return line.split()[0]


def read(folder: Path) -> set[str]:
    return {line for path in folder.glob('*.interface')
            for line in path.read_text(encoding='utf-8').splitlines() if line and line[0] != '#'}


def write(folder: Path, lines: set[str]) -> None:
    folder.mkdir(exist_ok=True)
    for name in set(map(topic, lines)):
        text = ''.join(f'{line}\n' for line in sorted(lines) if topic(line) == name)
        (folder / f'{name}.interface').write_text(HEAD + text, encoding='utf-8')


def ever_committed(repository: Path) -> set[str]:
    """Each line that a commit has added to such a file, wherever the file was then."""
    log = output('git', '-C', repository, 'log', '--format=', '--patch', '--no-color',
                 '--no-renames', '--full-history', '--', '*.interface')
    return {line[1:] for line in log.splitlines() if line[:1] == '+' and line[1:2].isalpha()}


def missing(released: set[str], today: Iterable[str]) -> list[str]:
    """A line that ends in '>= N' is also kept by one with a larger number."""
    lines = set(today)
    most = {what: int(n, 0) for what, found, n in (s.partition(' >= ') for s in lines) if found}

    def has_grown(line: str) -> bool:
        what, _, least = line.partition(' >= ')
        return what in most and bool(least) and most[what] >= int(least, 0)

    return sorted(line for line in released - lines if not has_grown(line))
