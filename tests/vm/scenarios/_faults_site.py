# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: the machines of the pool, its volumes, and what must hold for them."""

import copy
import dataclasses
import json
import shutil
import subprocess

import _integrity
import _pool
from _common import each, expect
from _faults_record import LARGE, LOG, SIZE, Record
from _pool import POOL

SIZES = ('--size', str(SIZE), '--log-size', str(LOG))
# A real machine has these on another disk, which no fault hits.
SYSTEM = 'etc/raftblk etc/lvm/backup'


@dataclasses.dataclass
class Volume:
    """home: the number of the machine with the only copy; 0 if each server has one
    users: the numbers of the machines that have attached it
    saved: the bytes and the record of its newest backup
    rescues: each one makes a new volume of the same name
    """

    name: str
    record: Record
    home: int = 0
    users: tuple = ()
    saved: tuple = ()
    rescues: int = 0

    @property
    def path(self):
        return f'{POOL}/{self.name}'


@dataclasses.dataclass
class State:
    """What the host knows.

    db has a copy on each server, one has a single copy, and extra comes and goes.
    snapshot: the name and the record of the snapshot of db
    spoiled: the machines whose thin pool was repaired or set back since that snapshot began
    ids: {number: node id} of the machines that have got a new root
    """

    db: Volume = None
    one: Volume = None
    extra: Volume = None
    snapshot: tuple = ()
    spoiled: set = dataclasses.field(default_factory=set)
    names: int = 0
    ids: dict = dataclasses.field(default_factory=dict)

    def number_of(self, node_id):
        return next((number for number, new in self.ids.items() if new == node_id), node_id)

    def volumes(self):
        return [volume for volume in (self.db, self.one, self.extra) if volume]

    def new_name(self, word):
        self.names += 1
        return f'{word}{self.names}'


def copy_disk(source, target):
    subprocess.run(['cp', '--sparse=always', source, target], check=True)


