# SPDX-License-Identifier: GPL-2.0
"""What the driver says about itself, to the sidecars and to the kubelet."""

import logging

import csi_pb2 as csi
import registration_pb2 as registration
from version import VERSION

NAME = 'raftblk'


class Identity:
    def GetPluginInfo(self, request: csi.GetPluginInfoRequest) -> csi.GetPluginInfoResponse:
        return csi.GetPluginInfoResponse(name=NAME, vendor_version=VERSION)

    def GetPluginCapabilities(
            self, request: csi.GetPluginCapabilitiesRequest) -> csi.GetPluginCapabilitiesResponse:
        can = csi.PluginCapability
        return csi.GetPluginCapabilitiesResponse(capabilities=[
            can(service=can.Service(type=can.Service.CONTROLLER_SERVICE)),
            can(volume_expansion=can.VolumeExpansion(type=can.VolumeExpansion.ONLINE))])

    def Probe(self, request: csi.ProbeRequest) -> csi.ProbeResponse:
        """A restart of the driver would not help a pool that is down, so this does not look."""
        return csi.ProbeResponse()


class Registration:
    def GetInfo(self, request: registration.InfoRequest) -> registration.PluginInfo:
        """Without an endpoint, the kubelet goes on with the same socket."""
        return registration.PluginInfo(type='CSIPlugin', name=NAME, supported_versions=['1.0.0'])

    def NotifyRegistrationStatus(
            self, request: registration.RegistrationStatus
    ) -> registration.RegistrationStatusResponse:
        if request.plugin_registered:
            logging.info('the kubelet has registered the driver')
        else:
            logging.error('the kubelet has refused the driver: %s', request.error)
        return registration.RegistrationStatusResponse()
