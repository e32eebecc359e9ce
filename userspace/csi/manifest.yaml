# SPDX-License-Identifier: GPL-2.0
# All that Kubernetes needs for raftblk.  Documentation/kubernetes.md explains it.
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: raftblk}
spec:
  attachRequired: false     # the volume itself refuses a second writer
  fsGroupPolicy: File
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: raftblk}
provisioner: raftblk
allowVolumeExpansion: true
parameters:
  copies: "3"
  cache: writethrough
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: raftblk-xfs}
provisioner: raftblk
allowVolumeExpansion: true
parameters:
  copies: "3"
  cache: writethrough
  csi.storage.k8s.io/fstype: xfs
---
# Its claims get the pool's default number of copies.  Kubernetes lets no class change its
# parameters, so the two above keep theirs.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: raftblk-pool}
provisioner: raftblk
allowVolumeExpansion: true
parameters:
  cache: writethrough
---
# A pod needs this level to mount a directory of the host, which has the driver's socket.
apiVersion: v1
kind: Namespace
metadata:
  name: raftblk
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: sidecars, namespace: raftblk}
---
# The sidecars get no right to secrets or pods.  WaitForFirstConsumer needs that to nodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: raftblk-sidecars}
rules:
- {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, patch, delete]}
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, update]}
- {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
- {apiGroups: [""], resources: [events], verbs: [create, update, patch]}
- {apiGroups: [""], resources: [nodes], verbs: [get]}
- {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list, watch]}
- {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
- {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [get, list, watch]}
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshotcontents]
  verbs: [get, list, watch, update, patch]
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshotcontents/status]
  verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: raftblk-sidecars}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: raftblk-sidecars}
subjects: [{kind: ServiceAccount, name: sidecars, namespace: raftblk}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: elections, namespace: raftblk}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: elections, namespace: raftblk}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: elections}
subjects: [{kind: ServiceAccount, name: sidecars, namespace: raftblk}]
---
# They turn claims and snapshots into calls of the driver, on a machine that has disks.
apiVersion: apps/v1
kind: Deployment
metadata: {name: sidecars, namespace: raftblk}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {app: raftblk-sidecars}}
  template:
    metadata: {labels: {app: raftblk-sidecars}}
    spec:
      serviceAccountName: sidecars
      nodeSelector: {raftblk/disks: "yes"}
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {app: raftblk-sidecars}}
      volumes:
      - {name: socket, hostPath: {path: /run/raftblk-csi, type: Directory}}
      containers:
      - name: provisioner
        image: registry.k8s.io/sig-storage/csi-provisioner:v5.2.0
        args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=5m, --worker-threads=4]
        volumeMounts: &socket [{name: socket, mountPath: /csi, readOnly: true}]
        # Only root may use the socket.
        securityContext: &confined
          runAsUser: 0
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
      - name: resizer
        image: registry.k8s.io/sig-storage/csi-resizer:v1.13.2
        args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=5m, --workers=4,
               --handle-volume-inuse-error=false]
        volumeMounts: *socket
        securityContext: *confined
      - name: snapshotter
        image: registry.k8s.io/sig-storage/csi-snapshotter:v8.2.1
        args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=5m, --worker-threads=1]
        volumeMounts: *socket
        securityContext: *confined
---
# This comes last, because a cluster without the snapshot controller does not know the kind.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: raftblk}
driver: raftblk
deletionPolicy: Delete
