# SPDX-License-Identifier: GPL-2.0
"""Runs the steps of a case.  Each gives facts, which are names with a value."""

import functools
import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import jsonschema

import units
from export import NVMET, Export
from module import Module
from proxmox import Proxmox
from subject import Subject
from tree import TOP, Broken, output

# They are empty, and only this process sees them.
PRIVATE = ('/etc', '/sys/block', '/sys/class/block', '/sys/kernel', '/sys/fs/cgroup', '/run')
UNITS = Path('/etc/systemd/system')
FSTAB_GENERATOR = '/usr/lib/systemd/system-generators/systemd-fstab-generator'
INVISIBLE = {'<TAB>': '\t', '<CR>': '\r', '<BOM>': '\ufeff', '<SPACE>': ' ', ' | ': '\n'}
# Their values differ from run to run, or are text for people.  Only the type counts.
VARIES = re.compile(r'\b(uuid|incarnation|super\.log|ID_FS_UUID(_SUB)?|'
                    r'why|next|error|description)$')
SYSTEMCTL = '''#!/bin/sh
case "$1 $*" in
show*LoadState*) echo loaded ;;
"show "*" Id "*) for last; do :; done; echo "$last" ;;
is-active*) exit 3 ;;
esac
'''

Facts = dict[str, Any]


class AtLeast(NamedTuple):
    """A later release may give more."""
    bytes: int

    def __repr__(self) -> str:
        return f'{self.bytes / (1 << 20):.10g} MiB'


def make_private(tmp: Path) -> None:
    for folder in PRIVATE:
        output('mount', '-n', '-t', 'tmpfs', 'none', folder)
    for name, text in (('systemctl', SYSTEMCTL), ('modprobe', '#!/bin/sh\nexit 1\n')):
        (tmp / name).write_text(text)
        (tmp / name).chmod(0o755)
    os.environ.update(PATH=f'{tmp}:{os.environ["PATH"]}', RAFTBLK_ALLOW_FILE='1',
                      SYSTEMD_LOG_TARGET='null', IMAGES=str(TOP / 'tests/release/images'))


def empty(folder: Path) -> Path:
    folder.mkdir(exist_ok=True)
    for path in folder.iterdir():
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink()
    return folder


def write(path: str, text: str) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_bytes(text.encode())


def write_lines(path: str, lines: str) -> None:
    for name, text in INVISIBLE.items():
        lines = lines.replace(name, text)
    write(path, lines.removesuffix('<EOF>') if '<EOF>' in lines else lines + '\n')


def steady(facts: Facts) -> Facts:
    return {name: type(value).__name__ if VARIES.search(name) else value
            for name, value in facts.items()}


def flatten(value: Any, path: str) -> Iterator[tuple[str, Any]]:
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from flatten(inner, f'{path}.{key}')
    elif isinstance(value, list):
        yield f'{path} length', len(value)
        for i, inner in enumerate(value):
            yield from flatten(inner, f'{path}[{i}]')
    else:
        yield path, value


def printed(text: str) -> Iterator[tuple[str, Any]]:
    """What programs read: JSON, metrics, or properties for udev."""
    if text.startswith(('{\n', '[')):
        yield from flatten(json.loads(text), '$')
    elif text.startswith('{'):
        yield from flatten([json.loads(line) for line in text.splitlines()], '$')
    else:
        yield from re.findall(r'^(raftblk_\w+(?:\{.*\})?) (\S+)$', text, re.M)
        yield from re.findall(r'^([A-Z_]+)=(.*)', text, re.M)


