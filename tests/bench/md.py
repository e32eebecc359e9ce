# SPDX-License-Identifier: GPL-2.0
"""md RAID 1 over the own disk and two NVMe/TCP targets."""

from rblab.node import Node

from system import System

NVME_TARGET = '''set -e
modprobe nvmet-tcp
[ -d /sys/kernel/config/nvmet ] || mount -t configfs none /sys/kernel/config
cd /sys/kernel/config/nvmet
mkdir -p subsystems/{name}/namespaces/1 ports/{port}
cd subsystems/{name}
echo 1 >attr_allow_any_host
printf {lower} >namespaces/1/device_path
echo 1 >namespaces/1/enable
cd ../../ports/{port}
echo tcp >addr_trtype
echo ipv4 >addr_adrfam
echo {address} >addr_traddr
echo 4420 >addr_trsvcid
ln -s /sys/kernel/config/nvmet/subsystems/{name} subsystems/{name}
'''
NVME_CONNECT = 'echo transport=tcp,traddr={address},trsvcid=4420,nqn={name} >/dev/nvme-fabrics'
NVME_DISCONNECT = 'for one in /sys/class/nvme/nvme*; do echo 1 >$one/delete_controller; done'
# A target always claims a volatile cache, so each fsync would cost a round trip for nothing.
NVME_CACHE = '''for queue in /sys/block/nvme*/queue; do
    cat /sys/block/{disk}/queue/write_cache >$queue/write_cache
done'''

WIREGUARD = '''set -e
modprobe wireguard
ip link add wg0 type wireguard
wg genkey | wg set wg0 listen-port 51820 private-key /dev/fd/0
ip address add {address}/24 dev wg0
ip link set wg0 up
wg show wg0 public-key
'''


class Md(System):
    """It reads from all three disks, and has no bitmap, because they are below 100 GB."""

    name, title, nodes = 'md', 'md over NVMe/TCP, 3 copies', 3
    port = 1                # its number in the configuration of the targets

    def address(self, node: Node) -> str:
        return node.address

    def target(self, node: Node) -> dict[str, str]:
        return {'name': f'{self.name}-{node.name}', 'address': self.address(node)}

    def mdadm(self, *words: str) -> None:
        self.front.run(['env', 'MDADM_NO_UDEV=1', 'mdadm', *words])

    def make(self) -> None:
        self.everywhere(self.make_node)
        self.mdadm('--create', self.device(), '--run', '--level=1', '--raid-devices=3',
                   '--assume-clean', self.lower, *self.connect())

    def make_node(self, node: Node) -> None:
        if node is self.front:
            node.run('modprobe raid1 && modprobe nvme-tcp')
        else:
            node.run(NVME_TARGET.format(**self.target(node), port=self.port, lower=self.lower))

    def connect(self) -> list[str]:
        """Return the devices of the targets."""
        for node in self.members[1:]:
            self.front.run(NVME_CONNECT.format(**self.target(node)))
        self.lab.wait(lambda: len(self.targets()) == self.nodes - 1, 30, 'the NVMe targets')
        if self.front.run(f'test -e /sys/block/{self.disk()}/cache_type', check=False).rc == 0:
            self.front.run(NVME_CACHE.format(disk=self.disk()))
        return self.targets()

    def disk(self) -> str:
        """The name of the lower device.  All members have the same kind."""
        return self.lower.removeprefix('/dev/')

    def targets(self) -> list[str]:
        return self.front.run('ls /dev/nvme*n1', check=False).out.split()

    def up(self) -> None:
        self.mdadm('--assemble', self.device(), self.lower, *self.connect())

    def down(self) -> None:
        self.mdadm('--stop', self.device())
        self.front.run(NVME_DISCONNECT)

    def device(self) -> str:
        return '/dev/md0'

    def level(self) -> bool:
        state = self.front.run('cd /sys/block/md0/md && cat degraded sync_action').out
        return state.split() == ['0', 'idle']

    def version(self) -> str:
        return self.lab.kernel.release


class MdWireguard(Md):
    """The same through WireGuard: the peer that encrypts too."""

    name, title, port = 'md-wg', 'md over NVMe/TCP over WireGuard, 3 copies', 2

    def address(self, node: Node) -> str:
        return f'10.0.1.{node.number}'

    def make_tunnel(self) -> None:
        keys = {node: node.run(WIREGUARD.format(address=self.address(node))).out.strip()
                for node in self.members}
        for other in self.members[1:]:
            for node, peer in (self.front, other), (other, self.front):
                node.run(['wg', 'set', 'wg0', 'peer', keys[peer], 'allowed-ips', self.address(peer),
                          'endpoint', f'{peer.address}:51820'])

    def make(self) -> None:
        self.make_tunnel()
        super().make()

    def up(self) -> None:
        self.make_tunnel()
        super().up()

    def down(self) -> None:
        """Even an idle WireGuard has work each second."""
        super().down()
        self.everywhere(lambda node: node.run('ip link delete wg0'))
