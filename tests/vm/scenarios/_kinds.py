# SPDX-License-Identifier: GPL-2.0
"""The stored images of special kinds of disks: how a release makes each, and what must still hold.

make() runs with the release's module and tool.  All else runs with today's, in stored_images.
"""

import copy
import hashlib
import re

from rblab.compare import DataArea, dump

import _cache
import _clients
import _pool
import _shards
import _snapshots
from _chain import Chain
from _common import REMOVED_SAYS, VOLUME, caught_up, each, expect, leader, opens, up
from _images import BLOCK, Content, facts, hold_open, reads, settle
from _keys import REFUSED, new_token, rotate, secret_number
from _pool import POOL
from _release import all_ok, device, down_all, form, join, read_disk, votes, write_disk

MIB = (1 << 20) // BLOCK


class Kind:
    """name: of the image; format: the first that has it; disk: index into DISK_BYTES."""

    name = ''
    format = 2
    disk = 0
    stored = 3          # the disks of so many machines are in the image
    files = b''         # a tar archive that is stored beside them

    def __init__(self, lab):
        self.lab = lab
        self.members = lab.nodes[:self.stored]
        self.readers = lab.nodes

    def device(self, node):
        return device(node, self.disk)

    def image(self, node):
        return node.disks[self.disk].image

    def facts(self, dump_of):
        return [facts(dump_of(node)) for node in self.members]

    def have_content(self, about):
        """For each member, whether its data area is the volume's content."""
        def digest(path):
            with open(path, 'rb') as file:
                return hashlib.sha256(DataArea(path).read(file, 0, about['bytes'])).hexdigest()
        return [digest(self.image(node)) == about['sha256'] for node in self.members]

    def make(self):
        """Leave all members down.  Return what the image's JSON file is to have."""
        raise NotImplementedError

    def check_disks(self, about):
        """The disks are of this kind, before any module has seen them."""

    def start(self, about):
        """Bring the volume up on all readers, and use what is special about it."""
        each(self.members, lambda node: up(node, self.device(node)))

    def use(self, about):
        """Each reader gets the content, also after an upgrade."""
        all_ok(self.readers)
        each(self.readers, lambda node: reads(node, about))
        self.lab.node(1).raftblk('upgrade', VOLUME)
        reads(self.readers[-1], about)

    def stop(self, about):
        """Take it down.  Each member has all data in its own copy."""
        caught_up(self.lab, members=[node.number for node in self.members])
        down_all(self.readers)
        each(self.members, lambda node: node.run(['sync', self.device(node)]))
        expect('data areas with the content', self.have_content(about), [True] * len(self.members))


class Adopted(Kind):
    """n1 was adopted, n2 has joined with the same data and n3 without.  Then the volume grew."""

    name = 'adopted'
    disk = 1
    mib = 8             # that are adopted

    def make(self):
        n1, n2, n3 = self.lab
        content = Content((self.mib + 2) * MIB)
        data = content.change(0, self.mib * MIB)
        each([n1, n2], lambda node: write_disk(node, data, self.disk))
        n1.raftblk('create', VOLUME, self.device(n1), '--addr', n1.address, '--adopt', '--yes',
                   '--size', f'{self.mib}M', '--log-size', '4M', timeout=120)
        for node, words in ((n2, ['--adopt', '--yes']), (n3, [])):
            join(node, n1, *words, disk=self.disk)
            votes(n1, node.number)
        n1.raftblk('resize', VOLUME, f'{self.mib + 2}M', timeout=120)
        content.write(n2, 10, 50)
        content.write(n1, self.mib * MIB - 100, 300)
        settle(self.lab, self.members)
        down_all(self.members)
        return content.about()

    def check_disks(self, about):
        supers = [dump(self.image(node))['super'] for node in self.members]
        expect('a part has moved, a part has stayed, and a part was added',
               [s['data_start'] < s.get('adopted_sectors', 0) < about['bytes'] // 512
                for s in supers], [True, True, False])

    def stop(self, about):
        def release(node):
            node.raftblk('release', self.device(node), '--yes', timeout=120)
            reads(node, about, self.device(node))
        super().stop(about)
        each(self.members[:2], release)


