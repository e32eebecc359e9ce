# SPDX-License-Identifier: GPL-2.0
"""What a cluster gets of the CSI driver: the objects of its manifest, and its files."""

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from tree import output

# Kubernetes refuses a change of these, or users' objects rely on them.  Pods may change.
WHOLE = ('CSIDriver', 'StorageClass', 'VolumeSnapshotClass')
FIXED = {'Deployment': ('spec.selector.', 'spec.template.spec.nodeSelector.'),
         'ClusterRoleBinding': ('roleRef.',), 'RoleBinding': ('roleRef.',)}


def values(value: Any, path: str = '') -> Iterator[str]:
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from values(inner, f'{path}{key}.')
    else:
        yield f'{path[:-1]} {json.dumps(value)}'


def manifest(tree: Path) -> Iterator[str]:
    text = (tree / 'userspace/csi/manifest.yaml').read_text(encoding='utf-8')
    for one in yaml.safe_load_all(text):
        kind, about = one['kind'], one['metadata']
        name = f'csi manifest {kind} {about.get("namespace", "")}/{about["name"]}'
        yield name
        yield from (f'{name} {line}' for line in values(one)
                    if kind in WHOLE or line.startswith(FIXED.get(kind, ())))


def installed(tree: Path) -> Iterator[str]:
    """The driver's modules are its own affair."""
    with tempfile.TemporaryDirectory() as tmp:
        output('make', '-C', tree / 'userspace/csi', 'install', f'DESTDIR={tmp}', 'PREFIX=/usr')
        for path in Path(tmp).rglob('*'):
            if path.is_file() and path.parent.name != 'driver':
                yield f'csi installs /{path.relative_to(tmp)}'
            if path.suffix == '.service':
                yield from (f'csi {path.name} {line}' for line in path.read_text().splitlines()
                            if line.startswith(('Environment=', 'RuntimeDirectory=')))


def lines(tree: Path) -> Iterator[str]:
    if (tree / 'userspace/csi').is_dir():       # since release 0.3
        yield from manifest(tree)
        yield from installed(tree)
