# SPDX-License-Identifier: GPL-2.0
"""A stand-in for the sidecars and for the snapshot controller, which come only as images.

It handles claims with the rights that the manifest gives to the sidecars.
"""

import re

from client import Failed

SNAPSHOTS = 'apis/snapshot.storage.k8s.io/v1/namespaces/default/volumesnapshots'
CLAIMS = 'api/v1/namespaces/default/persistentvolumeclaims'
VOLUMES = 'api/v1/persistentvolumes'
MODES = {'ReadWriteOnce': 'SINGLE_NODE_WRITER', 'ReadWriteMany': 'MULTI_NODE_MULTI_WRITER'}


def define_snapshots(plane):
    group = 'snapshot.storage.k8s.io'
    for kind, plural, scope in (('VolumeSnapshot', 'volumesnapshots', 'Namespaced'),
                                ('VolumeSnapshotClass', 'volumesnapshotclasses', 'Cluster')):
        plane.call('apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
            'metadata': {'name': f'{plural}.{group}',
                         'annotations': {'api-approved.kubernetes.io': 'unapproved stand-in'}},
            'spec': {'group': group, 'scope': scope, 'names': {'kind': kind, 'plural': plural},
                     'versions': [{'name': 'v1', 'served': True, 'storage': True, 'schema': {
                         'openAPIV3Schema': {'type': 'object',
                                             'x-kubernetes-preserve-unknown-fields': True}}}]}})


def size_of(quantity):
    number, prefix, binary = re.fullmatch(r'(\d+)(?:([kKMG])(i)?)?', quantity).groups()
    return int(number) * (1024 if binary else 1000) ** ' KMG'.index((prefix or ' ').upper())


def capability(spec, filesystem):
    kind = {'block': {}} if spec['volumeMode'] == 'Block' else {'mount': {'fs_type': filesystem}}
    return {**kind, 'access_mode': {'mode': MODES[spec['accessModes'][0]]}}


class Sidecars:
    """csi: the driver on the machine where they run"""

    def __init__(self, plane, csi):
        self.plane, self.csi = plane, csi
        self.token = plane.call('api/v1/namespaces/raftblk/serviceaccounts/sidecars/token',
                                {'spec': {'expirationSeconds': 86400}})['status']['token']
        self.snapshots = {}     # name: id
        self.refused = {}       # name of a claim: why the driver is not asked

    def call(self, *args):
        return self.plane.call(*args, token=self.token)

    def step(self):
        """Do what is to be done.  What the driver refuses is tried again in the next step."""
        claims = {one['metadata']['name']: one for one in self.call(CLAIMS)['items']}
        volumes = {one['metadata']['name']: one for one in self.call(VOLUMES)['items']}
        of = {name: volumes.get(f'pvc-{one["metadata"]["uid"]}') for name, one in claims.items()}
        wanted = {one['metadata']['name']: one for one in self.call(SNAPSHOTS)['items']}
        tasks = [
            *((self.resize, claim, of[name]) if of[name] else (self.provision, claim, of)
              for name, claim in claims.items()),
            *((self.take, one, of) for name, one in wanted.items() if name not in self.snapshots),
            *((self.drop, name) for name in self.snapshots.keys() - wanted.keys()),
            *((self.delete, one) for one in volumes.values()
              if one['status']['phase'] == 'Released')]
        for task, *args in tasks:
            try:
                task(*args)
            except Failed as failure:
                if failure.code not in ('FAILED_PRECONDITION', 'ABORTED', 'UNAVAILABLE'):
                    raise
                self.plane.lab.say(f'{task.__name__} has to wait: {failure}')

    def find_source(self, source, volume_of):
        """Return its id and its size.  The real provisioner refuses a smaller claim."""
        if source['kind'] == 'VolumeSnapshot':
            listed, = self.csi('ListSnapshots',
                               snapshot_id=self.snapshots[source['name']])['entries']
            assert listed['snapshot']['ready_to_use']
            return listed['snapshot']['snapshot_id'], listed['snapshot']['size_bytes']
        spec = volume_of[source['name']]['spec']
        return spec['csi']['volumeHandle'], size_of(spec['capacity']['storage'])

    def provision(self, claim, volume_of):
        meta, spec = claim['metadata'], claim['spec']
        kind = self.call(f'apis/storage.k8s.io/v1/storageclasses/{spec["storageClassName"]}')
        filesystem = kind['parameters'].pop('csi.storage.k8s.io/fstype', '')
        name, source = f'pvc-{meta["uid"]}', spec.get('dataSource')
        size = size_of(spec['resources']['requests']['storage'])
        if source:
            source, least = self.find_source(source, volume_of)
            if size < least:
                self.refused[meta['name']] = f'{size} is less than the size {least} of {source}'
                return
        made = self.csi.create(name, size, capability(spec, filesystem), source,
                               **kind['parameters'])
        self.call(VOLUMES, {
            'metadata': {'name': name,
                         'annotations': {'pv.kubernetes.io/provisioned-by': kind['provisioner']}},
            'spec': {**{key: spec[key] for key in ('accessModes', 'volumeMode',
                                                   'storageClassName')},
                     'capacity': {'storage': str(made['capacity_bytes'])},
                     'persistentVolumeReclaimPolicy': kind['reclaimPolicy'],
                     'claimRef': {key: meta[key] for key in ('namespace', 'name', 'uid')},
                     'csi': {'driver': kind['provisioner'], 'volumeHandle': made['volume_id'],
                             'fsType': filesystem}}})

    def resize(self, claim, volume):
        """Only of a filesystem.  The kubelet does the rest."""
        wanted, spec = claim['spec']['resources']['requests'], volume['spec']
        if size_of(wanted['storage']) <= size_of(spec['capacity']['storage']):
            return
        grown = self.csi.expand(spec['csi']['volumeHandle'], size_of(wanted['storage']),
                                volume_capability=capability(spec, ''))
        assert grown['node_expansion_required']
        self.call(f'{CLAIMS}/{claim["metadata"]["name"]}/status', {'status': {
            'allocatedResources': wanted,
            'allocatedResourceStatuses': {'storage': 'NodeResizePending'}}}, 'PATCH')
        self.call(f'{VOLUMES}/{volume["metadata"]["name"]}',
                  {'spec': {'capacity': {'storage': str(grown['capacity_bytes'])}}}, 'PATCH')

    def take(self, snapshot, volume_of):
        meta = snapshot['metadata']
        volume = volume_of[snapshot['spec']['source']['persistentVolumeClaimName']]
        taken = self.csi.snapshot(f'snapshot-{meta["uid"]}', volume['spec']['csi']['volumeHandle'])
        self.snapshots[meta['name']] = taken['snapshot_id']

    def drop(self, name):
        self.csi('DeleteSnapshot', snapshot_id=self.snapshots[name])
        del self.snapshots[name]

    def delete(self, volume):
        self.csi('DeleteVolume', volume_id=volume['spec']['csi']['volumeHandle'])
        self.call(f'{VOLUMES}/{volume["metadata"]["name"]}', None, 'DELETE')