class AdoptedWithDecoy(Adopted):
    """The guard against e2fsck makes the front larger, so it takes more data for a part to stay."""

    format = 3
    disk = 2
    mib = 17


class Once(Kind):
    """Units have switched.  The power was cut while the last writes were only in spare slots."""

    name = 'once'
    disk = 2
    stored = 2          # so each has every write that has completed

    def __init__(self, lab):
        super().__init__(lab)
        self.readers = self.members

    def make(self):
        n1 = self.lab.node(1)
        content = Content(8 * MIB)
        form(self.members, '--size', '8M', once=self.members, disk=self.disk)
        hold_open(n1)
        content.write(n1, 0, 6 * MIB, '1M')
        settle(self.lab, self.members)
        # These fill a slot, cross into the next one, and leave that open.
        content.write(n1, 2 * MIB, 3 * MIB // 2, '768k')
        self.lab.kill()
        self.lab.start()
        return content.about()

    def check_disks(self, about):
        for node, member in zip(self.members, about['members']):
            found = dump(self.image(node), '--records')
            replayed = [entry for record in found['log']['list'] for entry in record['entries']
                        if entry['index'] > member['applied_index']]
            expect(f'{node.name}: units have switched', found['place_map']['moved_units'] > 0)
            for field in ('slot', 'second_slot'):
                expect(f'{node.name}: one of {replayed} has a {field}',
                       any(field in entry for entry in replayed))
        expect('data areas with the content', self.have_content(about), [False, False])


class Keys(Kind):
    """A member was removed, and a key was changed.  A token is from before that, one from after."""

    name = 'keys'
    stored = 2

    def __init__(self, lab):
        super().__init__(lab)
        lab.allow(REFUSED, *REMOVED_SAYS)

    def make(self):
        n1, _, n3 = self.lab
        content = Content()
        form(self.lab.nodes, '--size', '4M')
        content.write_on_each(self.lab.nodes)
        ended, first = new_token(n1), secret_number(n1)
        down_all([n3])
        n1.raftblk('member', 'remove', VOLUME, '3', '--yes')
        self.lab.wait(lambda: secret_number(n1) > first, 60, 'a new secret')
        about = {'secret_number': rotate(n1), 'ended_token': ended, 'token': new_token(n1)}
        settle(self.lab, self.members)
        down_all(self.members)
        return {**content.about(), **about}

    def start(self, about):
        n1, _, n3 = self.lab
        super().start(about)
        caught_up(self.lab, members=[1, 2])
        expect('secrets', [secret_number(node) for node in self.members],
               [about['secret_number']] * 2)
        before = read_disk(n3)
        said = join(n3, n1, token=about['ended_token'], check=False)
        expect(f'the token has ended: {said.err!r}', (said.rc, 'token' in said.err), (1, True))
        expect('the disk of n3 is unchanged', read_disk(n3) == before)
        join(n3, n1, token=about['token'])
        votes(n1, 4)
        self.members = self.lab.nodes


class Shared(Kind):
    """n3 is fenced.  The power was cut while n1 and n2 both had the right to write."""

    name = 'shared'

    def __init__(self, lab):
        super().__init__(lab)
        lab.allow(*_clients.CUT_OFF_SAYS)

    def make(self):
        n1, n2, _ = self.lab
        content = Content()
        form(self.members, '--size', '4M', '--shared')
        content.write_on_each(self.members)
        n1.raftblk('fence', VOLUME, '3')
        each([n1, n2], hold_open)
        settle(self.lab, self.members)
        content.write(n1, 380, 40)
        content.write(n2, 400, 40)
        self.lab.kill()
        self.lab.start()
        return content.about()

    def start(self, about):
        n1, n2, n3 = self.lab
        super().start(about)
        caught_up(self.lab)
        expect('fenced members', [m['id'] for m in leader(self.lab).status(VOLUME)['members']
                                  if m['fenced']], [3])
        holder = hold_open(n1)
        expect('machines that can open it, too', [opens(node).rc == 0 for node in (n2, n3)],
               [True, False])
        holder.kill()
        self.lab.wait(lambda: not n1.status(VOLUME)['openers'], 60, 'n1 to close it')
        n1.raftblk('unfence', VOLUME, '3')
        caught_up(self.lab)


class Shards(Kind):
    """Each disk is a volume group, with the root and a copy of each of two shards."""

    name = 'shards'
    disk = 2

    def facts(self, dump_of):
        return []

    def take_down(self):
        down_all(self.members)
        # No udev runs here, so LVM has to remove the device files itself.
        each(self.members,
             lambda node: node.run(f'DM_DISABLE_UDEV=1 lvm vgchange -an {_shards.GROUP}'))

    def make(self):
        first, *others = self.members
        content = Content(8 * MIB)
        _shards.make_groups(self.members, [self.device(first)])
        _shards.create(first, shards=2, size='8M')
        for node in others:
            _shards.join(node, first)
        _shards.await_copies(self.lab, first)
        content.write_on_each(self.members)
        content.write(first, 6 * MIB - 100, 200)
        self.take_down()
        return content.about()

    def start(self, about):
        each(self.members, _shards.up)
        _shards.await_copies(self.lab, self.members[0])
        expect('copies', _shards.places(self.members[0]), {1: {1, 2, 3}, 2: {1, 2, 3}})

    def stop(self, about):
        self.lab.allow(r'^raftblk.*: verify has ended: 0 blocks differed, ')
        self.members[0].raftblk('verify', VOLUME, timeout=120)
        self.take_down()


class Client(Kind):
    """n3 is a client, and has written.  The JSON file has its ticket."""

    name = 'client'
    stored = 2

    def make(self):
        n1, _, n3 = self.lab
        content = Content()
        form(self.members, '--size', '4M')
        content.write_on_each(self.members)
        _clients.attach(n3, *_clients.add(n1, n3.name))
        content.write(n3, 380, 40)
        down_all([n3])
        ticket = n3.run(f'cat {_clients.TICKET} && rm {_clients.TICKET}').raw
        settle(self.lab, self.members)
        down_all(self.members)
        return {**content.about(), 'ticket': ticket.hex()}

    def start(self, about):
        n3 = self.lab.node(3)
        super().start(about)
        n3.run(f'umask 077; mkdir -p /etc/raftblk; cat >{_clients.TICKET}',
               input=bytes.fromhex(about['ticket']))
        up(n3, VOLUME)
        expect('the client can write', opens(n3).rc, 0)

    def stop(self, about):
        n3 = self.lab.node(3)
        n3.raftblk('detach', VOLUME)
        self.readers = self.members
        super().stop(about)


class Cached(Kind):
    """It has a write cache.  The power was cut after a flush, so the log with its hashes counts."""

    name = 'cached'
    format = 3
    stored = 2          # so each has every write that was flushed

    def __init__(self, lab):
        super().__init__(lab)
        self.readers = self.members

    def make(self):
        n1 = self.lab.node(1)
        content = Content()
        form(self.members, '--size', '4M')
        n1.raftblk('set', VOLUME, 'cache=writeback')
        content.write_on_each(self.members)
        hold_open(n1)
        settle(self.lab, self.members)
        expect('the device has a cache', _cache.has_cache(n1))
        content.write(n1, 380, 40)
        n1.run(['sync', content.device])
        self.lab.kill()
        self.lab.start()
        return content.about()

    def check_disks(self, about):
        expect('entries after the checkpoint',
               [member['last_index'] > member['applied_index'] for member in about['members']],
               [True, True])
        expect('data areas with the content', self.have_content(about), [False, False])

    def start(self, about):
        super().start(about)
        all_ok(self.members)
        for node in self.members:
            state = node.status(VOLUME)
            expect(f'{node.name}: cache and hashes',
                   (state['cache'], 'hashes' in state['features']), ('writeback', True))


def fields(value, path=''):
    """{the place of each field in JSON: its type}"""
    found = {path: type(value).__name__}
    if isinstance(value, dict):
        for key, inner in value.items():
            found.update(fields(inner, f'{path}.{key}'))
    elif isinstance(value, list):
        for inner in value:
            found.update(fields(inner, f'{path}[]'))
    return found


class Pool(Kind):
    """The volume db has a snapshot, a clone of that, and a chain of backups from all machines.

    The JSON file has the files in /etc/raftblk, and what the release has said about the pool.
    """

    name = 'pool'
    format = 3
    disk = 2
    VOLUMES = {'db': 1, 'twin': 2}      # and the machine that has attached each

    def facts(self, dump_of):
        return []

    def listing(self):
        """What must stay as it is"""
        n3 = self.lab.node(3)
        catalog = _pool.catalog(n3)
        return {'replace_after': catalog['replace_after'],
                'volumes': [[one[key] for key in ('name', 'uuid', 'size', 'copies', 'attached')]
                            for one in catalog['volumes']],
                'snapshots': [[one[key] for key in ('volume', 'name', 'size', 'time', 'machines')]
                              for one in _snapshots.snapshot(n3, 'list', POOL, '--json')]}

    def interface(self):
        """What may only grow.  The fake module of tests/release/interface has no pool."""
        n3 = self.lab.node(3)
        found = {**fields(_pool.catalog(n3), 'catalog'),
                 **fields(_snapshots.snapshot(n3, 'list', POOL, '--json'), 'snapshots')}
        metrics = re.findall(r'^(raftblk_pool\w+)\{(.*)\}', n3.raftblk('metrics').out, re.M)
        return {*(f'{path} {kind}' for path, kind in found.items()),
                *(f'{name} {label}' for name, labels in metrics
                  for label in re.findall(r'(\w+)="', labels))}

    def await_ok(self):
        _pool.await_whole(self.lab, self.lab.node(3), len(self.VOLUMES))
        all_ok(self.members, POOL)

    def await_writes(self, node):
        """A backup of release 0.3 may lack what its member has not received yet."""
        last = self.lab.node(1).status('db')['commit']
        self.lab.wait(lambda: node.status(f'{POOL}/db')['durable'] >= last, 60, 'the last writes')

    def make_more(self, chain, about):
        """What a later release adds, once the snapshot is there."""

    def make(self):
        n1, n2, _ = self.lab
        _pool.form(self.lab, disks=[self.device(n1)])
        n1.raftblk('set', POOL, 'replace-after=2h')
        _pool.create(n1, 'db')
        db = Content(8 * MIB, _pool.attach(n1, 'db'))
        chain, about = Chain(f'{POOL}/db'), {'backups': {}}
        for node, first in zip(self.lab, (0, 200, 5 * MIB)):
            db.write(n1, first, 300)
            self.await_writes(node)
            name, has_changes = chain.back_up(node)
            expect(f'{name} has only changes', has_changes, node is not n1)
            chain.holds(name, db.about())
            about['backups'][name] = db.about()
        _snapshots.snapshot(n1, 'create', 'db@monday')
        about['monday'] = db.about()
        _snapshots.clone(n2, 'twin', 'db@monday')
        twin = copy.deepcopy(db)
        twin.device = _pool.attach(n2, 'twin')
        twin.write(n2, 100, 50)
        db.write(n1, 120, 200)
        self.await_ok()
        self.make_more(chain, about)
        about.update(db=db.about(), twin=twin.about(), listing=self.listing(),
                     interface=sorted(self.interface()),
                     attached={name: self.lab.node(number).run(f'cat {self.file_of(name)}').out
                               for name, number in self.VOLUMES.items()})
        self.files = chain.files
        self.stop(about)
        return about

    def file_of(self, name):
        return f'/etc/raftblk/{name}.attached'

    def start(self, about):
        self.lab.allow(*_pool.SAYS)
        for name, number in self.VOLUMES.items():
            self.lab.node(number).run(f'mkdir -p /etc/raftblk; cat >{self.file_of(name)}',
                                      input=about['attached'][name])
        self.bring_up(about)
        self.await_ok()

    def bring_up(self, about):
        each(self.members, _pool.up)

    def has_all(self, about):
        expect('the catalog', self.listing(), about['listing'])
        for name, number in self.VOLUMES.items():
            node = self.lab.node(number)
            reads(node, about[name], node.status(name)['device'])

    def use(self, about):
        n1, n2, n3 = self.lab
        self.has_all(about)
        expect('lost fields and metrics', set(about['interface']) - self.interface(), set())
        n1.raftblk('upgrade', POOL, timeout=300)
        self.has_all(about)
        chain = Chain(f'{POOL}/db', self.files)
        newest, has_changes = chain.back_up(n2)
        expect(f'{newest} continues the chain', has_changes)
        for name, content in *about['backups'].items(), (newest, about['db']):
            chain.holds(name, content)
        _snapshots.clone(n3, 'look', 'db@monday', '--copies', '1')
        reads(n3, about['monday'], _pool.attach(n3, 'look'))

    def stop(self, about):
        def take_down(node):
            _pool.kill_tend(node)
            node.raftblk('down', POOL, timeout=300)
            node.run(f'rm -f {self.file_of("*")}; '
                     f'DM_DISABLE_UDEV=1 lvm vgchange -an {_shards.GROUP}', timeout=120)
        each(self.members, take_down)


class PoolWithManifest(Pool):
    """The catalog has a manifest and profiles.  The chain has linked sums, and ends with a backup
    of the snapshot.  The JSON file also has the stamp that the backups have left on n1.
    """

    format = 4
    STAMP = f'/var/lib/raftblk/backups/{POOL}:db.stamp'

    def manifest(self):
        n1 = self.lab.node(1)
        found = n1.run(f'dd if=/dev/raftblk{n1.status(POOL)["minor"]} bs=4K skip=256 count=3 '
                       'iflag=direct').raw
        expect('the magic of the manifest', found[:4], b'MAN1')
        return hashlib.sha256(found).hexdigest()

    def hostnames(self):
        """Only the profiles have them."""
        catalog = self.lab.wait(lambda: _pool.catalog(self.lab.node(1)), 120, 'the catalog')
        return [machine['hostname'] for machine in catalog['machines']]

    def backup_metrics(self):
        return dict(re.findall(r'^raftblk_backup_(\w+)_seconds\{.*volume="db"\} (\d+)$',
                               self.lab.node(1).raftblk('metrics').out, re.M))

    def make_more(self, chain, about):
        n1 = self.lab.node(1)
        name, has_changes = chain.back_up(n1, snapshot='monday')
        expect(f'{name} has only changes', has_changes)
        about['backups'][name] = about['monday']
        # No backup is due, so this only notes the interval in the stamp.
        expect('the newest file', chain.back_up(n1, '--every', '7d')[0], name)
        expect('host names', self.hostnames(), [node.name for node in self.lab])
        expect('metrics of backups', set(self.backup_metrics()), {'timestamp', 'interval'})
        about.update(manifest=self.manifest(), stamp=n1.run(f'cat {self.STAMP}').out,
                     backup_metrics=self.backup_metrics())

    def bring_up(self, about):
        """A machine reports its profile again when it is up, so n3 comes last."""
        n1, n2, n3 = self.lab
        each([n1, n2], _pool.up)
        expect('host names', self.hostnames(), [node.name for node in self.lab])
        _pool.up(n3)

    def use(self, about):
        n1 = self.lab.node(1)
        expect('the manifest, which tend makes again if it cannot read it', self.manifest(),
               about['manifest'])
        # A stamp from the future does not count, and the host's clock may be behind.
        then = about['backup_metrics']['timestamp']
        n1.run(f'[ $(date +%s) -ge {then} ] || date -s @{then}')
        n1.run(f'mkdir -p $(dirname {self.STAMP}) && cat >{self.STAMP}', input=about['stamp'])
        expect('metrics of backups', self.backup_metrics(), about['backup_metrics'])
        super().use(about)


def kinds_of(release_format, lab):
    """{name: kind} for a release with this format.  Of two with one name, the later counts."""
    kinds = (Adopted, AdoptedWithDecoy, Once, Keys, Shared, Shards, Client, Cached, Pool,
             PoolWithManifest)
    return {kind.name: kind(lab) for kind in kinds if kind.format <= release_format}
