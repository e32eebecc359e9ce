# SPDX-License-Identifier: GPL-2.0
"""The CSI driver of raftblk.  It keeps no state, and no I/O of a pod goes through it."""

import argparse
import fcntl
import logging
import os
import signal
import sys
import threading

import csi_pb2 as csi
import leftovers
import registration_pb2 as registration
from controller import Controller
from identity import NAME, Identity, Registration
from node import Node
from server import Server
from version import VERSION

GRACE_SECONDS = 30


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog='raftblk-csi', description=__doc__)
    parser.add_argument('--version', action='version', version=f'%(prog)s {VERSION}')
    parser.add_argument('--kubelet-dir', default='/var/lib/kubelet', metavar='DIR',
                        help="the kubelet's --root-dir; default: %(default)s")
    parser.add_argument('--run-dir', default='/run/raftblk-csi', metavar='DIR',
                        help='where the sidecars find csi.sock; default: %(default)s')
    return parser.parse_args()


def be_alone(folder: str) -> None:
    """A second driver would take the sockets, and not know which calls are under way."""
    os.makedirs(folder, 0o700, exist_ok=True)
    try:
        fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise OSError(f'another driver uses {folder}') from error


def listen(kubelet_dir: str, run_dir: str) -> list[Server]:
    """The sidecars get a socket of their own, so that they cannot mount anything on the host."""
    be_alone(run_dir)
    return [Server(f'{run_dir}/csi.sock', (csi, Identity()), (csi, Controller())),
            Server(f'{kubelet_dir}/plugins_registry/{NAME}.sock', (registration, Registration()),
                   (csi, Identity()), (csi, Node()))]


def main() -> None:
    args = arguments()
    logging.basicConfig(format='%(message)s', level=logging.INFO)
    ending = threading.Event()
    for number in signal.SIGTERM, signal.SIGINT:
        signal.signal(number, lambda number, frame: ending.set())
    try:
        servers = listen(os.path.abspath(args.kubelet_dir), os.path.abspath(args.run_dir))
    except OSError as error:
        sys.exit(f'raftblk-csi: {error}')
    for server in servers:
        server.start()
    logging.info('raftblk-csi %s listens', VERSION)
    threading.Thread(target=leftovers.detach, daemon=True).start()
    while not ending.wait(1):       # another thread may get the signal, and not wake this one
        pass
    for ended in [server.stop(GRACE_SECONDS) for server in servers]:
        ended.wait(GRACE_SECONDS)
    os._exit(0)     # Python would wait for calls that hang


if __name__ == '__main__':
    main()
