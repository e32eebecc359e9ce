# SPDX-License-Identifier: GPL-2.0
"""The commands of raftblk that the driver needs, and their answers."""

import json
import os
from dataclasses import dataclass
from typing import Any

import programs
from errors import Code, Refusal
from names import SnapshotId, VolumeId

# By the causes of Documentation/errors.md.  After any other one, the driver may be asked again.
CODES = {
    'not-found': Code.NOT_FOUND,
    'no-room': Code.RESOURCE_EXHAUSTED,
    'in-use': Code.FAILED_PRECONDITION,
    'out-of-range': Code.OUT_OF_RANGE,
}


def run(*words: object) -> str:
    try:
        return programs.run('raftblk', *map(str, words), '--json')
    except programs.Failure as failure:
        *text, last = failure.lines
        try:
            cause = json.loads(last)['cause']
        except (ValueError, LookupError, TypeError):    # The tool was killed.
            raise failure from None
        refusal = programs.Failure(text, cause)
        refusal.code = CODES.get(cause, refusal.code)
        raise refusal from None


def _status(*name: object) -> list[Any]:
    return list(json.loads(run('status', *name))['volumes'])


def pools() -> list[str]:
    """At least one"""
    found = sorted(str(one['name']) for one in _status() if one.get('is_pool'))
    if not found:
        raise Refusal(Code.UNAVAILABLE, f'no pool is up on {os.uname().nodename}')
    return found


def _ask_pool(pool: str, *words: str) -> Any:
    """The tool cannot know that a name which is not up was meant for a pool."""
    try:
        return json.loads(run(*words, pool))
    except Refusal as refusal:
        up = pools()
        if pool in up:
            raise
        raise Refusal(refusal.code, f'no pool {pool} is up on {os.uname().nodename}, only '
                                    f'{" and ".join(up)}') from refusal


@dataclass(frozen=True)
class Volume:
    """As the pool lists it.  It is ready when it can be attached."""

    id: VolumeId
    size: int
    wanted_size: int
    attached_here: bool
    ready: bool
    why: str


def volumes(pool: str) -> dict[VolumeId, Volume]:
    """All but those that are deleted.  If that is not known, this fails."""
    root = _ask_pool(pool, 'status')['volumes'][0]
    if 'catalog' not in root:
        why = root['why'] if root.get('is_pool') else 'it is no pool'
        raise Refusal(Code.UNAVAILABLE,
                      f'{os.uname().nodename} cannot list the volumes of {pool}: {why}')
    if root['catalog'].get('damaged'):
        raise Refusal(Code.UNAVAILABLE, f'{os.uname().nodename} cannot list all volumes of {pool}, '
                      f'because records are damaged; see "raftblk status {pool}"')
    listed = [Volume(VolumeId(pool, one['name']), one['size'], one['wanted_size'],
                     root['node_id'] in one['attached'], one['state'] != 'new',
                     f'{one["why"]}; {one["next"]}')
              for one in root['catalog']['volumes'] if one['state'] != 'deleted']
    return {one.id: one for one in listed}


def volume(which: VolumeId) -> Volume:
    found = volumes(which.pool).get(which)
    if not found:
        raise Refusal(Code.NOT_FOUND, f'there is no volume {which}')
    return found


@dataclass(frozen=True)
class Snapshot:
    """state: ok, new or lost.  scheduled: the pool's timer has taken it"""

    id: SnapshotId
    state: str
    size: int
    time: int
    scheduled: bool


def snapshots(pool: str) -> dict[SnapshotId, Snapshot]:
    listed = [Snapshot(SnapshotId(VolumeId(pool, one['volume']), one['name']), one['state'],
                       one['size'], one['time'], one.get('scheduled', False))
              for one in _ask_pool(pool, 'snapshot', 'list')]
    return {one.id: one for one in listed}


def snapshot(which: SnapshotId) -> Snapshot:
    """Only one that has data."""
    found = snapshots(which.volume.pool).get(which)
    if not found:
        raise Refusal(Code.NOT_FOUND, f'there is no snapshot {which}')
    if found.state == 'lost':
        raise Refusal(Code.NOT_FOUND, f'{which} is lost, because no machine has it any more')
    if found.state != 'ok':
        raise Refusal(Code.ABORTED, f'{which} is still being taken')
    return found


@dataclass(frozen=True)
class Device:
    """A volume that this machine has attached.

    open: a mount or a program here has it open for writing
    fenced: those who have it open have lost the right to write, and get only errors
    writer: the machine that has this right, or nothing
    """

    id: VolumeId
    path: str
    size: int
    shared: bool
    cache: str
    open: bool
    fenced: bool
    writer: str


def _device(which: VolumeId, state: Any) -> Device:
    hosts = {one['id']: one['host'] for one in state['members'] if 'host' in one}
    return Device(which, os.path.realpath(state['device']), state['size'], state['shared'],
                  state['cache'], state['openers'] > 0, state['fenced'],
                  hosts.get(state['owner'], ''))


def device(which: VolumeId) -> Device | None:
    """If this fails for another reason than a missing device, so do attach and detach."""
    try:
        state = _status(which)[0]
    except Refusal:
        return None
    return _device(which, state) if state['device'] else None


def attach(which: VolumeId) -> Device:
    """A device that is there already needs no majority of the pool."""
    found = device(which)
    if found:
        return found
    run('attach', which)
    return _device(which, _status(which)[0])


def undo(*words: object) -> None:
    """Detach or delete.  What is gone already is no failure."""
    try:
        run(*words)
    except Refusal as refusal:
        if refusal.code != Code.NOT_FOUND:
            raise
