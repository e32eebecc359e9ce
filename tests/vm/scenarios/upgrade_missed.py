# SPDX-License-Identifier: GPL-2.0
"""A member misses the upgrade, comes back with the old module, and then with the new one.

It catches up once from the log, and once by copying, because the log no longer has the entry.
"""

import re

from rblab.compare import dump

from _common import DEVICE, VOLUME, caught_up, each, expect, up
from _release import all_ok, switch, up_all
from _upgrade import BEFORE_FEATURE, FEATURE, Cluster, has_feature, is_marked

LAB = {'nodes': 3, 'disk': '24M', 'slow': 3}
TIMEOUT = 600
LONG = True

LACKS = rf'node 3 is not connected, because its module lacks features of this volume \(.*{FEATURE}'
OLD_SAYS = r'node [12] refuses this member, because the volume needs raftblk [\d.]+ or newer; '


def misses_upgrade(cluster, node):
    """The member agrees to the upgrade, but loses power before its disk has anything of it."""
    n1 = cluster.lab.node(1)
    cluster.can_upgrade()
    cluster.stop_writer()
    node.disks[0].ask('stall')
    command = n1.spawn(['raftblk', 'upgrade', VOLUME])
    has_feature([n1])
    node.kill()
    command.wait(60 * cluster.lab.patience(), check=True)
    expect('its disk is marked', is_marked(node), False)


def stays_out(cluster, node):
    """With the old module it comes up, but gets nothing that this module cannot read."""
    n1 = cluster.lab.node(1)
    before = dump(node.disk_path)['log']['last_index']
    seen = len(n1.console())
    cluster.old.install(node)
    node.start()
    up(node)
    cluster.lab.wait(lambda: re.search(LACKS, n1.console()[seen:]), 60,
                     'n1 to say what the member lacks')
    cluster.lab.wait(lambda: re.search(OLD_SAYS, node.console()), 60, 'it to say what it needs')
    cluster.oracle.write(n1, count=100).wait()
    cluster.lab.wait(lambda: n1.status(VOLUME)['state'] == 'degraded', 60, 'n1 to say degraded')
    expect('the end of its log', node.status(VOLUME)['last'], before)


def run(lab):
    n1, _, n3 = lab
    lab.allow(LACKS, OLD_SAYS)
    cluster = Cluster(lab, version=BEFORE_FEATURE.version)
    cluster.stop_writer()
    each(lab, lambda node: switch(node, cluster.new))
    up_all(lab)
    saved = cluster.save()
    for beyond_log in (False, True):
        lab.say(f'n3 misses the upgrade{", and more than the log holds" if beyond_log else ""}')
        cluster.restore(saved)
        misses_upgrade(cluster, n3)
        if beyond_log:
            for _ in range(5):
                n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=1 count=3 oflag=direct')
        stays_out(cluster, n3)
        switch(n3, cluster.new)
        up(n3)
        all_ok(lab)
        caught_up(lab)
        has_feature([n3])
        expect('n3 has copied blocks', n3.status(VOLUME)['stats']['fetch_bytes'] > 0, beyond_log)
        expect('its disk is marked', is_marked(n3))
        for node in (n1, n3):
            cluster.write_on(node)
            cluster.verify()
    cluster.finish()
