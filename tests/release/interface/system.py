# SPDX-License-Identifier: GPL-2.0
"""What a machine gets: sysfs attributes, module parameters, installed files, make targets."""

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from tree import output


def module(tree: Path) -> Iterator[str]:
    ko = tree / 'build/raftblk.ko'
    for name in re.findall(r' dev_attr_(\w+)$', output('nm', '--defined-only', ko), re.M):
        yield f'system sysfs attribute {name}'
    for name, kind in re.findall(r'parmtype=(\w+):(\w+)', output('readelf', '-p', '.modinfo', ko)):
        if not name.startswith('inject_'):      # only the module for tests has these
            yield f'system module parameter {name} {kind}'


def installed(tree: Path) -> Iterator[str]:
    for prefix in ('/usr', '/usr/local'):
        with tempfile.TemporaryDirectory() as tmp:
            output('make', '-C', tree / 'userspace', 'install', f'DESTDIR={tmp}',
                   f'PREFIX={prefix}')
            for path in Path(tmp).rglob('*'):
                if not path.is_dir():
                    yield f'system PREFIX={prefix} installs /{path.relative_to(tmp)}'


def proxmox(tree: Path) -> Iterator[str]:
    """The plugin's own modules may change."""
    if not (tree / 'userspace/proxmox').is_dir():       # since release 0.4
        return
    with tempfile.TemporaryDirectory() as tmp:
        output('make', '-C', tree / 'userspace/proxmox', 'install', f'DESTDIR={tmp}')
        for path in Path(tmp).rglob('*'):
            if path.is_file() and path.parent.name != 'Raftblk':
                yield f'system proxmox installs /{path.relative_to(tmp)}'


def targets(tree: Path) -> Iterator[str]:
    rules = output('make', '--no-print-directory', '-C', tree, '-pnr', 'help')
    for name in re.findall(r'^([a-z][a-z0-9-]*):', rules, re.M):
        yield f'system make {name}'
