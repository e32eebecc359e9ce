# SPDX-License-Identifier: GPL-2.0
"""The calls of a kubelet.  None of them makes a filesystem, so no fault here can erase one."""

import logging
import os
import threading

import csi_pb2 as csi
import filesystem
import mounts
import names
import tool
import wishes
from errors import Code, Refusal, invalid
from mounts import Mount
from names import VolumeId
from tool import Device
from turns import turn
from wishes import Use

RAW_STAGE = 'raftblk-device'        # a raw volume is staged as a file with this name
KUBELET_STAGE = 'globalmount'       # how a kubelet calls the staging path of a filesystem
UNSTAGE_WAIT_SECONDS = 20


def node_in(staging: str) -> str:
    return os.path.join(staging, RAW_STAGE)


def check_sharing(device: Device, use: Use) -> None:
    if device.shared and not use.raw:
        raise Refusal(Code.FAILED_PRECONDITION, f'{device.id} is shared, so two machines could '
                      'mount it at once, and destroy its filesystem')
    if use.shared and not device.shared:
        raise Refusal(Code.FAILED_PRECONDITION,
                      f"{device.id} is not shared; 'raftblk set {device.id} shared=yes' does that")


def mount_filesystem(device: Device, writer: int, staging: str, use: Use) -> None:
    kind = filesystem.find(device, writer)
    if kind not in wishes.FILESYSTEMS:
        raise Refusal(Code.FAILED_PRECONDITION, f'{device.id} has neither ext4 nor XFS. If you '
                      'have made it by hand, run mkfs on it. Otherwise it is raw, or damaged')
    if use.filesystem not in ('', kind):
        raise Refusal(Code.FAILED_PRECONDITION, f'{device.id} has {kind}, not {use.filesystem}')
    if kind == 'ext4' and 'ro' not in ','.join(use.options).split(','):
        filesystem.check_ext4(device, writer)
    mounts.mount(device.path, staging, kind, use.options)


def fill(staged: Mount) -> None:
    """A clone may be larger than its filesystem.  If that cannot grow, it still has the data."""
    try:
        if not staged.raw and not staged.read_only:
            filesystem.grow(staged)
    except Refusal as refusal:
        logging.warning('%s keeps its size: %s', staged.target, refusal)


def stage(which: VolumeId, staging: str, use: Use) -> Mount:
    device = tool.attach(which)
    check_sharing(device, use)
    path = node_in(staging) if use.raw else staging
    found = mounts.at(path)
    if found and (found.device != device.path or use.filesystem not in ('', found.filesystem)):
        raise Refusal(Code.ALREADY_EXISTS, f'{path} has {found.filesystem} of {found.device}')
    if found and mounts.is_of(found, device) and not device.fenced:
        return found
    mounts.unstage(path)        # it has lost the volume, and gives only errors
    # With the right to write, even a read-only mount keeps other writers away.
    with filesystem.opened(device, os.O_RDWR) as writer:
        if use.raw:
            mounts.bind(device.path, path)
        else:
            mount_filesystem(device, writer, path, use)
    found = mounts.at(path)
    if not found:
        raise Refusal(Code.UNAVAILABLE, f'{which} was not mounted; check the mount options')
    return found


def publish(staged: Mount, target: str, read_only: bool) -> None:
    found = mounts.at(target)
    if not found:
        # A read-only bind mount keeps only the options that are given again.
        options = (*(one for one in staged.options if one != 'rw'), 'ro')
        mounts.bind(staged.target, target, options if read_only else ())
    elif (found.device, found.read_only) != (staged.device, read_only or staged.read_only):
        raise Refusal(Code.ALREADY_EXISTS,
                      f'{target} has {found.device}, with {",".join(found.options)}')


def unstage_after_last_pod(which: VolumeId) -> None:
    """A kubelet that restarts now never unstages, and no other machine would get the volume.

    If a pod comes instead, NodePublishVolume stages it again.
    """
    try:
        with turn(which):
            device = tool.device(which)
            left = mounts.of(device)
            if device and all(os.path.basename(one.target) in (RAW_STAGE, KUBELET_STAGE)
                              for one in left):
                for one in left:
                    mounts.unstage(one.target)
                tool.undo('detach', which)
    except (Refusal, OSError) as error:
        logging.warning('%s stays until it is unstaged: %s', which, error)


def mounted(which: VolumeId, path: str) -> tuple[Device, Mount]:
    device, found = tool.device(which), mounts.at(path) or mounts.at(node_in(path))
    if not device or not found or not mounts.is_of(found, device):
        raise Refusal(Code.NOT_FOUND, f'{which} is not mounted at {path}')
    return device, found


