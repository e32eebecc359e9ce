# SPDX-License-Identifier: GPL-2.0
"""Sharing suspends the write cache, so a writer moves between machines and loses nothing."""

import contextlib

from rblab.oracle import Oracle

import _pool
import _shards
from _cache import LOST_SAYS, switch_on, write
from _clients import add, attach
from _common import VOLUME, expect, expect_refusal, form, pause

LAB = {'nodes': 3, 'disk': '96M', 'slow': 2}
TIMEOUT = 600
VARIANTS = {
    'cache_shared_shards': {
        'TITLE': 'The same with shards.',
        'ARGS': {'kind': 'shards'}},
    'cache_shared_pool': {
        'TITLE': 'The same in a pool.',
        'LAB': {'disk': '256M'},
        'ARGS': {'kind': 'pool'}},
}

MEMBERS = [1, 2]


class Volume:
    """It has its copies on n1 and n2.  n3 is a client."""

    def __init__(self, lab, name=VOLUME):
        self.lab = lab
        self.name = name
        self.member = lab.node(1)
        self.device = lab.node(1).status(VOLUME)['device']
        expect('the devices', {node.status(VOLUME)['device'] for node in lab}, {self.device})

    def sets(self, *words, check=True):
        return self.member.raftblk('set', self.name, *words, check=check, timeout=120)

    def opens(self, node):
        """Return the function that closes it."""
        holder = node.spawn(f'exec 3<>{self.device}; echo open; exec sleep 100000')
        self.lab.wait(lambda: 'open' in holder.out, 60, 'the device to open')

        def close():
            holder.kill(15)
            holder.wait(120, check=False)
        return close

    def write(self, word):
        return write(word, device=self.device)

    def read(self, node):
        return node.run(f'dd if={self.device} bs=4k count=1 iflag=direct status=none'
                        ).out.split()[0]

    @contextlib.contextmanager
    def writes_stuck(self, node):
        """Only the small messages of this machine get through."""
        others = [other.number for other in self.lab if other is not node]
        for number in others:
            self.lab.net.mtu(node.number, number, 1200)
        yield
        for number in others:
            self.lab.net.mtu(node.number, number)

    def caches(self, node):
        """Whether a write completes although it cannot be committed."""
        with self.writes_stuck(node):
            command = node.spawn(self.write('probe'))
            pause(1.5)
            early = command.ended()
        command.wait(240)
        node.run(['sync', self.device], timeout=240)
        return early

    def awaits_cache(self, node):
        self.lab.wait(lambda: self.caches(node), 60, f'the cache of {node.name} to work')


def waits_for_the_cache(volume, client):
    volume.lab.say('shared=yes waits for a write in the cache')
    close = volume.opens(client)
    volume.awaits_cache(client)
    with volume.writes_stuck(client):
        client.run(volume.write('cached'))
        sharing = volume.member.spawn(['raftblk', 'set', volume.name, 'shared=yes'])
        pause(1)
        expect('it is shared too early', volume.member.status(VOLUME)['shared'], False)
    sharing.wait(240)
    expect('what another machine reads', volume.read(volume.member), 'cached')
    expect('a cache on a shared volume', volume.caches(client), False)
    volume.sets('shared=no')
    volume.awaits_cache(client)
    close()


def migrates(volume, route):
    """As a hypervisor does it.  But the source neither flushes nor closes before the check."""
    oracle = Oracle(volume.device, blocks=1024, qd=8, offset=4096)
    close_source = volume.opens(route[0])
    for source, target in zip(route, route[1:]):
        volume.lab.say(f'from {source.name} to {target.name}')
        writer = oracle.write(source)
        writer.wait_acks(100)
        volume.sets('shared=yes')
        close_target = volume.opens(target)
        writer.wait_acks(writer.acks + 20)
        writer.stop()
        oracle.verify(target)
        close_source()
        close_source = close_target
        volume.lab.wait(lambda: not volume.sets('shared=no', check=False).rc, 60, 'shared=no')
        volume.awaits_cache(target)
    close_source()
    expect('write errors', oracle.errors, 0)


def owner_is_cut_off(volume, client):
    lab = volume.lab
    lab.say('an owner that is cut off loses its right, and its cached write')
    lab.allow(*LOST_SAYS)
    close = volume.opens(client)
    volume.awaits_cache(client)
    with volume.writes_stuck(client):
        client.run(volume.write('lost'))
        lab.partition([lab.node(number).number for number in MEMBERS])
    volume.sets('shared=yes')
    volume.member.run(volume.write('newer'))
    lab.heal()
    expect_refusal(client.run(['sync', volume.device], check=False, timeout=240),
                   'Input/output error')
    close()
    expect('the block', volume.read(volume.member), 'newer')


def make(lab, kind):
    n1, _, n3 = lab
    if kind == 'pool':
        _pool.form(lab, MEMBERS)
        _pool.add_client(n3, n1)
        _pool.create(n1, VOLUME, *_pool.SMALL, '--copies', '2')
        for node in lab:
            _pool.attach(node, VOLUME)
        return Volume(lab, f'{_pool.POOL}/{VOLUME}')
    if kind == 'shards':
        _shards.form(lab, members=MEMBERS, shards=2, copies=2)
        n3.load()
    else:
        form(lab, '8M', members=MEMBERS)
    attach(n3, *add(n1, n3.name))
    return Volume(lab)


def run(lab, kind='plain'):
    n1, n2, n3 = lab
    volume = make(lab, kind)
    switch_on(lab)
    waits_for_the_cache(volume, n3)
    migrates(volume, [n1, n2, n3, n1])
    owner_is_cut_off(volume, n3)
