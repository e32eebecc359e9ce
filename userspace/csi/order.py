# SPDX-License-Identifier: GPL-2.0
"""Making a volume.  Each step looks first, so a repeated call goes on where the last one ended."""

import logging
from dataclasses import dataclass

import csi_pb2 as csi
import filesystem
import mounts
import names
import tool
import wishes
from errors import Code, Refusal, invalid, unfinished
from names import SnapshotId, VolumeId
from tool import Volume

# It stands for the pool's default in a volume's name, as in release 0.4.  So a repeated call finds
# its volume, whatever the default is by then.
UNNAMED_COPIES = 3


@dataclass(frozen=True)
class Order:
    """filesystem: the one to make.  It is empty for a raw volume, and for one with a source."""

    id: VolumeId
    capacity: csi.CapacityRange
    source: VolumeId | SnapshotId | None
    copies: int | None
    cache: str
    shared: bool
    filesystem: str

    @property
    def placement(self) -> tuple[object, ...]:
        """Options of 'create'.  Without a number of copies, the pool decides."""
        return *(('--copies', self.copies) if self.copies else ()), '--on', 'any'


def choose_pool(named: str, source: VolumeId | SnapshotId | None) -> str:
    if not source:
        first, *others = [named] if named else tool.pools()
        if others:
            raise invalid(f'the class needs the parameter pool: {" or ".join([first, *others])}')
        return first
    pool = source.volume.pool if isinstance(source, SnapshotId) else source.pool
    if named not in ('', pool):
        raise invalid(f'{source} is not in the pool {named}, which the class names')
    return pool


def read(request: csi.CreateVolumeRequest) -> Order:
    name = wishes.given(request.name, 'name')
    use = wishes.use_of_all(request.volume_capabilities)
    wanted = wishes.parameters(request.parameters, use)
    source = wishes.source(request.volume_content_source)
    kind = '' if use.raw or source else use.filesystem or 'ext4'
    # A clone gets its size in a second step, so its size does not show what was asked for.
    origin = f'{source} {request.capacity_range.required_bytes}' if source else 'blank'
    copies = wanted.copies or UNNAMED_COPIES
    properties = f'{copies} {wanted.cache} {use.shared} {use.raw} {kind} {origin}'
    which = VolumeId(choose_pool(wanted.pool, source), names.volume_name(name, properties))
    return Order(which, request.capacity_range, source, wanted.copies, wanted.cache, use.shared,
                 kind)


def clone(order: Order, snapshot: SnapshotId) -> None:
    wishes.size(order.capacity, tool.snapshot(snapshot).size)
    tool.run('create', order.id, '--from', snapshot, *order.placement)


def scaffold(order: Order) -> SnapshotId | None:
    """The snapshot through which a volume is cloned"""
    return SnapshotId(order.source, order.id.name) if isinstance(order.source, VolumeId) else None


def delete_scaffolds(of: VolumeId) -> None:
    """One is left if its call was cut off, and the claim was deleted before the next call."""
    left = [one.id for one in tool.snapshots(of.pool).values()
            if one.id.volume == of and not one.scheduled]
    if not all(names.is_of_volume(snapshot.name) for snapshot in left):
        return      # the volume stays, so nothing has to go
    for snapshot in left:
        logging.info('deleting %s, which a clone has left, because its volume is deleted', snapshot)
        tool.undo('snapshot', 'delete', snapshot)


def begin(order: Order) -> None:
    if through := scaffold(order):
        if through not in tool.snapshots(order.id.pool):
            tool.run('snapshot', 'create', through)
        try:
            clone(order, through)
        except Refusal:
            with unfinished():
                tool.undo('snapshot', 'delete', through)
            raise
    elif isinstance(order.source, SnapshotId):
        clone(order, order.source)
    else:
        tool.run('create', order.id, *order.placement,
                 '--size', wishes.size_of_blank(order.capacity, order.filesystem))


def grow(volume: Volume, capacity: csi.CapacityRange) -> int:
    """Return the size.  An earlier request for more cannot be taken back."""
    if wishes.allows(capacity, volume.size):
        return volume.size
    size = wishes.size(capacity, volume.wanted_size)
    tool.run('resize', volume.id, size)
    return size


def finish(order: Order, volume: Volume) -> int:
    if not volume.ready:
        raise Refusal(Code.UNAVAILABLE, f'{order.id} is {volume.why}')
    if through := scaffold(order):
        tool.undo('snapshot', 'delete', through)
    size = grow(volume, order.capacity) if order.source else volume.size
    try:
        device = tool.attach(order.id)
        if order.filesystem:
            filesystem.make_once(device, order.filesystem)
        if (device.shared, device.cache) != (order.shared, order.cache):
            tool.run('set', order.id, f'shared={"yes" if order.shared else "no"}',
                     f'cache={order.cache}')
    finally:        # the next call may come to another machine
        mounts.detach_if_unused(order.id)
    return size


def conflicts(order: Order, other: Volume) -> bool:
    if other.id != order.id:
        return other.id.name.rpartition('-')[0] == order.id.name.rpartition('-')[0]
    grows = order.source and other.size < order.capacity.required_bytes
    return not grows and not wishes.allows(order.capacity, other.size)


def carry_out(order: Order) -> int:
    """Return the volume's size."""
    volumes = tool.volumes(order.id.pool)
    for other in volumes.values():
        if conflicts(order, other):
            raise Refusal(Code.ALREADY_EXISTS,
                          f'{other.id} was made for this name, with other properties')
    if order.id not in volumes:
        begin(order)
    with unfinished():
        return finish(order, volumes.get(order.id) or tool.volume(order.id))
