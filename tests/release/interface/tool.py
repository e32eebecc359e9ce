# SPDX-License-Identifier: GPL-2.0
"""What the built tool accepts and prints: verbs, options, settings, JSON and metrics."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from fake_module import FakeModule
from tree import Broken, find, output

EXIT_USAGE = 2
KINDS = {dict: 'object', list: 'array', str: 'string', bool: 'boolean', int: 'integer',
         float: 'number', type(None): 'null'}
EXAMPLES = {'TIME': '30s', 'SIZE': '10M', 'N': '3'}


def choices(text: str) -> list[str]:
    """The words that are meant literally, as in 'list|add [NAME]'."""
    return re.findall(r'\b[a-z0-9][a-z0-9-]*\b', text)


def commands(module: FakeModule) -> Iterator[str]:
    for verb in json.loads(module.printed('help', '--json')):
        line = f'command {verb["name"]}'
        needs = sorted(f'--{option["name"]}' for option in verb['options'] if option['required'])
        yield f'{line} needs {" ".join(needs) or "no option"}'
        yield from (f'{line} {word}' for word in choices(verb['args']))
        for option in verb['options']:
            name, arg = f'{line} --{option["name"]}', option['arg']
            yield f'{name} VALUE' if arg else name
            yield from (f'{name} {word}' for word in choices(arg or ''))
    for name in re.findall(r'RAFTBLK_\w+', module.printed('help', 'monitor')):
        yield f'command monitor --run gets {name}'


def settings(module: FakeModule) -> Iterator[str]:
    for name, value in re.findall(r'^([a-z-]+)=(\S+)', module.printed('help', 'set'), re.M):
        setting = f'{name}={EXAMPLES.get(value, value)}'
        if module.run('set', 'vol0', setting).returncode == EXIT_USAGE:
            raise Broken(f"set refuses {setting}, which its help names; or EXAMPLES lacks {value}")
        yield f'command set {setting}'


def fields(value: Any, path: str) -> Iterator[str]:
    yield f'json {path} {KINDS[type(value)]}'
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from fields(inner, f'{path}.{key}')
    elif isinstance(value, list):
        for inner in value:
            yield from fields(inner, f'{path}[]')


def answers(module: FakeModule) -> Iterator[str]:
    for verb in ('status vol0', 'member list vol0', 'verify vol0', 'help'):
        yield from fields(json.loads(module.printed(*verb.split(), '--json')),
                          f'{verb.removesuffix(" vol0")} $')
    for line in module.printed('events').splitlines():
        event = json.loads(line)
        yield from fields(event, 'events $')
        yield f'json events $.type may be {event["type"]}'


def schema(tree: Path) -> Iterator[str]:
    text = find(tree, 'status.schema.json')[0].read_text(encoding='utf-8')
    for name, part in json.loads(text)['$defs'].items():
        for key, field in part['properties'].items():
            line = f'json schema {name}.{key}'
            yield f'{line} {field.get("type", "object")}'
            if key in part['required']:
                yield f'{line} is always there'
            yield from (f'{line} may be {w}' for w in field.get('items', field).get('enum', []))


def disks(module: FakeModule, tree: Path) -> Iterator[str]:
    """Of a member that catches up, and of one with a log device."""
    one, two, log = (module.tmp / name for name in ('one', 'two', 'log'))
    output('truncate', '-s', '65M', one, two, log)
    for words in ([str(one)], [str(two), '--log-device', str(log)]):
        done = module.run('create', 'vol0', *words, '--addr', '127.0.0.1', '--no-up',
                          '--assume-zero')
        if done.returncode:
            raise Broken(done.stderr)
    output(tree / 'build/userspace/mkring', one, '--behind', '1', '--heard', '2', '--map', '3:2',
           '2:1:8:0')
    for disk in (one, two, log):
        yield from fields(json.loads(module.printed('dump', disk, '--json', '--records', '--map')),
                          'dump $')
        for name in re.findall(r'^(ID_FS_TYPE=.*|\w+=)', module.printed('probe', disk), re.M):
            yield f'command probe prints {name}'


def metrics(module: FakeModule, tree: Path) -> Iterator[str]:
    # The tool learns of a service from systemd, so that is added by hand.
    status = json.loads(module.printed('status', 'vol0', '--json'))
    status['volumes'][0]['service'] = 'runs'
    (module.tmp / 'status').write_text(json.dumps(status), encoding='utf-8')
    text = module.printed('metrics', 'vol0') + ''.join(re.findall(
        r'^raftblk_service\b.*\n',
        output(tree / 'build/userspace/toolunit', '--metrics', module.tmp / 'status'), re.M))
    for name, kind in re.findall(r'^# TYPE (\S+) (\S+)', text, re.M):
        yield f'metric {name} {kind}'
    for name, labels in re.findall(r'^(\w+)\{(.*)\}', text, re.M):
        for label, value in re.findall(r'(\w+)="([^"]*)"', labels):
            yield f'metric {name} label {label}' + (f'={value}' if label in ('state', 'le') else '')


def lines(module: FakeModule, tree: Path) -> Iterator[str]:
    yield from commands(module)
    yield from settings(module)
    yield from answers(module)
    yield from schema(tree)
    yield from disks(module, tree)
    yield from metrics(module, tree)
