# SPDX-License-Identifier: GPL-2.0
"""The calls of the sidecars.  They work on any machine of the pool that has disks."""

from google.protobuf.timestamp_pb2 import Timestamp

import csi_pb2 as csi
import mounts
import names
import order
import tool
import wishes
from errors import Code, Refusal, invalid
from names import SnapshotId, VolumeId
from turns import turn
from wishes import Use


def lack_of(which: VolumeId, use: Use) -> str:
    """Why the volume cannot be used like that, or nothing.  Only its device knows its settings."""
    was_attached = tool.device(which)
    shared = tool.attach(which).shared
    if not was_attached:
        mounts.detach_if_unused(which)
    if shared and not use.raw:
        return f'{which} is shared, so it is only for volumeMode: Block'
    return f'{which} is not shared' if use.shared and not shared else ''


def describe(snapshot: tool.Snapshot) -> csi.Snapshot:
    return csi.Snapshot(
        snapshot_id=str(snapshot.id), source_volume_id=str(snapshot.id.volume),
        size_bytes=snapshot.size, creation_time=Timestamp(seconds=snapshot.time),
        ready_to_use=snapshot.state == 'ok')


def matching_snapshots(request: csi.ListSnapshotsRequest) -> list[tool.Snapshot]:
    """In the order of their ids.  An id that is not ours matches nothing.

    The specification leaves out a snapshot that is not cut yet.
    """
    volume = request.source_volume_id or request.snapshot_id.partition('@')[0]
    if not volume:
        pools = tool.pools()
    else:
        pools = [which.pool] if (which := names.parse_volume(volume)) else []
    return sorted((one for pool in pools for one in tool.snapshots(pool).values()
                   if one.state != 'new' and request.snapshot_id in ('', str(one.id))
                   and request.source_volume_id in ('', str(one.id.volume))),
                  key=lambda one: str(one.id))


class Controller:
    def ControllerGetCapabilities(self, request: csi.ControllerGetCapabilitiesRequest
                                  ) -> csi.ControllerGetCapabilitiesResponse:
        rpc = csi.ControllerServiceCapability.RPC
        return csi.ControllerGetCapabilitiesResponse(capabilities=[
            csi.ControllerServiceCapability(rpc=rpc(type=one))
            for one in (rpc.CREATE_DELETE_VOLUME, rpc.CREATE_DELETE_SNAPSHOT, rpc.CLONE_VOLUME,
                        rpc.EXPAND_VOLUME, rpc.LIST_SNAPSHOTS)])

    def CreateVolume(self, request: csi.CreateVolumeRequest) -> csi.CreateVolumeResponse:
        wanted = order.read(request)
        with turn(f'the name {request.name!r}'), turn(wanted.id):
            size = order.carry_out(wanted)
        return csi.CreateVolumeResponse(volume=csi.Volume(
            volume_id=str(wanted.id), capacity_bytes=size,
            content_source=request.volume_content_source if wanted.source else None))

    def DeleteVolume(self, request: csi.DeleteVolumeRequest) -> csi.DeleteVolumeResponse:
        which = names.parse_volume(wishes.given(request.volume_id, 'volume_id'))
        if which:
            with turn(which):
                if mounts.of(tool.device(which)):
                    raise Refusal(Code.FAILED_PRECONDITION, f'{which} is still mounted')
                order.delete_scaffolds(which)
                tool.undo('delete', which, '--yes')
        return csi.DeleteVolumeResponse()

    def ValidateVolumeCapabilities(self, request: csi.ValidateVolumeCapabilitiesRequest
                                   ) -> csi.ValidateVolumeCapabilitiesResponse:
        answer = csi.ValidateVolumeCapabilitiesResponse
        if not request.volume_capabilities:
            raise invalid('volume_capabilities is missing')
        which = tool.volume(wishes.volume_id(request.volume_id)).id
        try:
            use = wishes.use_of_all(request.volume_capabilities)
        except Refusal as refusal:
            return answer(message=str(refusal))
        with turn(which):
            if lack := lack_of(which, use):
                return answer(message=lack)
        return answer(confirmed=answer.Confirmed(volume_capabilities=request.volume_capabilities))

    def ControllerExpandVolume(self, request: csi.ControllerExpandVolumeRequest
                               ) -> csi.ControllerExpandVolumeResponse:
        if not request.HasField('capacity_range'):
            raise invalid('capacity_range is missing')
        which = wishes.volume_id(request.volume_id)
        with turn(f'the size of {which}'):      # this may wait for long, and pods need not
            size = order.grow(tool.volume(which), request.capacity_range)
        return csi.ControllerExpandVolumeResponse(
            capacity_bytes=size,
            node_expansion_required=not request.volume_capability.HasField('block'))

    def CreateSnapshot(self, request: csi.CreateSnapshotRequest) -> csi.CreateSnapshotResponse:
        name = names.short_name(wishes.given(request.name, 'name'))
        wishes.own_parameters(request.parameters, ())
        which = SnapshotId(wishes.volume_id(request.source_volume_id), name)
        with turn(f'the snapshot {name}'):
            same = [one for one in tool.snapshots(which.volume.pool) if one.name == name]
            if not same:
                tool.run('snapshot', 'create', which)
            elif which not in same:
                raise Refusal(Code.ALREADY_EXISTS, f'{same[0]} was taken for this name')
            taken = tool.snapshot(which)
        return csi.CreateSnapshotResponse(snapshot=describe(taken))

    def ListSnapshots(self, request: csi.ListSnapshotsRequest) -> csi.ListSnapshotsResponse:
        """A token is the id at which the list goes on."""
        if request.max_entries < 0:
            raise invalid('max_entries is negative')
        if request.starting_token and not names.parse_snapshot(request.starting_token):
            raise Refusal(Code.ABORTED, f'{request.starting_token!r} is no token of this driver')
        rest = [one for one in matching_snapshots(request) if str(one.id) >= request.starting_token]
        count = request.max_entries or len(rest)
        answer = csi.ListSnapshotsResponse
        return answer(entries=[answer.Entry(snapshot=describe(one)) for one in rest[:count]],
                      next_token=str(rest[count].id) if rest[count:] else '')

    def DeleteSnapshot(self, request: csi.DeleteSnapshotRequest) -> csi.DeleteSnapshotResponse:
        which = names.parse_snapshot(wishes.given(request.snapshot_id, 'snapshot_id'))
        if which:
            with turn(f'the snapshot {which.name}'):
                tool.undo('snapshot', 'delete', which)
        return csi.DeleteSnapshotResponse()