class Site:
    """nodes: the three machines of the pool.  spares: the others, which are off between faults
    servers: those of the three that keep data.  With witness, n3 is none
    checked: the three have dm-integrity below their volume groups
    rotting: the machine whose bits may flip
    """

    def __init__(self, lab, witness, checked=False):
        self.lab = lab
        self.checked, self.rotting = checked, None
        self.nodes, self.spares = lab.nodes[:3], lab.nodes[3:]
        self.witness = lab.node(3) if witness else None
        self.servers = [node for node in self.nodes if node is not self.witness]
        self.state = State()
        self.backups = f'{lab.state}/backups'
        self.images = {}        # machine: [(file, State)], the older images of its disk
        self._system = {}
        self._devices = {}
        self._first = None

    # -- machines --

    def form(self):
        """The thin pools are small, so they fill fast.  The groups have room for repairs."""
        for node in self.spares:
            node.kill()
        n1, n2 = self.nodes[:2]
        if self.checked:
            each(self.nodes, self._add_checksums)
        _pool.form(self.lab, [node.number for node in self.servers], size='112M',
                   disks=[self.volume_disk(n1)])
        each(self.servers,
             lambda node: node.run(['lvm', 'pvresize', self.volume_disk(node)], timeout=120))
        if self.witness:
            _pool.add_witness(self.witness, n1)
        _pool.create(n1, 'db', *SIZES)
        self.state.db = Volume('db', Record())
        self.attach(self.state.db, self.servers)
        home = self.make_one(n2).home
        self.rotting = next(node for node in self.servers if node.number != home)
        for volume in self.state.volumes():
            self.fill_log(volume, n2)
            self.judge(volume, n2)

    def volume_disk(self, node):
        return _integrity.CHECKED if self.checked else node.device

    def _add_checksums(self, node):
        _integrity.install(node)
        node.run(f'DM_DISABLE_UDEV=1 integritysetup --batch-mode format {node.device}', timeout=300)
        self._open_checksums(node)

    @staticmethod
    def _open_checksums(node):
        """As the boot does.  It fails if the superblock has rotted."""
        node.run(f'DM_DISABLE_UDEV=1 integritysetup open {node.device} checked', check=False,
                 timeout=120)

    def keep_system(self, node):
        self._system[node] = node.run(f'cd / && mkdir -p {SYSTEM} && tar -c {SYSTEM}').raw

    def cut(self, nodes, keep=None):
        """Call keep_system() first."""
        self.lab.kill(*(node.number for node in nodes), keep=keep)

    def boot(self, node, with_disk=True):
        node.start()
        if self.checked:
            _integrity.install(node)
        if self.checked and with_disk:
            self._open_checksums(node)
        if node is self.witness:
            node.load()
        else:
            _pool.load(node)
        node.run('tar -x -C /', input=self._system[node])

    def take_image(self, node):
        """As a snapshot of the disk would.  No writer may be at work."""
        images = self.images.setdefault(node, [])
        path = f'{node.disk_path}.{len(images)}'
        node.pause()
        copy_disk(node.disk_path, path)
        images.append((path, copy.deepcopy(self.state)))

    def save(self):
        """Keep all as it is now, for reset()."""
        each(self.nodes, self.keep_system)
        for node in self.nodes:
            node.pause()
        for node in self.nodes:
            self.take_image(node)
        for node in self.nodes:
            node.resume()
        shutil.copytree(self.backups, f'{self.backups}.first')
        self._first = dict(self._system)

    def reset(self):
        """The machines are off afterwards."""
        self.lab.kill()
        self.lab.heal()
        for node, images in self.images.items():
            del images[1:]
            copy_disk(images[0][0], node.disk_path)
            self.state = copy.deepcopy(images[0][1])
        self._system = dict(self._first)
        shutil.rmtree(self.backups)
        shutil.copytree(f'{self.backups}.first', self.backups)

    def status(self, node):
        """The pool as this machine sees it, or None if it is not up there"""
        said = node.run(['raftblk', 'status', '--json'], check=False, timeout=120)
        found = {one['name']: one for one in json.loads(said.out or '{}').get('volumes', [])}
        self._devices[node] = found
        return found.get(POOL)

    # -- volumes --

    def attach(self, volume, nodes):
        for node in nodes:
            node.raftblk('attach', volume.path, timeout=120)
            self._devices.setdefault(node, {})[volume.name] = node.status(volume.name)
        volume.users = tuple(sorted({*volume.users, *(node.number for node in nodes)}))

    def make_one(self, node):
        """The copy is on this machine, if that can take one.

        With the time-out, a writer ends although the only copy has stopped.
        """
        name = self.state.new_name('one')
        _pool.create(node, name, *SIZES, '--copies', '1')
        home, = map(self.state.number_of, _pool.places(node)[name])
        one = Volume(name, Record(), home)
        self.attach(one, self.servers)
        self.lab.node(home).raftblk('set', one.path, 'io-timeout=15s')
        self.state.one = one
        return one

    def device(self, volume, node):
        """As of the last status().  None if there is none."""
        return self._devices[node].get(volume.name, {}).get('device')

    def write(self, volume, area, node, **options):
        area.device = self.device(volume, node)
        return area.write(node, no_scan=True, stop_on_error=True, **options)

    def fill_log(self, volume, node):
        """Afterwards, no write to the log needs a new block of the thin pool."""
        writer = self.write(volume, volume.record.large, node, count=LOG // LARGE + 1).wait(300)
        expect(f'{volume.name}: writes of {node.name} ({writer.command.err})', writer.acks,
               LOG // LARGE + 1)

    def read(self, volume, node, check=True, whole=False):
        size = SIZE if whole else volume.record.used()
        said = node.run(['dd', f'if={self.device(volume, node)}', 'bs=1M', f'count={size}',
                         'iflag=direct,count_bytes'], check=check, timeout=120)
        if said.rc:
            return None
        expect(f'bytes that {node.name} reads from {volume.name}', len(said.raw), size)
        return said.raw

    # -- judging --

    def judge(self, volume, node, whole=False):
        volume.record.judge(f'{volume.name} on {node.name}', self.read(volume, node, whole=whole))

    def judge_copy(self, volume, node, whole):
        """A device that is a client may read from other machines, so judge a new one too."""
        def is_own():
            found = self._devices[node][volume.name]
            return found['node_id'] < _pool.MACHINE_IDS and not found['diskless']

        if not is_own():
            self.judge(volume, node)
            node.raftblk('detach', volume.path, timeout=120)
            self.attach(volume, [node])
            expect(f'{node.name} reads {volume.name} from its own copy', is_own())
        self.judge(volume, node, whole)

    def judge_all(self, victim):
        """Each machine has said OK.  What was never written is read only on the victim."""
        for node in self.nodes:
            catalog = self._devices[node][POOL]['catalog']
            expect(f'the volumes that {node.name} lists',
                   sorted(one['name'] for one in catalog['volumes'] if one['state'] != 'deleted'),
                   sorted(volume.name for volume in self.state.volumes()))
            expect(f'damaged records on {node.name}', catalog['damaged'], 0)
        for volume in self.state.volumes():
            for number in [volume.home] if volume.home else volume.users:
                self.judge_copy(volume, self.lab.node(number), number == victim.number)
