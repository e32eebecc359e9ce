# SPDX-License-Identifier: GPL-2.0
"""A cluster of an earlier release under load, and the steps of its upgrade."""

import copy
import json

from rblab.compare import dump
from rblab.oracle import Oracle
from rblab.release import Release, releases

from _common import DEVICE, VOLUME, caught_up, each, expect, finish, up
from _release import all_ok, down_all, form, read_disk, switch, up_all, write_disk

FEATURE, FEATURE_BIT = 'witnesses', 0x200000    # one of the newest features
BEFORE_FEATURE = releases.BY_VERSION['0.4']     # the last release that lacks it
VERIFIED = r'^raftblk0 \(vol0\): verify has ended: 0 blocks differed, 0 were repaired$'
HALF_MARKED = r'^raftblk: /dev/vda: superblock B is from before the last change and was rewritten'
INCOMPAT = slice(24, 32)        # of the superblock


def features(node):
    """The features that are on; None with a module that knows of none."""
    return node.status(VOLUME).get('features')


def has_feature(nodes):
    for node in nodes:
        node.lab.wait(lambda: FEATURE in features(node), 60, f'{node.name} to have {FEATURE}')


def is_marked(node):
    """Whether the stable part of a disk says that old modules must refuse it."""
    with open(node.disk_path, 'rb') as image:
        return bool(int.from_bytes(image.read(INCOMPAT.stop)[INCOMPAT], 'little') & FEATURE_BIT)


def runs(node, release):
    """Whether the loaded module is that of the release."""
    return node.run('cat /sys/module/raftblk/version').out.strip() == release.version


def places(node):
    """Where the units of a member that writes once are, as of its checkpoint."""
    return dump(node.disk_path, '--map')['place_map']['moved']


def refuses_upgrade(node, because):
    """`raftblk upgrade` names the member that holds it up, and switches nothing on."""
    before = features(node)
    said = node.raftblk('upgrade', VOLUME, check=False)
    print(f'# {node.name}: {said.err.strip()}', flush=True)
    expect(f'exit code of upgrade, which says {said.err!r}', said.rc, 1)
    expect(f'{said.err!r} names node {because.number}', f'node {because.number}' in said.err)
    expect('features', features(node), before)
    if 'cache' in (before or []):
        return
    said = node.raftblk('set', VOLUME, 'cache=writeback', check=False)
    expect(f'the cache is refused, with {said.err!r}', (said.rc, 'raftblk upgrade' in said.err),
           (1, True))


