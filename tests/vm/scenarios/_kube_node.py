# SPDX-License-Identifier: GPL-2.0
"""A machine with containerd, a kubelet and the driver.  It reaches only the API server."""

import hashlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import time

from _kube_plane import SERVER, write

IMAGE = 'busybox:stable'
TOOLS = ('sh', 'sleep', 'sync', 'date', 'tail', 'cut', 'dd', 'grep', 'cat')

CONTAINERD = f'''version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{IMAGE}"
disable_apparmor = true
containerd.snapshotter = "native"
cni = {{ bin_dir = "/kube/cni", conf_dir = "/kube/cni" }}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {{ SystemdCgroup = true }}
'''
# The pods need no network, but containerd wants to hear of an address.
NETWORK = {'cniVersion': '0.3.1', 'name': 'none', 'plugins': [{'type': 'loopback'}]}
NO_NETWORK = '''#!/bin/sh
cat >/dev/null
echo '{"cniVersion": "0.3.1", "interfaces": [{"name": "'$CNI_IFNAME'", "sandbox": "none"}],
       "ips": [{"version": "4", "interface": 0, "address": "10.244.0.2/24"}]}'
'''
KUBELET = {'apiVersion': 'kubelet.config.k8s.io/v1beta1', 'kind': 'KubeletConfiguration',
           'cgroupDriver': 'systemd', 'enableServer': False, 'healthzPort': 0, 'resolvConf': '',
           'containerRuntimeEndpoint': 'unix:///run/containerd/containerd.sock',
           'makeIPTablesUtilChains': False,
           'evictionHard': {'memory.available': '10Mi'}, 'imageGCHighThresholdPercent': 100,
           'address': '127.0.0.1', 'readOnlyPort': 10255,
           # The machine's clock is slow, and that of the control plane is not.
           'nodeLeaseDurationSeconds': 20, 'syncFrequency': '20s', 'volumeStatsAggPeriod': '20s'}


def tar_of(files, links=()):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode='w') as tar:
        for name, data in files.items():
            info = tarfile.TarInfo(name)
            info.size, info.mode = len(data), 0o755
            tar.addfile(info, io.BytesIO(data))
        for name in links:
            info = tarfile.TarInfo(name)
            info.type, info.linkname = tarfile.SYMTYPE, 'busybox'
            tar.addfile(info)
    return out.getvalue()


def make_image(path):
    """Debian's static busybox.  It serves as the sandbox, too."""
    with open('/bin/busybox', 'rb') as source:
        layer = tar_of({'bin/busybox': source.read()}, [f'bin/{name}' for name in TOOLS])
    config = {'architecture': 'amd64', 'os': 'linux',
              'config': {'Cmd': ['sleep', '99999'], 'Env': ['PATH=/bin']},
              'rootfs': {'type': 'layers',
                         'diff_ids': [f'sha256:{hashlib.sha256(layer).hexdigest()}']}}
    manifest = [{'Config': 'config.json', 'RepoTags': [IMAGE], 'Layers': ['layer.tar']}]
    with open(path, 'wb') as out:
        out.write(tar_of({'layer.tar': layer, 'config.json': json.dumps(config).encode(),
                          'manifest.json': json.dumps(manifest).encode()}))


def equip(node, plane):
    """Put what it needs on its second disk."""
    folder = f'{plane.folder}/{node.name}'
    for name, content in {'containerd.toml': CONTAINERD, 'cni/none.conflist': NETWORK,
                          'cni/loopback': NO_NETWORK, 'kubelet.json': KUBELET,
                          'kubeconfig': plane.kubeconfig(f'{SERVER}:6443')}.items():
        write(f'{folder}/{name}', content)
    os.chmod(f'{folder}/cni/loopback', 0o755)
    make_image(f'{folder}/image.tar')
    shutil.copy(f'{plane.programs}/kubelet', folder)
    subprocess.run(['/sbin/mke2fs', '-qF', '-t', 'ext4', '-d', folder, node.disks[1].image],
                   check=True)
    shutil.rmtree(folder)


def start(node, plane):
    """After each boot.  The machine's clock must not be behind the server's certificate."""
    way = f'tcp:{SERVER}:6443-cmd:/bin/busybox nc 127.0.0.1 {plane.port}'
    node.monitor('netdev_add', type='user', id='api', restrict=True, ipv4=True, ipv6=False,
                 guestfwd=[{'str': way}])
    node.monitor('device_add', driver='virtio-net-pci', netdev='api', romfile='')
    node.run(f'''set -e; date -s @{time.time():.0f}; mkdir -p /kube; mount -o ro /dev/vdb /kube
        until [ -e /sys/class/net/eth1 ]; do sleep 0.2; done
        ip address add 10.0.2.15/24 dev eth1; ip link set eth1 up
        systemd-run -q -u runtime -p Type=notify -p TimeoutStartSec=900 -p Delegate=yes \\
            -p KillMode=process containerd --config /kube/containerd.toml
        ctr -n k8s.io images import --snapshotter native /kube/image.tar
        systemd-run -q -u kubelet /kube/kubelet --config /kube/kubelet.json \\
            --kubeconfig /kube/kubeconfig --node-ip {node.address}''', timeout=200)


def plug(node, up):
    """Its link to the API server"""
    node.monitor('human-monitor-command',
                 **{'command-line': f'set_link api {"on" if up else "off"}'})


def metrics(node):
    return node.run('socat -t 600 - TCP:127.0.0.1:10255,shut-none',
                    input='GET /metrics HTTP/1.0\r\n\r\n').out
