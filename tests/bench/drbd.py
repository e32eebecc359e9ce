# SPDX-License-Identifier: GPL-2.0
"""DRBD 8.4 as the kernel has it, on a plain disk and on thin LVM."""

import contextlib
from collections.abc import Iterator

from rblab.disk import parse_size
from rblab.node import Node

import fio
from system import FORMATS, System
from thinpool import OnThinPool

# Large buffers, and the largest activity log: it covers 256 GiB.
CONF = '''global {{ usage-count no; }}
resource bench {{
    net {{
        protocol C;
        max-buffers 8000;
        max-epoch-size 8000;
        sndbuf-size 10M;
        rcvbuf-size 10M;
    }}
    disk {{ al-extents 65534; }}
    device /dev/drbd0;
    disk {backing};
    meta-disk internal;
    on n1 {{ address 10.0.0.1:7789; }}
    on n2 {{ address 10.0.0.2:7789; }}
}}
'''
LVM = 'env', 'DM_DISABLE_UDEV=1', 'lvm'         # no udev runs here
ROOM_FOR_EXTENTS = '--al-stripe-size-kB=320'


def read_balancing(workload: fio.Workload) -> str:
    """With one read at a time, least-pending would send each to the other machine."""
    return 'least-pending' if workload.depth > 1 and workload.is_raw else 'prefer-local'


class Drbd(System):
    """Two nodes and protocol C."""

    name, title, nodes = 'drbd', 'DRBD 8.4, 2 nodes', 2

    def adm(self, node: Node, *words: str) -> str:
        return node.run(['drbdadm', *words, 'bench'], timeout=60).out

    def backing(self) -> str:
        return self.lower

    def configure(self, node: Node) -> None:
        node.run('cat >/etc/drbd.conf && modprobe drbd', input=CONF.format(backing=self.backing()))

    def make(self) -> None:
        self.everywhere(self.make_node)
        self.connected()
        # Both disks are blank, so they are equal: skip the first resync.
        self.front.run('drbdadm new-current-uuid --clear-bitmap bench/0')
        self.primary()

    def make_node(self, node: Node) -> None:
        self.configure(node)
        node.run(['drbdmeta', '--force', '0', 'v08', self.backing(), 'internal', 'create-md',
                  ROOM_FOR_EXTENTS], timeout=60)
        self.adm(node, 'up')

    def up(self) -> None:
        self.everywhere(self.configure)
        self.everywhere(lambda node: self.adm(node, 'up'))
        self.connected()
        self.primary()

    def connected(self) -> None:
        self.lab.wait(lambda: self.adm(self.front, 'cstate').strip() == 'Connected', 60,
                      'DRBD to connect')

    def primary(self) -> None:
        self.lab.wait(self.level, 60, 'DRBD to be UpToDate on both nodes')
        self.adm(self.front, 'primary')

    def down(self) -> None:
        self.adm(self.front, 'secondary')
        self.everywhere(lambda node: self.adm(node, 'down'))

    def device(self) -> str:
        return '/dev/drbd0'

    def warm_up(self, device: str, size: str, offset: int) -> None:
        """The first write to each 4 MiB also goes to the activity log."""
        extents = fio.Workload('extents', '', 'rw=write:4092k bs=4k iodepth=32')
        fio.measure(self.front, device, extents, size, 600,
                    [f'--offset={offset}', f'--number_ios={(parse_size(size) >> 22) + 1}'])

    def tune(self, workload: fio.Workload) -> None:
        self.adm(self.front, 'disk-options', f'--read-balancing={read_balancing(workload)}')

    def level(self) -> bool:
        return self.adm(self.front, 'dstate').strip() == 'UpToDate/UpToDate'

    def version(self) -> str:
        line = self.front.run('head -n 1 /proc/drbd').out.split()
        return line[1] if len(line) > 1 else ''


class DrbdThin(OnThinPool, Drbd):
    """The same on a thin volume.  Its thin pool is like that of raftblk: it zeroes new chunks."""

    name, title, group = 'drbd-thin', 'DRBD 8.4 on thin LVM, 2 nodes', 'drbd'
    volume = 'usual'
    warm_area = None        # (size, offset) of the last warm_up()

    def lower_size(self) -> int:
        """Both halves, the copies after a snapshot, and the thin pool's metadata."""
        return 3 * self.half() + 4 * FORMATS

    def backing(self) -> str:
        return f'/dev/{self.group}/{self.volume}'

    def lvm(self, *words: str) -> None:
        self.everywhere(lambda node: node.run([*LVM, *words], timeout=300))

    def create_volume(self, size: int) -> None:
        """DRBD's bitmap takes a bit for each 4 KiB."""
        self.lvm('lvcreate', '--type=thin', f'--thinpool={self.group}/thin', '--name', self.volume,
                 f'--virtualsize={(size + (size >> 15) + FORMATS) >> 20}m')

    def make(self) -> None:
        self.everywhere(self.make_group)
        self.lvm('lvcreate', '--type=thin-pool', '--zero=y', '--discards=passdown', '--name=thin',
                 f'--chunksize={fio.CHUNK}b', f'--size={3 * self.half() >> 20}m',
                 f'--poolmetadatasize={FORMATS}b', self.group)
        self.create_volume(2 * self.half())
        self.everywhere(lambda node: node.run(
            ['blkdiscard', '-z', '-l', str(self.half()), self.backing()], timeout=600))
        super().make()

    def create_snapshot(self, name: str) -> None:
        self.lvm('lvcreate', '--snapshot', '--name', name, f'{self.group}/{self.volume}')

    def delete_snapshot(self, name: str) -> None:
        self.lvm('lvremove', '--yes', f'{self.group}/{name}')

    def warm_up(self, device: str, size: str, offset: int) -> None:
        """A discard goes to the activity log too, but takes no chunk."""
        self.warm_area = size, offset
        super().warm_up(device, size, offset)
        self.discard(self.half())

    @contextlib.contextmanager
    def other_volume(self, size: int) -> Iterator[None]:
        self.down()
        self.volume = 'new'
        self.create_volume(size)
        Drbd.make(self)
        self.discard(0)
        yield
        self.down()
        self.lvm('lvremove', '--yes', f'{self.group}/{self.volume}')
        del self.volume
        self.up()
        self.warm_up(self.device(), *self.warm_area)
