# SPDX-License-Identifier: GPL-2.0
"""Nodes that play Proxmox VE: they call the real plugin, and run real guests with QEMU."""

import json
import shlex
import subprocess
import sys

from rblab import paths

import _pool
from _common import each
from migration import CONSOLE, Guest, build_image

sys.path.insert(0, f'{paths.TOP}/tests/proxmox')

from storage import DAEMON, Storage, install  # noqa: E402

PORT = 60000
QEMU = ('qemu-system-x86_64 -nodefaults -display none -accel tcg,tb-size=8 -m 8M -monitor stdio '
        f'-chardev file,id=console,path={CONSOLE},append=on -serial chardev:console '
        '-device virtio-blk-pci,drive=disk,werror=stop,rerror=stop -blockdev ')


def blockdev(path):
    """Without auto-read-only, so QEMU opens the disk for writing from its start."""
    both = {'cache': {'direct': True, 'no-flush': False}, 'read-only': False}
    return json.dumps({'driver': 'raw', 'node-name': 'disk', **both,
                       'file': {'driver': 'host_device', 'filename': path, **both}})


class Host:
    def __init__(self, node, guest):
        self.node, self.name, self.guest = node, node.name, guest
        self.pve = self.qemu = None

    def install(self):
        root = f'{self.node.folder}/proxmox'
        install(root)
        self.node.run('mkdir /pve && tar -x -C /pve && /pve/usr/share/raftblk-proxmox/lvm-filter '
                      f'add && mkdir -p $(dirname {CONSOLE}) && sync -f /', timeout=120,
                      input=subprocess.check_output(['tar', '-c', '-C', root, '.']))
        self.boot()

    def boot(self):
        self.start_daemon()
        self.guest.listen(self.node)

    def start_daemon(self):
        daemon = self.node.spawn(f'exec {DAEMON.format("/pve")}')
        answers = daemon.lines(300 * self.node.lab.patience())

        def exchange(line):
            daemon.write(line)
            return next(answers, None) or daemon.wait(10, check=True)
        self.pve = Storage(exchange)

    def second(self):
        """Another worker of Proxmox on this node"""
        other = Host(self.node, self.guest)
        other.start_daemon()
        return other

    def start(self, disk, source=None, state=None):
        """source: the host from which the guest is to come; state: a device with its RAM"""
        incoming = f'tcp:0.0.0.0:{PORT}' if source else f'"exec:cat {state}"' if state else ''
        self.pve.activate_volume(disk, migrated_from=source and source.name)
        self.qemu = self.node.spawn(f'exec {QEMU} {shlex.quote(blockdev(self.pve.path(disk)))}'
                                    + f' -incoming {incoming}' * bool(incoming))
        self.ask('info status', 'VM status')

    def ask(self, command, answer):
        """Repeat a command of QEMU's monitor until it gives this answer."""
        before = len(self.qemu.out)

        def answered():
            if self.qemu.ended():
                raise GuestEnded(self.qemu.err)
            self.qemu.write(f'{command}\n')
            return answer in self.qemu.out[before:]
        self.node.lab.wait(answered, 120, f'QEMU on {self.name} to say {answer}', every=1)

    def stop(self, disk, wait=True):
        self.qemu.kill(15)
        if wait:
            self.qemu.wait(60 * self.node.lab.patience())
        self.pve.deactivate_volume(disk)

    def migrate(self, disk, target):
        target.start(disk, source=self)
        self.qemu.write(f'migrate -d tcp:{target.node.address}:{PORT}\n')
        self.ask('info status', 'postmigrate')
        self.stop(disk)
        self.guest.writes_on(target.node)

    def dies(self):
        self.node.run('sync -f /')
        self.node.kill()

    def returns(self, disk):
        """The disk is activated at once, as for a guest that starts at boot."""
        self.node.start()
        self.boot()
        self.pve.activate_volume(disk)
        _pool.await_ok(self.node.lab, self.node)


class GuestEnded(Exception):
    pass


def form(lab):
    """Return the hosts.  A machine without systemd is only the pool's witness."""
    nodes = [node for node in lab if node.system]
    _pool.form_with_systemd(lab, *nodes)
    for node in lab:
        if not node.system:
            _pool.add_witness(node, nodes[0])
    guest = Guest(lab)
    hosts = [Host(node, guest) for node in nodes]
    each(hosts, Host.install)
    hosts[0].pve.on_add_hook()
    return hosts


def new_disk(host, vmid):
    """With the guest's system on it"""
    disk = host.pve.alloc_image(vmid, 'raw', None, 32 << 10)
    host.pve.activate_volume(disk)
    with open(build_image(host.node.lab), 'rb') as image:
        host.node.run(['dd', f'of={host.pve.path(disk)}', 'conv=fsync'], input=image.read())
    return disk
