# SPDX-License-Identifier: GPL-2.0
"""The CSI driver in a machine, and a way from the host to its sockets."""

import contextlib
import os
import socket
import subprocess
import sys
import threading

from rblab import paths
from rblab.agent import NodeDown
from rblab.disk import copy_image, system_image

import _pool
from _common import expect
from _shards import logical_volumes

sys.path.insert(0, f'{paths.TOP}/tests/csi')

from client import Client  # noqa: E402

PACKAGES = ['python3-grpcio', 'python3-protobuf', 'xfsprogs', 'socat']
SOCKETS = ('/run/raftblk-csi/csi.sock', '/var/lib/kubelet/plugins_registry/raftblk.sock')
# What the kernel says when a machine has lost a volume that it has mounted.
LOST_SAYS = (r'^(\S+ error, dev|Buffer I/O error on dev(ice)?) raftblk', r'^EXT4-fs.*raftblk',
             r'^(JBD2: .*|Aborting journal on device )raftblk',
             r'^raftblk\d+ \(\S+\): node \d+ has taken over the volume; I/O fails here ')
# A machine without systemd has Debian on its second disk.
BORROW = ('export LD_LIBRARY_PATH=/debian/usr/lib/x86_64-linux-gnu '
          'PATH=$PATH:/debian/usr/bin:/debian/usr/sbin; ')


def install(node):
    """Put the files of the package raftblk-csi in place."""
    root = f'{node.folder}/csi'
    subprocess.run(['make', '-s', '-C', f'{paths.TOP}/userspace/csi', f'O={root}.build',
                    'PREFIX=/usr', f'DESTDIR={root}', 'install'], check=True)
    files = subprocess.run(['tar', '-c', '-C', root, '.'], check=True, capture_output=True).stdout
    node.run('tar -x -C /' if node.system else 'mkdir /csi && tar -x -C /csi', input=files)


def lend_debian(node):
    copy_image(system_image(*PACKAGES), node.disks[1].image)
    node.run('modprobe ext4; mkdir /debian && mount -t ext4 -o ro /dev/vdb /debian')


def start_bare(node):
    node.detach(f'{BORROW} echo $$ >/tmp/csi.pid; exec /debian/usr/bin/python3 -IB '
                '/csi/usr/share/raftblk-csi/driver >>/tmp/csi.log 2>&1')


def _forward(node, path, connection):
    def answer():
        with contextlib.suppress(OSError):
            while data := relay.read():
                connection.sendall(data)
            connection.shutdown(socket.SHUT_RDWR)

    with connection, contextlib.suppress(OSError, NodeDown):
        relay = node.spawn(f'{"" if node.system else BORROW} exec socat - UNIX-CONNECT:{path}')
        threading.Thread(target=answer, daemon=True).start()
        while data := connection.recv(65536):
            relay.write(data)
        relay.kill()


def _accept(node, path, listener):
    while True:
        threading.Thread(target=_forward, args=(node, path, listener.accept()[0]),
                         daemon=True).start()


def connect(node, files):
    """A client on the host, for this machine's driver.  files: the protocols' descriptors"""
    sockets = [f'{node.lab.sockets}/{node.name}.{os.path.basename(path)}' for path in SOCKETS]
    for path, here in zip(SOCKETS, sockets):
        listener = socket.create_server(here, family=socket.AF_UNIX)
        threading.Thread(target=_accept, args=(node, path, listener), daemon=True).start()
    return Client(sockets, files, timeout=300 * node.lab.patience())


def expect_nothing_left(lab, members):
    """No volume, logical volume, device or mount"""
    lab.wait(lambda: (_pool.catalog(members[0]) or {}).get('volumes') == [], 120, 'an empty pool',
             every=2)
    for node in members:
        expect(f'logical volumes of {node.name}', set(logical_volumes(node)), _pool.OWN)
    for node in lab:
        expect(f'devices of {node.name}', [one['name'] for one in node.status()], [_pool.POOL])
        expect(f'what {node.name} has mounted or attached', node.run(
            'grep raftblk[0-9] /proc/self/mountinfo; ls /etc/raftblk/*.attached',
            check=False).out, '')