class Cluster:
    """Three machines that begin with a release.  One of them writes all the time.

    once: the writes are large, and n1 and n2 write them once.  That takes disks of 160 MiB.
    is_behind: the release lacks features, so `raftblk upgrade` has something to switch on.
    """

    def __init__(self, lab, witness=False, version=releases.LAST.version, once=False):
        self.lab = lab
        self.release = releases.BY_VERSION[version]
        self.is_behind = self.release.format <= BEFORE_FEATURE.format
        self.old, self.new = Release(lab, self.release.commit), Release(lab)
        self.with_data = lab.nodes[:2 if witness else 3]
        self.once = lab.nodes[:2] if once else []
        if once:        # Each write fills a unit, so the pauses keep none from switching.
            self.oracle = Oracle(DEVICE, blocks=4, bs=1 << 20, qd=1)
            self.pace, self.some = {'pause': 500000}, 2
        else:
            self.oracle = Oracle(DEVICE, blocks=256, qd=4)
            self.pace, self.some = {'pause': 10000}, 20
        self.writer = None
        lab.allow(VERIFIED)
        each(lab, self.old.install)
        form(lab.nodes, '--size', '4M', witness=witness, once=self.once)
        self.features = features(lab.node(1)) or []
        if once:        # It takes an emulated machine too long.
            lab.node(1).raftblk('set', VOLUME, 'encrypt=off')
        self.write_on(lab.node(1))

    def write_on(self, node):
        """Move the load.  All that was acknowledged so far must be there."""
        self.stop_writer()
        self.oracle.verify(node)
        self.writer = self.oracle.write(node, **self.pace)
        self.goes_on()

    def stop_writer(self):
        if self.writer:
            self.writer.stop()
            expect('exit code of the writer', self.writer.command.rc, 0)
            self.writer = None
        expect('write errors', self.oracle.errors, 0)

    def goes_on(self):
        self.writer.wait_acks(self.writer.acks + self.some)
        expect('write errors', self.oracle.errors, 0)

    def units_switch(self):
        """The members that can write once do so."""
        for node, before in {node: places(node) for node in self.once}.items():
            self.lab.wait(lambda: places(node) != before, 60, f'{node.name} to switch units',
                          every=0.5)

    def install_tool(self):
        self.lab.say('the new tool, beside the old module')
        each(self.lab, self.new.install_tool)
        all_ok(self.lab)
        expect('old modules', [runs(node, self.release) for node in self.lab], [True] * 3)

    def restart(self, node):
        """Restart a machine in order.  It comes back with the new module."""
        self.lab.say(f'{node.name} restarts')
        self.new.install_module(node)
        node.raftblk('down', VOLUME)
        node.poweroff()
        self.goes_on()
        node.start()
        self.comes_back(node)
        expect(f'features of {node.name}', features(node), self.features)

    def switch(self, node, release):
        self.lab.say(f'{node.name} changes to the module and tool of {release.name}')
        switch(node, release)
        self.comes_back(node)
        expect(f'{node.name} runs the old module', runs(node, self.release), release is self.old)

    def comes_back(self, node):
        up(node)
        all_ok(self.lab)
        self.goes_on()

    def verify(self):
        """All members have the same data, as `raftblk verify` sees it under load."""
        node = self.writer.node
        term = node.status(VOLUME)['term']
        node.raftblk('verify', VOLUME, timeout=120)
        expect('the term', node.status(VOLUME)['term'], term)
        found = node.status(VOLUME)['verify']
        expect(f'verify compared all and found nothing: {json.dumps(found)}',
               [found[key] for key in ('done', 'differ', 'skipped', 'in_part')],
               [node.status(VOLUME)['size'], 0, 0, 0])

    def upgrade_too_early(self, node, old):
        """One member still runs the old module."""
        if self.is_behind:
            refuses_upgrade(node, because=old)
        else:
            node.raftblk('upgrade', VOLUME)
            expect('features', features(node), self.features)

    def can_upgrade(self):
        """Each member says so, and none has done it by itself."""
        for node in self.lab:
            self.lab.wait(lambda: 'raftblk upgrade' in node.raftblk('status', check=False).out, 60,
                          f'the status of {node.name} to offer the upgrade')
        all_ok(self.lab)
        expect('features', [features(node) for node in self.lab], [self.features] * 3)
        expect('disks that are marked', any(is_marked(node) for node in self.lab), False)

    def upgrade(self, node):
        self.lab.say(f'raftblk upgrade on {node.name}')
        node.raftblk('upgrade', VOLUME)
        has_feature(self.lab)
        node.raftblk('upgrade', VOLUME)
        all_ok(self.lab)
        expect('status still offers it', 'raftblk upgrade' in node.raftblk('status').out, False)
        self.goes_on()

    def power_cut(self):
        """All machines lose power, and a random part of what was not flushed."""
        node = self.writer.node
        self.lab.kill(keep=self.oracle.run * 10)
        self.writer.died()
        self.lab.say(f'the power was cut; marked disks: {[is_marked(one) for one in self.lab]}')
        self.writer = None
        self.lab.start()
        up_all(self.lab)
        all_ok(self.lab)
        self.write_on(node)

    def save(self):
        """Copy all disks while the volume is down, for restore()."""
        self.stop_writer()
        down_all(self.lab)
        saved = {node: read_disk(node) for node in self.lab}, copy.deepcopy(self.oracle)
        up_all(self.lab)
        return saved

    def restore(self, saved):
        disks, oracle = saved
        self.stop_writer()
        down_all(self.lab)
        each(self.lab, lambda node: write_disk(node, disks[node]))
        self.oracle = copy.deepcopy(oracle)
        up_all(self.lab)
        all_ok(self.lab)
        self.write_on(self.lab.node(1))

    def finish(self):
        self.stop_writer()
        caught_up(self.lab)
        for node in self.with_data:
            self.oracle.verify(node)
        finish(self.lab, members=[node.number for node in self.with_data])
        expect('disks that old modules refuse', [is_marked(node) for node in self.lab], [True] * 3)


def one_at_a_time(cluster, after_step=lambda: None):
    """The steps of the README up to `raftblk upgrade`.  Each release leads members of the other."""
    n1, n2, n3 = cluster.lab
    cluster.install_tool()
    after_step()
    cluster.restart(n2)
    after_step()
    cluster.verify()
    cluster.write_on(n2)
    cluster.verify()
    cluster.restart(n3)
    after_step()
    cluster.upgrade_too_early(n2, old=n1)
    cluster.restart(n1)
    after_step()
    cluster.write_on(n1)
    cluster.switch(n2, cluster.old)
    after_step()
    cluster.upgrade_too_early(n3, old=n2)
    cluster.switch(n2, cluster.new)
    if cluster.is_behind:
        cluster.can_upgrade()


def under_load(cluster):
    cluster.units_switch()
    one_at_a_time(cluster)
    cluster.units_switch()
    cluster.upgrade(cluster.lab.node(3))
    cluster.units_switch()
    cluster.verify()
    cluster.finish()


def cut_during_upgrade(cluster, slow, enough):
    """Cut the power as soon as so many disks are marked.  Those of the slow machines come last."""
    lab = cluster.lab
    for node in lab:
        node.disks[0].delay(150000 if node.number in slow else 30000)
    lab.node(1).spawn(['raftblk', 'upgrade', VOLUME])
    lab.wait(lambda: sum(is_marked(node) for node in lab) >= enough, 60,
             f'{enough} disks to be marked', every=0.002)
    cluster.power_cut()


def with_power_cuts(cluster):
    lab = cluster.lab
    one_at_a_time(cluster, cluster.power_cut)
    saved = cluster.save()
    lab.allow(HALF_MARKED)
    for slow, enough in (((2, 3), 1), ((1,), 1), ((3,), 2), ((), 3)):
        cluster.restore(saved)
        cluster.can_upgrade()
        cut_during_upgrade(cluster, slow, enough)
        cluster.upgrade(lab.node(2))
        cluster.verify()
    cluster.power_cut()
    has_feature(lab)
    cluster.verify()
    cluster.finish()
