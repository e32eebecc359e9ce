# SPDX-License-Identifier: GPL-2.0
"""The stored images of special kinds of disks: how a release makes each, and what must still hold.

make() runs with the release's module and tool.  All else runs with today's, in stored_images.
"""

import hashlib

from rblab.compare import DataArea, dump

import _clients
import _shards
from _common import REMOVED_SAYS, VOLUME, caught_up, expect, leader, opens, up
from _images import BLOCK, Content, facts, hold_open, reads, settle
from _keys import REFUSED, new_token, rotate, secret_number
from _release import device, down_all, each, form, join, read_disk, votes, write_disk

MIB = (1 << 20) // BLOCK


class Kind:
    """name: of the image; format: the first that has it; disk: index into DISK_BYTES."""

    name = ''
    format = 2
    disk = 0
    stored = 3          # the disks of so many machines are in the image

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

    def make(self):
        n1, n2, n3 = self.lab
        content = Content(10 * MIB)
        data = content.change(0, 8 * MIB)
        each([n1, n2], lambda node: write_disk(node, data, self.disk))
        n1.raftblk('create', VOLUME, self.device(n1), '--addr', n1.address, '--adopt', '--yes',
                   '--size', '8M', '--log-size', '4M', timeout=120)
        for node, words in ((n2, ['--adopt', '--yes']), (n3, [])):
            join(node, n1, *words, disk=self.disk)
            votes(n1, node.number)
        n1.raftblk('resize', VOLUME, '10M', timeout=120)
        content.write(n2, 10, 50)
        content.write(n1, 8 * MIB - 100, 300)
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
        each(self.members, lambda node: node.run(['lvm', 'vgchange', '-an', _shards.GROUP]))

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


def kinds_of(release_format, lab):
    """{name: kind} for a release with this format."""
    return {kind.name: kind(lab) for kind in (Adopted, Once, Keys, Shared, Shards, Client)
            if kind.format <= release_format}
