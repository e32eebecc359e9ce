# SPDX-License-Identifier: GPL-2.0
"""Module and tool of a released commit, built from the history, and put on a machine.

    old = Release(lab, releases.LAST.commit)
    old.install(node)                   # what raftblk and node.load() use from now on
    Release(lab).install_tool(node)     # today's tool, beside the old module
"""

import contextlib
import fcntl
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator

from . import console, paths
from .lab import Lab, LabError
from .node import Node
from .scenario import Skip

sys.path.append(os.path.join(paths.TOP, 'tests', 'release'))

import releases  # noqa: E402

__all__ = ['Release', 'build', 'build_tool', 'page', 'releases', 'sources']

FOLDER = os.path.join(paths.BUILD, 'releases')
SOURCES = ('Kbuild', 'kernel', 'userspace', 'tests/vm/console-allow.txt')


def _run(*words: str) -> str:
    got = subprocess.run(words, check=False, text=True, stdout=subprocess.PIPE,
                         stderr=subprocess.STDOUT)
    if got.returncode:
        raise LabError(f'{" ".join(words)}: {got.stdout[-2000:]}')
    return got.stdout


def _unpack(commit: str, folder: str) -> None:
    try:
        _run('git', '-C', paths.TOP, 'cat-file', '-e', f'{commit}^{{commit}}')
    except (LabError, FileNotFoundError) as error:
        raise Skip(f'the release {commit} is built from the git history, which is not here; '
                   'use a full clone') from error
    fresh = f'{folder}.new'
    shutil.rmtree(fresh, ignore_errors=True)
    os.makedirs(fresh)
    _run('git', '-C', paths.TOP, 'archive', '-o', f'{fresh}/source.tar', commit, *SOURCES)
    _run('tar', '-C', fresh, '-xf', f'{fresh}/source.tar')
    os.rename(fresh, folder)


def _make(*words: str) -> None:
    _run('make', '-s', f'-j{os.cpu_count()}', '-C', *words)


def _strip(source: str, target: str) -> None:
    _run('strip', '--strip-debug', '-o', f'{target}.new', source)
    os.rename(f'{target}.new', target)


@contextlib.contextmanager
def sources(commit: str) -> Iterator[str]:
    """The folder of a release, with its sources.  Nobody else builds there meanwhile."""
    folder = f'{FOLDER}/{commit}'
    os.makedirs(FOLDER, exist_ok=True)
    with open(f'{folder}.lock', 'w', encoding='ascii') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.isdir(folder):
            _unpack(commit, folder)
        yield folder


def page(commit: str, name: str) -> str:
    """The path of a page of a release's manual."""
    with sources(commit) as folder:
        path = f'{folder}/{name}'
        if not os.path.exists(path):
            text = _run('git', '-C', paths.TOP, 'show', f'{commit}:Documentation/{name}')
            with open(path, 'w', encoding='utf-8') as out:
                out.write(text)
    return path


def build_tool(commit: str) -> str:
    """The path of a release's tool, which is built once.  Its sources are in the same folder."""
    with sources(commit) as folder:
        tool = f'{folder}/raftblk'
        if not os.path.exists(tool):
            _make(f'{folder}/userspace', f'O={folder}/build')
            _strip(f'{folder}/build/userspace/raftblk', tool)
    return tool


def build(commit: str, kernel: str, headers: str) -> tuple[str, str]:
    """The paths of a release's tool and of its module for this kernel.  Each is built once."""
    with sources(commit) as folder:
        module = f'{folder}/raftblk-{kernel}.ko'
        if not os.path.exists(module):
            if not os.path.isdir(headers):
                raise Skip(f'the release {commit} cannot be built without {headers}')
            work = f'{folder}/build/{kernel}'
            shutil.copytree(f'{folder}/kernel', f'{work}/kernel', dirs_exist_ok=True)
            shutil.copy(f'{folder}/Kbuild', work)
            _make(headers, f'M={work}', 'modules')
            _strip(f'{work}/raftblk.ko', module)
    return build_tool(commit), module


class Release:
    """A released commit, for the kernel of a lab.  Without a commit: today's code.

    What is installed stays across restarts and power cuts.  As with a package, a module that is
    loaded stays until it is removed or the machine restarts.  Not for machines with systemd.
    """

    def __init__(self, lab: Lab, commit: str | None = None) -> None:
        self.name = commit or 'today'
        self.tool: str | None = None
        self.module: str | None = None
        if not commit:
            return
        kernel = lab.kernel
        headers = (f'{paths.BUILD}/kernel-debug' if kernel.debug
                   else f'/lib/modules/{kernel.release}/build')
        self.tool, self.module = build(commit, kernel.release, headers)
        says = console.allow_list(f'{FOLDER}/{commit}/tests/vm/console-allow.txt')
        lab.allow(*(pattern for pattern in says if pattern.startswith('^raftblk')))

    def install_tool(self, node: Node) -> None:
        node.replace('/sbin/raftblk', self.tool)

    def install_module(self, node: Node) -> None:
        node.replace('/lib/raftblk.ko', self.module)

    def install(self, node: Node) -> None:
        self.install_tool(node)
        self.install_module(node)
