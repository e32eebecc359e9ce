# SPDX-License-Identifier: GPL-2.0
"""Reads the files in cases/; README.md has their format."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from tree import Broken


class Case(NamedTuple):
    title: str
    since: str
    without: str
    steps: list[str]

    def releases(self, names: list[str]) -> list[str]:
        """Those with which it has worked.  @names: of all releases, and of the coming one."""
        if self.since not in names or self.without not in ('', *names):
            raise Broken(f'{self.title}: the releases are {", ".join(names)}')
        return [name for name in names[names.index(self.since):-1] if name != self.without]


def read(path: Path) -> Iterator[Case]:
    text = re.sub(r'^(#.*)?\n', '', path.read_text(encoding='utf-8'), flags=re.M)
    for block in re.split(r'^(?=\S)', text, flags=re.M)[1:]:
        head, *steps = (line.strip() for line in block.splitlines())
        title, word, release = re.fullmatch(r'(.*?)(?: \((since|not) (\S+)\))?', head).groups()
        if not steps:
            raise Broken(f'{path.name}: "{title}" has no step')
        yield Case(f'{path.name}: {title}', release if word == 'since' else '0.1',
                   release if word == 'not' else '', steps)
