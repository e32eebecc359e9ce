# SPDX-License-Identifier: GPL-2.0
"""What is measured: each system has a lower device of its own on every machine.

All are made at the beginning.  Then only one at a time is up, so that the
heartbeats of the others cost nobody anything.
"""

import contextlib
import time

from rblab import thin
from rblab.disk import parse_size
from rblab.lab import Together

import fio

FORMATS = 16 << 20          # room for superblocks and the like
SPARE_SLOTS = 144 << 20     # room for `--large-writes once`

DRBD_CONF = '''global {{ usage-count no; }}
resource bench {{
	net {{ protocol C; }}
	device /dev/drbd0;
	disk {lower};
	meta-disk internal;
	on n1 {{ address 10.0.0.1:7789; }}
	on n2 {{ address 10.0.0.2:7789; }}
}}
'''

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

WIREGUARD = '''set -e
modprobe wireguard
ip link add wg0 type wireguard
wg genkey | wg set wg0 listen-port 51820 private-key /dev/fd/0
ip address add {address}/24 dev wg0
ip link set wg0 up
wg show wg0 public-key
'''


class System:
    """A block device on n1, under a name, made of the members' lower devices."""

    name = title = ''
    nodes = 1               # how many machines take part
    cache_bytes = 0         # so many writes complete before any has to wait

    def __init__(self, sizes):
        self.sizes = sizes
        self.lab = self.lower = self.holder = None

    def lower_size(self):
        """Bytes that its lower devices need."""
        return parse_size(self.sizes['size']) + FORMATS

    def use(self, lab, lower):
        self.lab, self.lower = lab, lower

    @property
    def members(self):
        return [self.lab.node(number) for number in range(1, self.nodes + 1)]

    @property
    def front(self):
        """The machine fio runs on."""
        return self.lab.node(1)

    def everywhere(self, function):
        """Call function(node) on all members at the same time."""
        Together([lambda node=node: function(node) for node in self.members]).join()

    def make(self):
        """Format the lower devices; leaves the system up."""

    def up(self):
        """Bring it up again."""

    def down(self):
        """Take it down."""

    def device(self):
        """The path of the device on n1."""
        return self.lower

    def level(self):
        """Do all members have everything that was written?"""
        return True

    def batch(self):
        """The bytes of writes that it gathers, and then writes a second time."""
        return 0

    def warm_up(self, device, size, offset):
        """After a start, do what the first minutes of use would do to the working area."""

    @contextlib.contextmanager
    def area(self, workload, offset):
        """Inside, the working area is as the workload needs it.  Yield where it begins."""
        yield offset

    def drain(self, device):
        """Wait for writes that have completed, but not left the memory of n1."""

    def written(self):
        """Bytes that n1 has written to its lower device, if the system says so."""
        return 0

    def version(self):
        return ''

    def start(self, make=False):
        """Up, and held open as by a mounted filesystem; return the device."""
        if make:
            self.make()
        else:
            self.up()
        device = self.device()
        self.holder = self.front.spawn(f'exec 9<>{device} && echo open && cat')
        if not self.holder.read(90):
            raise OSError(f'{device} cannot be opened: {self.holder.wait(5, False).err.strip()}')
        self.wait_level()
        return device

    def settle(self):
        """Wait until no work from before is left."""
        time.sleep(1)
        self.wait_level()

    def wait_level(self):
        self.lab.wait(self.level, 120, f'{self.name}: all members to be level', 0.1)

    def stop(self):
        if self.holder:
            self.holder.close_stdin()
            self.holder.wait(60)
            self.holder = None
        self.wait_level()
        self.down()


class Bare(System):
    """The lower device itself, on one machine: the roof."""

    name, title = 'bare', 'bare device'


