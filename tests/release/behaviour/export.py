# SPDX-License-Identifier: GPL-2.0
"""Runs raftblk-nvme@vol0.service as systemd would.  A plain folder stands in for configfs."""

import ctypes
import glob
import os
import shlex
from pathlib import Path
from unittest import mock

import units
from module import Module
from subject import Subject
from tree import Broken

NVMET = Path('/sys/kernel/config/nvmet')
SYSFS = Path('/sys/block/raftblk0/raftblk')
UUID = '0d8e3c52-6f1b-4c7a-9a55-3b2f1e0c4d67'
STAND_INS = {
    'raftblk': 'exec "$TOOL" "$@"',
    'awk': f'exec {os.path.realpath("/usr/bin/awk")} "$@"',     # its link leads through /etc
    'modprobe': '',
    'readlink': '''[ "$*" = "-e /dev/raftblk/vol0" ] || exec /bin/readlink "$@"
        echo /dev/raftblk0''',
    # configfs makes some folders by itself.
    'mkdir': '''for path; do
        case $path in
        -p) parents=-p; continue ;;
        */namespaces/*) more= ;;
        */nvmet/subsystems/*) more="namespaces allowed_hosts" ;;
        */nvmet/ports/*) more=subsystems ;;
        *) more= ;;
        esac
        /bin/mkdir ${parents-} "$path"
        for name in $more; do /bin/mkdir -p "$path/$name"; done
        done''',
    # It removes a folder with its attributes, unless that has a link or a folder of the user's.
    'rmdir': '''[ -z "$(find "$1" -type l -o -type d -path "$1/*/*")" ]
        rm -r "$1"''',
}


def environment_file(path: str) -> dict[str, str]:
    """systemd's own parser reads it."""
    library = glob.glob('/usr/lib/*/systemd/libsystemd-shared-*.so')
    if not library:
        raise Broken('there is no libsystemd-shared')
    found = ctypes.POINTER(ctypes.c_char_p)()
    if ctypes.CDLL(library[0]).load_env_file(None, path.encode(), ctypes.byref(found)) < 0:
        raise Broken(f'systemd cannot read {path}')
    lines = []
    while found and found[len(lines)]:
        lines.append(found[len(lines)].decode())
    return dict(line.split('=', 1) for line in lines)


def configfs() -> dict[str, str]:
    def content(path: Path) -> str:
        return (f'-> {os.readlink(path)}' if path.is_symlink() else
                'a folder' if path.is_dir() else path.read_text())
    found = {str(path.relative_to(NVMET)): content(path) for path in NVMET.rglob('*')}
    # One more host or attribute could let somebody in, so today must not have more.
    return {**found, 'all of nvmet': ' '.join(sorted(found))}


class Export:
    def __init__(self, module: Module, tmp: Path) -> None:
        self.module, self.bin = module, tmp / 'export'
        self.bin.mkdir(exist_ok=True)
        for name, text in STAND_INS.items():
            (self.bin / name).write_text(f'#!/bin/sh -e\n{text}\n')
            (self.bin / name).chmod(0o755)
        for folder in (SYSFS, *(NVMET / name for name in ('hosts', 'ports', 'subsystems'))):
            folder.mkdir(parents=True, exist_ok=True)
        (SYSFS / 'uuid').write_text(f'{UUID}\n')
        if not (SYSFS / 'node').exists():
            (SYSFS / 'node').write_text('1\n')

    def run(self, subject: Subject, key: str) -> tuple[int, str]:
        """Run the unit's command with this key.  Return its exit code, and what it has said."""
        unit = dict(line.replace('%i', 'vol0').split('=', 1) for line in
                    units.settings(subject.installed_units()['raftblk-nvme@.service']))
        variables = {'PATH': f'{self.bin}:{os.environ["PATH"]}', 'TOOL': str(subject.tool)}
        if 'EnvironmentFile' in unit:
            variables.update(environment_file(unit['EnvironmentFile'].lstrip('-')))
        program, *words = shlex.split(unit[key])
        self.module.tool = subject.tree / 'userspace/dist' / os.path.basename(program)
        with mock.patch.dict(os.environ, variables):
            done = self.module.run(*words)
        return done.returncode, done.stderr

    def start(self, subject: Subject, succeeds: bool) -> dict[str, str]:
        code, said = self.run(subject, 'ExecStart')
        if succeeds != (code == 0):
            raise Broken(f'exit code {code} {said}')
        if code:
            self.run(subject, 'ExecStopPost')
        return configfs()

    def stop(self, subject: Subject) -> dict[str, str]:
        code, said = self.run(subject, 'ExecStopPost')
        if code:
            raise Broken(f'exit code {code} {said}')
        return configfs()
