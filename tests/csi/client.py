# SPDX-License-Identifier: GPL-2.0
"""A client of the CSI driver.  Requests and answers are dictionaries, as protobuf makes JSON."""

import os
import re
import subprocess
import tempfile
import zlib

import grpc
from google.protobuf import (descriptor_pb2, descriptor_pool, json_format, message_factory,
                             timestamp_pb2, wrappers_pb2)

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
MIB = 1 << 20

RAW = {'block': {}, 'access_mode': {'mode': 'SINGLE_NODE_WRITER'}}
SHARED = {'block': {}, 'access_mode': {'mode': 'MULTI_NODE_MULTI_WRITER'}}


def mounted(filesystem='', *options):
    return {'mount': {'fs_type': filesystem, 'mount_flags': options},
            'access_mode': {'mode': 'SINGLE_NODE_WRITER'}}


def our_files():
    """The descriptors of the driver's protocols"""
    with tempfile.NamedTemporaryFile() as out:
        subprocess.run(['protoc', '-o', out.name, 'csi.proto', 'registration.proto'],
                       cwd=f'{TOP}/userspace/csi', check=True)
        return list(descriptor_pb2.FileDescriptorSet.FromString(out.read()).file)


def kubelet_files(kubelet):
    """The same, as a kubelet's binary has them: one with gzip, and the other one plain."""
    with open(kubelet, 'rb') as source:
        binary = source.read()
    packed = (zlib.decompressobj(31).decompress(binary[found.start():found.start() + 200000])
              for found in re.finditer(b'\x1f\x8b\x08\0\0\0\0\0\x02\xff', binary))
    csi = next(one for one in packed if b'\x12\x06csi.v1' in one)
    plain = re.search(b'(?s)\x12\x12pluginregistration".*?b\x06proto3', binary)[0]
    files = [descriptor_pb2.FileDescriptorProto.FromString(one) for one in (csi, plain)]
    files[1].name = 'registration.proto'
    return files


class Failed(Exception):
    def __init__(self, code, message):
        super().__init__(f'{code}: {message}')
        self.code, self.message = code, message


class Client:
    """sockets: that of the sidecars, and that of the kubelet"""

    def __init__(self, sockets, files, timeout=120):
        self.sockets, self.timeout = sockets, timeout
        pool = descriptor_pool.DescriptorPool()
        for module in descriptor_pb2, timestamp_pb2, wrappers_pb2:
            pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
        self.factory = message_factory.MessageFactory(pool)
        self.methods = {}
        for file in files:
            pool.Add(file)
            for service in pool.FindFileByName(file.name).services_by_name.values():
                self.methods.update(service.methods_by_name)

    def __call__(self, call, /, socket=None, **fields):
        method = self.methods[call]
        service = method.containing_service
        socket = socket or self.sockets[service.name in ('Node', 'Registration')]
        asks, answers = map(self.factory.GetPrototype, (method.input_type, method.output_type))
        request = json_format.ParseDict(_listed(fields), asks())
        # The third option is gRPC's time-out for connecting, which knows of no slow clock.
        options = [('grpc.use_local_subchannel_pool', 1), ('grpc.enable_http_proxy', 0),
                   ('grpc.min_reconnect_backoff_ms', int(self.timeout * 1000))]
        with grpc.insecure_channel(f'unix:{socket}', options) as channel:
            stub = channel.unary_unary(f'/{service.full_name}/{call}', asks.SerializeToString,
                                       answers.FromString)
            try:
                answer = stub(request, timeout=self.timeout)
            except grpc.RpcError as error:
                raise Failed(error.code().name, error.details()) from None
        return _numbered(json_format.MessageToDict(answer, preserving_proto_field_name=True))

    def answers(self):
        """Does the driver listen on both sockets?"""
        try:
            return all(self('Probe', socket=socket) == {} for socket in self.sockets)
        except Failed:
            return False

    def create(self, name, size=16 * MIB, capability=None, source=None, **parameters):
        """source: the id of a volume or a snapshot"""
        kind = 'snapshot' if source and '@' in source else 'volume'
        origin = {'volume_content_source': {kind: {f'{kind}_id': source}}} if source else {}
        return self('CreateVolume', name=name, capacity_range={'required_bytes': size},
                    volume_capabilities=[capability or mounted()], parameters=parameters,
                    **origin)['volume']

    def snapshot(self, name, volume):
        return self('CreateSnapshot', name=name, source_volume_id=volume)['snapshot']

    def expand(self, volume, size, **more):
        return self('ControllerExpandVolume', volume_id=volume,
                    capacity_range={'required_bytes': size}, **more)

    def stage(self, volume, staging, capability=None):
        return self('NodeStageVolume', volume_id=volume, staging_target_path=staging,
                    volume_capability=capability or mounted())

    def publish(self, volume, staging, target, capability=None, readonly=False):
        return self('NodePublishVolume', volume_id=volume, staging_target_path=staging,
                    target_path=target, volume_capability=capability or mounted(),
                    readonly=readonly)

    def unpublish(self, volume, target):
        return self('NodeUnpublishVolume', volume_id=volume, target_path=target)

    def unstage(self, volume, staging):
        return self('NodeUnstageVolume', volume_id=volume, staging_target_path=staging)


def refused(code, words, function, *args, **more):
    """The call fails with this code, and its message has these words."""
    try:
        function(*args, **more)
    except Failed as failure:
        if failure.code != code or words not in failure.message:
            raise AssertionError(f'expected {code} with {words!r}, but got {failure}') from None
    else:
        raise AssertionError(f'expected {code} with {words!r}, but the call has succeeded')


def attempt(function, *args):
    """Return False after a failure that a kubelet does not take for final."""
    try:
        function(*args)
    except Failed as failure:
        print(f'# {failure}', flush=True)
        if failure.code not in ('UNAVAILABLE', 'ABORTED'):
            raise
        return False
    return True


def _listed(value):
    if isinstance(value, dict):
        return {key: _listed(one) for key, one in value.items()}
    return [_listed(one) for one in value] if isinstance(value, (list, tuple)) else value


def _numbered(value, key=''):
    """JSON has numbers of 64 bits as text."""
    if isinstance(value, dict):
        return {name: _numbered(one, name) for name, one in value.items()}
    if isinstance(value, list):
        return [_numbered(one) for one in value]
    return int(value) if key.endswith('_bytes') or key in ('total', 'used', 'available') else value