class Drbd(System):
    """DRBD 8.4 as the kernel has it: two nodes, protocol C, all else default."""

    name, title, nodes = 'drbd', 'DRBD 8.4, 2 nodes', 2

    def adm(self, node, *words):
        return node.run(['drbdadm', *words, 'bench'], timeout=60).out

    def make(self):
        self.everywhere(self.make_node)
        self.connected()
        # Both disks are blank, so they are equal: skip the first resync.
        self.front.run('drbdadm new-current-uuid --clear-bitmap bench/0')
        self.primary()

    def make_node(self, node):
        node.run('cat >/etc/drbd.conf', input=DRBD_CONF.format(lower=self.lower))
        node.run('modprobe drbd')
        self.adm(node, '--', '--force', 'create-md')
        self.adm(node, 'up')

    def up(self):
        self.everywhere(lambda node: self.adm(node, 'up'))
        self.connected()
        self.primary()

    def connected(self):
        self.lab.wait(lambda: self.adm(self.front, 'cstate').strip() == 'Connected', 60,
                      'DRBD to connect')

    def primary(self):
        self.lab.wait(self.level, 60, 'DRBD to be UpToDate on both nodes')
        self.adm(self.front, 'primary')

    def down(self):
        self.adm(self.front, 'secondary')
        self.everywhere(lambda node: self.adm(node, 'down'))

    def device(self):
        return '/dev/drbd0'

    def warm_up(self, device, size, offset):
        """The first write to each 4 MiB also goes to the activity log."""
        extents = fio.Workload('extents', '', 'rw=write:4092k bs=4k iodepth=32')
        fio.measure(self.front, device, extents, size, 600,
                    [f'--offset={offset}', f'--number_ios={(parse_size(size) >> 22) + 1}'])

    def level(self):
        return self.adm(self.front, 'dstate').strip() == 'UpToDate/UpToDate'

    def version(self):
        line = self.front.run('head -n 1 /proc/drbd').out.split()
        return line[1] if len(line) > 1 else ''


class Md(System):
    """md RAID 1 over the own disk and two NVMe/TCP targets.  All is default.

    So it reads from all three, and has no bitmap, because the disks are below 100 GB.
    """

    name, title, nodes = 'md', 'md over NVMe/TCP, 3 copies', 3
    port = 1                # its number in the configuration of the targets

    def address(self, node):
        return node.address

    def target(self, node):
        return {'name': f'{self.name}-{node.name}', 'address': self.address(node)}

    def mdadm(self, *words):
        self.front.run(['env', 'MDADM_NO_UDEV=1', 'mdadm', *words])

    def make(self):
        self.everywhere(self.make_node)
        self.mdadm('--create', self.device(), '--run', '--level=1', '--raid-devices=3',
                   '--assume-clean', self.lower, *self.connect())

    def make_node(self, node):
        if node is self.front:
            node.run('modprobe raid1 && modprobe nvme-tcp')
        else:
            node.run(NVME_TARGET.format(**self.target(node), port=self.port, lower=self.lower))

    def connect(self):
        """Return the devices of the targets."""
        for node in self.members[1:]:
            self.front.run(NVME_CONNECT.format(**self.target(node)))
        self.lab.wait(lambda: len(self.targets()) == self.nodes - 1, 30, 'the NVMe targets')
        return self.targets()

    def targets(self):
        return self.front.run('ls /dev/nvme*n1', check=False).out.split()

    def up(self):
        self.mdadm('--assemble', self.device(), self.lower, *self.connect())

    def down(self):
        self.mdadm('--stop', self.device())
        self.front.run(NVME_DISCONNECT)

    def device(self):
        return '/dev/md0'

    def level(self):
        state = self.front.run('cd /sys/block/md0/md && cat degraded sync_action').out
        return state.split() == ['0', 'idle']

    def version(self):
        return self.lab.kernel.release


class MdWireguard(Md):
    """The same through WireGuard: the peer that encrypts too."""

    name, title, port = 'md-wg', 'md over NVMe/TCP over WireGuard, 3 copies', 2

    def address(self, node):
        return f'10.0.1.{node.number}'

    def make_tunnel(self):
        keys = {node: node.run(WIREGUARD.format(address=self.address(node))).out.strip()
                for node in self.members}
        for other in self.members[1:]:
            for node, peer in (self.front, other), (other, self.front):
                node.run(['wg', 'set', 'wg0', 'peer', keys[peer], 'allowed-ips', self.address(peer),
                          'endpoint', f'{peer.address}:51820'])

    def make(self):
        self.make_tunnel()
        super().make()

    def up(self):
        self.make_tunnel()
        super().up()

    def down(self):
        """Even an idle WireGuard has work each second."""
        super().down()
        self.everywhere(lambda node: node.run('ip link delete wg0'))


