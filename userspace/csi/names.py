# SPDX-License-Identifier: GPL-2.0
"""Ids, and our names for those of Kubernetes.

These names are all that connects a repeated call with what the first one has made.  So the way to
derive them must never change.
"""

import base64
import hashlib
import re
from dataclasses import dataclass

NAME = r'[A-Za-z0-9][A-Za-z0-9._-]{0,30}'


@dataclass(frozen=True)
class VolumeId:
    pool: str
    name: str

    def __str__(self) -> str:
        return f'{self.pool}/{self.name}'


@dataclass(frozen=True)
class SnapshotId:
    volume: VolumeId
    name: str

    def __str__(self) -> str:
        return f'{self.volume}@{self.name}'


def parse_volume(text: str) -> VolumeId | None:
    """A number after the slash would stand for a shard."""
    found = re.fullmatch(f'({NAME})/({NAME})', text)
    return VolumeId(found[1], found[2]) if found and not found[2].isdigit() else None


def parse_snapshot(text: str) -> SnapshotId | None:
    before, _, name = text.partition('@')
    volume = parse_volume(before)
    return SnapshotId(volume, name) if volume and re.fullmatch(NAME, name) else None


def _digest(text: str, length: int) -> str:
    return base64.b32encode(hashlib.sha256(text.encode()).digest()).decode().lower()[:length]


def short_name(name: str) -> str:
    """At most 26 characters.  The first 12 stay, so that people can find pvc-1234abcd-... again."""
    beginning = re.sub('[^A-Za-z0-9-]', '', name).lstrip('-')[:12]
    return f'{beginning or "csi"}-{_digest(name, 13)}'


def volume_name(name: str, properties: str) -> str:
    """The end tells a repeated call from one that wants other properties under the same name."""
    return f'{short_name(name)}-{_digest(properties, 4)}'


def is_of_volume(name: str) -> bool:
    """Is it from volume_name()?  People's names may have that form: pre-configuration-test.

    A beginning of less than 12 characters is the whole name, so its digest can be checked.
    """
    found = re.fullmatch('(([A-Za-z0-9-]{1,12})-[a-z2-7]{13})-[a-z2-7]{4}', name)
    return found is not None and (len(found[2]) == 12 or short_name(found[2]) == found[1])
