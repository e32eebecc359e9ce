# SPDX-License-Identifier: GPL-2.0
"""A pool of the last release is upgraded under load, with its snapshots and a chain of backups.

Machines of both releases take snapshots and continue the chain meanwhile.
"""

from rblab.oracle import Oracle
from rblab.release import Release, releases

import _pool
from _chain import Chain
from _common import each, expect, refused
from _pool import POOL, attach
from _pool_rescue import cut_power, start
from _release import all_ok
from _snapshots import clone_holds, frozen, listed, snapshot
from _upgrade import BEFORE_FEATURE, FEATURE, runs

LAB = {'nodes': 3, 'disk': '256M', 'extra_disks': {'b': '16M'}, 'mem': 320, 'slow': 4}
TIMEOUT = 900
LONG = True
VARIANTS = {
    'upgrade_pool_from_0_3': {
        'TITLE': "A pool of release 0.3 is upgraded under load, straight to today's code.",
        'ARGS': {'version': '0.3'}},
}

DB = f'{POOL}/db'
SPARE = '/dev/vdb'      # for what a backup restores


class Pool:
    """One machine writes to db all the time.  moments: {snapshot or file: what it must have}"""

    def __init__(self, lab, release):
        self.lab, self.release, self.new = lab, release, Release(lab)
        each(lab, Release(lab, release.commit).install)
        _pool.create(_pool.form(lab), 'db')
        self.oracle = Oracle(None, blocks=512)
        self.chain, self.moments, self.writer = Chain(DB), {}, None
        self.write_on(lab.node(1))

    def write_on(self, node):
        self.stop_writer()
        self.oracle.device = attach(node, 'db')
        self.oracle.verify(node)
        self.writer = self.oracle.write(node, pause=500000)
        self.goes_on()

    def stop_writer(self):
        if self.writer:
            self.writer.stop()
            expect('exit code of the writer', self.writer.command.rc, 0)
        expect('write errors', self.oracle.errors, 0)

    def goes_on(self):
        self.writer.wait_acks(self.writer.acks + 10)
        expect('write errors', self.oracle.errors, 0)

    def snapshot(self, node, name):
        acked = dict(self.oracle.acked)
        snapshot(node, 'create', f'db@{name}')
        self.moments[f'db@{name}'] = frozen(self.oracle, acked)

    def back_up(self, node):
        """A backup of release 0.3 may lack what its member has not received yet."""
        acked = dict(self.oracle.acked)
        if runs(node, releases.BY_VERSION['0.3']):
            last = self.writer.node.status('db')['commit']
            self.lab.wait(lambda: node.status(DB)['durable'] >= last, 60, 'the last writes')
        goes_on = bool(self.chain.files)
        name, has_changes = self.chain.back_up(node)
        self.moments[name] = frozen(self.oracle, acked)
        expect(f'{name} continues the chain', has_changes, goes_on)

    def restart(self, node):
        self.lab.say(f'{node.name} restarts with the new release')
        self.new.install(node)
        node.raftblk('down', POOL, timeout=300)
        kept = cut_power(node)
        self.goes_on()
        start(node, kept)
        expect('it runs the old module', runs(node, self.release), False)
        all_ok(self.lab, POOL)
        self.goes_on()

    def check_moments(self, node):
        expect('snapshots', set(listed(node)), {name for name in self.moments if '@' in name})
        for name, moment in self.moments.items():
            self.lab.say(f'the content of {name}')
            if '@' in name:
                clone_holds(node, name, moment)
                continue
            node.run(f'dd of={SPARE} bs=1M iflag=fullblock oflag=direct', timeout=120,
                     input=self.chain.restore(name)[:self.oracle.blocks * 4096])
            moment.device = SPARE
            expect('blocks that were written', moment.verify(node) > 0)


def features(lab):
    return [node.status(POOL)['features'] for node in lab]


def is_upgraded(node, name):
    return FEATURE in node.status(f'{POOL}/{name}')['features']


def await_upgraded(lab, name):
    lab.wait(lambda: all(is_upgraded(node, name) for node in lab), 120, f'{name} to follow',
             every=2)


def refuses_new_features(node, release):
    said = node.raftblk('upgrade', POOL, check=False, timeout=300)
    expect(f'exit code of an early upgrade, which says {said.err!r}', said.rc, 1)
    if release.version != '0.3':
        return
    refused(node, f'set {DB} copies=2 --yes', f"'raftblk upgrade {POOL}'")
    refused(node, f'balance {POOL}', f"'raftblk upgrade {POOL}'")


def run(lab, version=releases.LAST.version):
    n1, n2, n3 = lab
    pool = Pool(lab, releases.BY_VERSION[version])
    is_behind = pool.release.format <= BEFORE_FEATURE.format
    before = features(lab)
    pool.back_up(n1)
    pool.snapshot(n1, 'old')
    pool.back_up(n3)

    lab.say('the new tool, beside the old module')
    pool.new.install_tool(n2)
    pool.back_up(n2)
    pool.restart(n2)
    pool.back_up(n2)
    pool.back_up(n3)
    pool.snapshot(n3, 'mixed')
    if is_behind:
        refuses_new_features(n2, pool.release)
    _pool.create(n2, 'named', *_pool.SMALL, '--on', 'n3')
    pool.restart(n3)
    pool.write_on(n2)
    pool.restart(n1)
    expect('features', features(lab), before)
    n1.raftblk('upgrade', DB)
    expect('volumes with the newest features', [is_upgraded(n1, name) for name in ('db', 'named')],
           [not is_behind] * 2)

    lab.say(n3.raftblk('upgrade', POOL, timeout=300).out)
    lab.wait(lambda: all(FEATURE in has for has in features(lab)), 120, FEATURE, every=2)
    await_upgraded(lab, 'db')
    _pool.create(n1, 'clone', '--from', f'{DB}@old')
    _pool.await_whole(lab, n1, 3)
    await_upgraded(lab, 'clone')
    n1.raftblk('delete', f'{POOL}/clone', '--yes', timeout=300)
    all_ok(lab, POOL)
    n1.raftblk('set', f'{POOL}/named', 'copies=1', '--yes', timeout=300)
    pool.goes_on()
    pool.back_up(n1)
    pool.snapshot(n2, 'new')
    pool.back_up(n3)
    pool.stop_writer()
    pool.oracle.device = attach(n1, 'db')
    pool.oracle.verify(n1)
    pool.check_moments(n3)
    all_ok(lab, POOL)
