# SPDX-License-Identifier: GPL-2.0
# A claim, and a pod that adds a line to a file on it at each start.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: hello}
spec:
  storageClassName: raftblk
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Pod
metadata: {name: hello}
spec:
  terminationGracePeriodSeconds: 1
  volumes: [{name: data, persistentVolumeClaim: {claimName: hello}}]
  containers:
  - name: hello
    image: busybox:stable
    command: [sh, -c, "date >>/data/starts && sync /data/starts && exec sleep 2147483647"]
    volumeMounts: [{name: data, mountPath: /data}]