class Machine:
    """A fresh one.  It has had the release @old, whose module is loaded, and now has @subject."""

    def __init__(self, subject: Subject, old: Subject, module: Module, tmp: Path) -> None:
        self.subject, self.old, self.module, self.tmp = subject, old, module, tmp
        self.filesystem = {'ID_FS_UUID': '8a2d', 'ID_FS_UUID_ENC': '8a2d',
                           'ID_FS_LABEL': 'data', 'ID_FS_LABEL_ENC': 'data'}
        module.volume = None
        for folder in PRIVATE:
            empty(Path(folder))
        for folder in (UNITS, Path('/run/systemd/system')):
            folder.mkdir(parents=True)
        write('/sys/fs/cgroup/cgroup.controllers', '')
        os.chdir(empty(tmp / 'work'))

    def step(self, line: str) -> Facts:
        name, _, rest = line.partition(' ')
        function = getattr(self, 'step_' + {'!': 'fails'}.get(name, name), None)
        if not function:
            raise Broken('there is no such step')
        return function(rest) or {}

    def tool(self, subject: Subject, words: str, succeeds: bool = True
             ) -> subprocess.CompletedProcess[str]:
        self.module.tool = subject.tool
        self.module.requests.clear()
        done = self.module.run(*shlex.split(words))
        if done.returncode < 0 or succeeds != (done.returncode == 0):
            raise Broken(f'exit code {done.returncode} {done.stderr}')
        return done

    def validate(self, status: str) -> None:
        schema = json.loads((TOP / 'userspace/dist/status.schema.json').read_text())
        try:
            jsonschema.Draft202012Validator(schema).validate(json.loads(status))
        except Exception as e:      # the type for a bad reference depends on the version
            raise Broken(f'the schema: {type(e).__name__}: {str(e).splitlines()[0]}') from e

    def step_raftblk(self, words: str, succeeds: bool = True) -> Facts:
        done = self.tool(self.subject, words, succeeds)
        if self.subject.name == 'today' and re.match('status .*--json', words) and succeeds:
            self.validate(done.stdout)
        facts = {'exit code': done.returncode, **dict(printed(done.stdout))}
        for op, attrs in self.module.requests:
            facts.update(flatten(attrs, f'request {op}'))
        return steady(facts)

    def step_fails(self, line: str) -> Facts:
        name, _, rest = line.partition(' ')
        return getattr(self, f'step_{name}')(rest, succeeds=False)

    def step_old(self, line: str) -> None:
        subject, self.subject = self.subject, self.old
        self.step(line)
        self.subject = subject

    def step_sh(self, line: str) -> None:
        output('sh', '-ec', line)

    def step_volume(self, changes: str) -> None:
        self.module.volume = self.module.healthy()
        for change in changes.split():
            path, value = change.split('=')
            node, _, name = path.rpartition('.')
            part = self.module.volume['member'][int(node) - 1] if node else self.module.volume
            part[name] = int(value)

    def step_room(self, disks: str) -> Facts:
        return {name: AtLeast(size)
                for name, size in json.loads(output(self.subject.room, *disks.split())).items()}

    def generate(self) -> set[str]:
        normal, early = empty(self.tmp / 'normal'), empty(self.tmp / 'early')
        # It fails if one line is wrong, and the boot goes on.
        subprocess.run((FSTAB_GENERATOR, normal, early, normal), check=False)
        output('sh', self.subject.generator, normal, early, normal)
        return units.loaded(normal, early)

    def step_units(self, _: str) -> Facts:
        return dict.fromkeys(units.loaded(UNITS) | self.generate(), True)

    def step_installed(self, _: str) -> Facts:
        return {f'{name} {setting}': True for name, path in self.subject.installed_units().items()
                for setting in units.settings(path)}

    def step_label(self, words: str) -> None:
        self.filesystem['ID_FS_LABEL'], self.filesystem['ID_FS_LABEL_ENC'] = words.split()

    def udev(self, subject: Subject) -> list[str]:
        """The volume has come up.  Return the units that are started."""
        write('/sys/class/block/raftblk0/raftblk/name', 'vol0\n')
        os.environ.update(self.filesystem)
        return self.tool(subject, 'probe /dev/raftblk0').stdout.partition('=')[2].split()

    def step_boot(self, fstab: str) -> Facts:
        write_lines('/etc/fstab', fstab)
        shutil.rmtree('/etc/raftblk', ignore_errors=True)
        self.udev(self.old)
        lines = self.generate()
        made = {line.split()[0]: line for line in lines if ' What=' in line}
        for unit, line in made.items():
            if ' What=/dev/vd' not in line and lines & {
                    f'{target}.target.{how}/{unit}' for target in ('local-fs', 'swap')
                    for how in ('requires', 'wants')}:
                raise Broken(f'the boot waits for {unit} before it starts the network')
        # In a container, systemd makes no units for swap.
        started = {f'udev starts {unit}' for unit in self.udev(self.subject)
                   if unit in made or unit.endswith('.swap')}
        if not made and not started:
            raise Broken('systemd makes no unit of this')
        self.booted = lines | started
        return dict.fromkeys(self.booted, True)

    def step_has(self, line: str) -> None:
        if line not in self.booted:
            raise Broken('the boot had only:\n' + '\n'.join(sorted(self.booted)))

    def step_export(self, settings: str, succeeds: bool = True) -> Facts:
        write_lines('/etc/raftblk/vol0.nvme', settings)
        return Export(self.module, self.tmp).start(self.subject, succeeds)

    def step_unexport(self, _: str) -> Facts:
        return Export(self.module, self.tmp).stop(self.subject)

    def step_shows(self, line: str) -> None:
        name, value = line.split()
        if not (NVMET / name).exists() or (NVMET / name).read_text() != value:
            raise Broken('nvmet does not have that')

    @functools.cached_property
    def proxmox(self) -> Proxmox:
        return Proxmox(self.subject, Path.cwd())

    def step_storage(self, line: str) -> None:
        key, value = line.split()
        self.proxmox.storage.config[key] = value

    def step_pve(self, line: str, succeeds: bool = True) -> Facts:
        return steady(dict(flatten(self.proxmox.call(line, succeeds), 'pve')))
