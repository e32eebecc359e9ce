# SPDX-License-Identifier: GPL-2.0
"""A tree of sources, of today or of a release.  Files are found by name, wherever they are."""

import subprocess
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
TOP = HERE.parents[2]


class Broken(Exception):
    """The interface cannot be found out."""


def output(*words: str | Path, **more: Any) -> str:
    done = subprocess.run(words, capture_output=True, text=True, check=False, **more)
    if done.returncode:
        raise Broken(f'{" ".join(map(str, words))}: exit code {done.returncode}\n{done.stderr}')
    return str(done.stdout)


def find(tree: Path, pattern: str, containing: str = '') -> list[Path]:
    found = [path for folder in ('kernel', 'userspace', 'Documentation')
             for path in sorted((tree / folder).rglob(pattern))
             if containing in path.read_text(encoding='utf-8')]
    if not found:
        raise Broken(f'{tree} has no file {pattern}' + (containing and f' with "{containing}"'))
    return found


def build(tree: Path) -> None:
    """The tool, the module, and the helpers of the tool's tests."""
    output('make', '-s', '-j2', '-C', tree, 'tool', 'module')
    output('make', '-s', '-j2', '-C', tree / 'tests/tool')
