# SPDX-License-Identifier: GPL-2.0
"""What a request asks for, in the driver's own terms.  This does no I/O."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

import csi_pb2 as csi
import names
from errors import Code, Refusal, invalid
from names import SnapshotId, VolumeId

MIB = 1 << 20
DEFAULT_SIZE = 1 << 30
LARGEST = 1 << 50
FILESYSTEMS = ('ext4', 'xfs')
SMALLEST = {'': 4 * MIB, 'ext4': 16 * MIB, 'xfs': 300 * MIB}
MOST_COPIES = 15


def given(text: str, field: str) -> str:
    if not text:
        raise invalid(f'{field} is missing')
    if '\0' in text:
        raise invalid(f'{field} has a NUL')
    return text


def path(text: str, field: str) -> str:
    if not given(text, field).startswith('/'):
        raise invalid(f'{field} is not absolute: {text!r}')
    return text


def volume_id(text: str) -> VolumeId:
    found = names.parse_volume(given(text, 'volume_id'))
    if not found:
        raise Refusal(Code.NOT_FOUND, f'{text!r} names no volume; write POOL/NAME, as in tank/db')
    return found


def source(content: csi.VolumeContentSource) -> VolumeId | SnapshotId | None:
    if content.HasField('volume'):
        return volume_id(content.volume.volume_id)
    if not content.HasField('snapshot'):
        return None
    text = given(content.snapshot.snapshot_id, 'snapshot_id')
    found = names.parse_snapshot(text)
    if not found:
        raise Refusal(Code.NOT_FOUND, f'{text!r} names no snapshot; write POOL/NAME@SNAP')
    return found


@dataclass(frozen=True)
class Use:
    """How a volume is to be used.  filesystem is empty for a raw one, or if any will do."""

    raw: bool
    shared: bool
    filesystem: str = ''
    options: tuple[str, ...] = ()


def use(capability: csi.VolumeCapability) -> Use:
    modes, mode = csi.VolumeCapability.AccessMode, capability.access_mode.mode
    raw = capability.HasField('block')
    if not capability.WhichOneof('access_type') or not mode:
        raise invalid('the volume_capability is missing, or lacks its type or its mode')
    shared = mode == modes.MULTI_NODE_MULTI_WRITER
    if mode != modes.SINGLE_NODE_WRITER and not (shared and raw):
        raise invalid('the access mode has to be ReadWriteOnce or ReadWriteOncePod, or '
                      'ReadWriteMany with volumeMode: Block')
    filesystem = capability.mount.fs_type.strip().lower()
    if filesystem and filesystem not in FILESYSTEMS:
        raise invalid(f'the filesystem has to be ext4 or xfs, not {capability.mount.fs_type!r}')
    options = [given(flag.strip(), 'a mount option') for flag in capability.mount.mount_flags]
    return Use(raw, shared, filesystem, tuple(options))


def use_of_all(capabilities: Iterable[csi.VolumeCapability]) -> Use:
    """What a volume needs in order to have each of them"""
    uses = [use(capability) for capability in capabilities]
    if not uses:
        raise invalid('volume_capabilities is missing')
    filesystems = {one.filesystem for one in uses} - {''}
    if len({one.raw for one in uses}) > 1 or len(filesystems) > 1:
        raise invalid('a volume is either raw, or has one filesystem')
    return Use(uses[0].raw, any(one.shared for one in uses), ''.join(filesystems))


@dataclass(frozen=True)
class Parameters:
    """Those of a StorageClass.  pool is empty and copies is None if the class names none."""

    pool: str
    copies: int | None
    cache: str


def own_parameters(every: Mapping[str, str], known: tuple[str, ...]) -> dict[str, str]:
    """The sidecars have evaluated their own ones, and fsType, which is an old name of one."""
    own = {key.lower(): value.strip() for key, value in every.items()
           if not key.startswith('csi.storage.k8s.io/') and key.lower() != 'fstype'}
    for key in sorted(own.keys() - known):
        hint = f'there are {", ".join(known)} and csi.storage.k8s.io/fstype' if known else ''
        raise invalid(f'the class has the unknown parameter {key!r}; {hint or "it takes none"}')
    return own


def parameters(every: Mapping[str, str], wanted: Use) -> Parameters:
    own = own_parameters(every, ('pool', 'copies', 'cache'))
    pool, copies = own.get('pool', ''), own.get('copies')
    cache = own.get('cache', 'writethrough').lower()
    if pool and not re.fullmatch(names.NAME, pool):
        raise invalid(f'{pool!r} is not the name of a pool')
    if copies is not None and not (re.fullmatch('[0-9]{1,2}', copies)
                                   and 1 <= int(copies) <= MOST_COPIES):
        raise invalid(f'copies is a number from 1 to {MOST_COPIES}, not {copies!r}')
    if cache not in ('writethrough', 'writeback'):
        raise invalid(f'cache is writethrough or writeback, not {cache!r}')
    if cache == 'writeback' and wanted.shared:
        raise invalid('ReadWriteMany does not go with cache: writeback; use another class')
    return Parameters(pool, int(copies) if copies else None, cache)


def allows(capacity: csi.CapacityRange, size: int) -> bool:
    return capacity.required_bytes <= size <= (capacity.limit_bytes or LARGEST)


def size(capacity: csi.CapacityRange, least: int) -> int:
    """The smallest size that the range allows, but not below `least`"""
    if capacity.required_bytes < 0 or capacity.limit_bytes < 0:
        raise invalid('a size is negative')
    needed = max(-(-capacity.required_bytes // 4096) * 4096, least)
    if not allows(capacity, needed):
        raise Refusal(Code.OUT_OF_RANGE, f'the volume needs {needed} bytes, but may have '
                                         f'{min(capacity.limit_bytes or LARGEST, LARGEST)} at most')
    return needed


def size_of_blank(capacity: csi.CapacityRange, filesystem: str) -> int:
    usual = min(DEFAULT_SIZE, capacity.limit_bytes // 4096 * 4096 or DEFAULT_SIZE)
    return size(capacity, max(SMALLEST[filesystem], 0 if capacity.required_bytes else usual))
