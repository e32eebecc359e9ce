# SPDX-License-Identifier: GPL-2.0
"""What systemd finds in folders of units."""

import os
from collections.abc import Iterator
from pathlib import Path

# Their values are lists, which may grow.
LISTS = ('After', 'Before', 'Wants', 'Requires', 'PartOf', 'Conflicts', 'WantedBy',
         'RequiresMountsFor', 'SuccessExitStatus', 'RestartPreventExitStatus', 'Options')
FOR_PEOPLE = ('Description', 'Documentation', 'SourcePath')


def settings(path: Path) -> Iterator[str]:
    """A line for each setting, and for each item of a list.  As for systemd, CR ends a line."""
    for line in path.read_text(errors='replace').splitlines():
        key, equals, value = line.partition('=')
        if equals and key[0] not in '#;' and key not in FOR_PEOPLE:
            items = value.split(',' if key == 'Options' else None) if key in LISTS else [value]
            yield from (f'{key}={item}' for item in items)


def loaded(*folders: Path) -> set[str]:
    """'PATH SETTING' for files, 'PATH' for links.  A later folder hides an earlier one."""
    files = {str(path.relative_to(folder)): path for folder in folders
             for path in folder.rglob('*') if path.is_symlink() or path.is_file()}
    lines = set()
    for name, path in files.items():
        if not path.is_symlink():
            lines |= {f'{name} {setting}' for setting in settings(path)}
        elif os.readlink(path) != '/dev/null':
            lines.add(name)
    return lines