class Node:
    def NodeGetInfo(self, request: csi.NodeGetInfoRequest) -> csi.NodeGetInfoResponse:
        return csi.NodeGetInfoResponse(node_id=os.uname().nodename)

    def NodeGetCapabilities(
            self, request: csi.NodeGetCapabilitiesRequest) -> csi.NodeGetCapabilitiesResponse:
        rpc = csi.NodeServiceCapability.RPC
        return csi.NodeGetCapabilitiesResponse(capabilities=[
            csi.NodeServiceCapability(rpc=rpc(type=one))
            for one in (rpc.STAGE_UNSTAGE_VOLUME, rpc.GET_VOLUME_STATS, rpc.EXPAND_VOLUME)])

    def NodeStageVolume(self, request: csi.NodeStageVolumeRequest) -> csi.NodeStageVolumeResponse:
        staging = wishes.path(request.staging_target_path, 'staging_target_path')
        use = wishes.use(request.volume_capability)
        which = wishes.volume_id(request.volume_id)
        with turn(which):
            try:
                fill(stage(which, staging, use))
            except Refusal as refusal:
                # No NodeUnstageVolume follows, and an attached volume cannot be deleted.
                if refusal.code != Code.UNAVAILABLE:
                    mounts.detach_if_unused(which)
                raise
        return csi.NodeStageVolumeResponse()

    def NodeUnstageVolume(
            self, request: csi.NodeUnstageVolumeRequest) -> csi.NodeUnstageVolumeResponse:
        staging = wishes.path(request.staging_target_path, 'staging_target_path')
        which = names.parse_volume(wishes.given(request.volume_id, 'volume_id'))
        if which:
            with turn(which):
                mounts.unstage(staging)
                mounts.remove(node_in(staging))
                mounts.detach_if_unused(which)
        return csi.NodeUnstageVolumeResponse()

    def NodePublishVolume(
            self, request: csi.NodePublishVolumeRequest) -> csi.NodePublishVolumeResponse:
        target = wishes.path(request.target_path, 'target_path')
        use = wishes.use(request.volume_capability)
        which = wishes.volume_id(request.volume_id)
        if not request.staging_target_path:
            raise Refusal(Code.FAILED_PRECONDITION, 'staging_target_path is missing')
        staging = wishes.path(request.staging_target_path, 'staging_target_path')
        if use.raw and request.readonly:
            raise invalid('a raw volume cannot be read-only')
        with turn(which):
            publish(stage(which, staging, use), target, request.readonly)
        return csi.NodePublishVolumeResponse()

    def NodeUnpublishVolume(
            self, request: csi.NodeUnpublishVolumeRequest) -> csi.NodeUnpublishVolumeResponse:
        target = wishes.path(request.target_path, 'target_path')
        with turn(wishes.given(request.volume_id, 'volume_id')):
            mounts.remove(target)
        # The pod may go now, even if a rebuild keeps the pool's lock for minutes.
        if which := names.parse_volume(request.volume_id):
            rest = threading.Thread(target=unstage_after_last_pod, args=(which,), daemon=True)
            rest.start()
            rest.join(UNSTAGE_WAIT_SECONDS)
        return csi.NodeUnpublishVolumeResponse()

    def NodeExpandVolume(
            self, request: csi.NodeExpandVolumeRequest) -> csi.NodeExpandVolumeResponse:
        path = wishes.given(request.volume_path, 'volume_path')
        which = wishes.volume_id(request.volume_id)
        with turn(which):
            device, found = mounted(which, path)
            if device.size < request.capacity_range.required_bytes:
                raise Refusal(Code.UNAVAILABLE, f'{which} has only {device.size} bytes here so far')
            if not found.raw:
                # xfs_growfs needs a mount that can be written, and that of a pod may not be.
                filesystem.grow(min(mounts.of(device), key=lambda one: (one.raw, one.read_only)))
        return csi.NodeExpandVolumeResponse(capacity_bytes=device.size)

    def NodeGetVolumeStats(
            self, request: csi.NodeGetVolumeStatsRequest) -> csi.NodeGetVolumeStatsResponse:
        path = wishes.given(request.volume_path, 'volume_path')
        which = wishes.volume_id(request.volume_id)
        usage = csi.VolumeUsage
        with turn(f'the usage of {path}'):
            device, found = mounted(which, path)
            if found.raw:
                return csi.NodeGetVolumeStatsResponse(
                    usage=[usage(unit=usage.BYTES, total=device.size)])
            room = os.statvfs(found.target)
        return csi.NodeGetVolumeStatsResponse(usage=[
            usage(unit=usage.BYTES, total=room.f_blocks * room.f_frsize,
                  available=room.f_bavail * room.f_frsize,
                  used=(room.f_blocks - room.f_bfree) * room.f_frsize),
            usage(unit=usage.INODES, total=room.f_files, available=room.f_favail,
                  used=room.f_files - room.f_ffree)])