class Raftblk(System):
    """raftblk with default settings, but without encryption, as DRBD runs."""

    settings = ['encrypt=off']

    def lower_size(self):
        return super().lower_size() + parse_size(self.sizes['log']) + SPARE_SLOTS

    def layout(self):
        """What an SSD gets by default.  The lab's disks claim to rotate."""
        known = '--large-writes' in self.front.raftblk('help', 'create').out
        return ['--large-writes', 'once'] if known else []

    def creating(self):
        """What `create` is told about the storage."""
        return [*self.joining(), '--log-size', self.sizes['log'], '--assume-zero']

    def joining(self):
        return [self.lower, *self.layout()]

    def make_node(self, node):
        node.run('! grep -qw aes /proc/cpuinfo || modprobe aesni_intel')        # as udev does
        node.load()

    def make(self):
        self.everywhere(self.make_node)
        first = self.front
        first.raftblk('create', self.name, *self.creating(), '--addr', first.address,
                      '--size', self.sizes['size'], timeout=300)
        token = first.raftblk('token', self.name).out.strip()
        for node in self.members[1:]:
            node.raftblk('join', first.name, *self.joining(), '--addr', node.address,
                         '--token', token, timeout=300)
        self.lab.wait(self.all_vote, 60, f'{self.name}: all members to vote')
        for setting in self.settings:
            first.raftblk('set', self.name, setting)

    def up(self):
        self.everywhere(lambda node: node.raftblk('up', self.lower, timeout=120))

    def down(self):
        """Take the leader down last, so that there is no election in between."""
        for node in reversed(self.members):
            node.raftblk('down', self.name, timeout=120)

    def device(self):
        return f'/dev/raftblk{self.status()["minor"]}'

    def status(self, node=None):
        return (node or self.front).status(self.name)

    def all_vote(self):
        return [m['part'] for m in self.status()['members']] == ['voter'] * self.nodes

    def batch(self):
        """As raftblk_batch_bytes() has it."""
        return min(parse_size(self.sizes['log']) // 8, 8 << 20)

    def level(self, members=None):
        """n1 leads, and every member has applied the last entry."""
        states = [self.status(node) for node in members or self.members]
        return (states[0]['role'] == 'leader' and not any(one.get('catchup') for one in states)
                and {state['applied'] for state in states} == {states[0]['last']})

    def written(self):
        """The log and the data area; checkpoints are too few to matter."""
        stats = self.status()['stats']
        return stats['log_write_bytes'] + stats['apply_bytes']

    def version(self):
        return self.front.run('cat /sys/module/raftblk/srcversion', check=False).out.strip()


class Raftblk3(Raftblk):
    """Three members: two of three logs make a write durable."""

    name, title, nodes = 'raftblk3', 'raftblk, 3 members', 3


class Raftblk2(Raftblk):
    """Two members: both logs have to have it, as with DRBD."""

    name, title, nodes = 'raftblk2', 'raftblk, 2 members', 2


class Raftblk3Encrypted(Raftblk3):
    """The same as a new volume has it."""

    name, title, settings = 'encrypted3', 'raftblk, 3 members, encrypted', []


class Raftblk3Cached(Raftblk3):
    """A new volume with a write cache."""

    name, title = 'cached3', 'raftblk, 3 members, encrypted, with the cache'
    settings = ['cache=writeback']
    cache_bytes = 32 << 20

    def drain(self, device):
        self.front.run(['sync', device])


class Raftblk3Sharded(Raftblk3):
    """A new volume with four shards.  Each machine has a copy of each."""

    name, title, settings = 'shards3', 'raftblk, 3 members, encrypted, 4 shards', []
    shards = 4

    def creating(self):
        return [*self.joining(), '--shards', str(self.shards), '--copies', str(self.nodes),
                '--log-size', str(parse_size(self.sizes['log']) // self.shards)]

    def joining(self):
        return ['--vg', self.name]

    def make_node(self, node):
        super().make_node(node)
        node.run(['lvm', 'vgcreate', '--physicalextentsize', '1M', self.name, self.lower])

    def up(self):
        self.everywhere(lambda node: node.raftblk('up', self.name, timeout=120))

    def attract_leaders(self, device):
        """A leader moves to the machine that keeps writing, so write for a while."""
        fio.run(self.front, device, fio.named('randwrite-qd1'), self.sizes['size'], 3)

    def start(self, make=False):
        device = super().start(make)
        if not make:
            self.attract_leaders(device)
        return device

    def level(self):
        """The status does not say how far a shard has applied its log."""
        return all(group['good_copies'] == self.nodes for group in self.status()['groups'])

    def written(self):
        return 0


class Raftblk3Pooled(Raftblk3):
    """A new volume in a pool.  Its first half has all its blocks, and its second half none."""

    name, title, settings = 'pooled3', 'raftblk, 3 members, encrypted, in a pool', []
    pool = 'bench'
    has_slots = False       # the spare slots have their blocks too

    def lower_size(self):
        return super().lower_size() * 2 + self.half() * 2

    def half(self):
        return parse_size(self.sizes['size'])

    def make_node(self, node):
        super().make_node(node)
        thin.install(node)
        node.run(['lvm', 'vgcreate', '--physicalextentsize', '1M', self.pool, self.lower])

    def tend(self, node):
        node.detach(f'exec raftblk tend {self.pool} >/dev/null 2>&1')

    def make(self):
        self.everywhere(self.make_node)
        first = self.front
        first.raftblk('create', self.pool, '--pool', '--vg', self.pool, '--addr', first.address,
                      timeout=300)
        token = first.raftblk('token', self.pool).out.strip()
        for node in self.members[1:]:
            node.raftblk('join', first.name, '--vg', self.pool, '--addr', node.address,
                         '--token', token, timeout=300)
        self.everywhere(self.tend)
        first.raftblk('create', f'{self.pool}/{self.name}', '--size', str(2 * self.half()),
                      '--log-size', self.sizes['log'], *self.layout(), timeout=300)
        for node in self.members:
            node.raftblk('attach', f'{self.pool}/{self.name}', timeout=120)
        first.run(['blkdiscard', '-z', '-l', str(self.half()), self.device()], timeout=600)
        self.fill('60k', parse_size(self.sizes['log']), 0)      # too small for the spare slots

    def fill(self, block, total, offset):
        fio.measure(self.front, self.device(),
                    fio.Workload('fill', '', f'rw=write bs={block} iodepth=8'),
                    self.half() - offset, 600, [f'--offset={offset}', f'--io_size={total}'])

    @contextlib.contextmanager
    def area(self, workload, offset):
        snapshot = f'{self.pool}/{self.name}@before'
        if workload.unit == 'MB/s' and not self.has_slots:
            self.fill('1m', SPARE_SLOTS, offset)
            self.has_slots = True
        if workload is fio.AFTER_SNAPSHOT:
            self.front.raftblk('snapshot', 'create', snapshot, timeout=300)
        self.wait_level()
        yield self.half() if workload is fio.FIRST_WRITE else offset
        if workload is fio.FIRST_WRITE:
            self.front.run(['blkdiscard', '-f', '-o', str(self.half()), self.device()], timeout=600)
        if workload is fio.AFTER_SNAPSHOT:
            self.front.raftblk('snapshot', 'delete', snapshot, timeout=300)

    def up(self):
        self.everywhere(lambda node: node.raftblk('up', self.pool, timeout=120))
        self.everywhere(self.tend)

    def down(self):
        for node in reversed(self.members):
            node.raftblk('down', self.pool, timeout=120)


SYSTEMS = [Raftblk3Encrypted, Raftblk3Cached, Raftblk3, Raftblk2, Raftblk3Sharded, Raftblk3Pooled,
           Drbd, Md, MdWireguard, Bare]
