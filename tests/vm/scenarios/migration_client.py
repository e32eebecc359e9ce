# SPDX-License-Identifier: GPL-2.0
"""libvirt migrates a guest that writes all the time from a member to a client, and back."""

import migration
from _cache import has_cache, switch_on
from _clients import add, attach
from _common import VOLUME, expect, finish, form

LAB = {'nodes': 3, 'disk': '96M', 'systemd': [1, 2], 'slow': 2, 'mem': 640,
       'packages': ['libvirt-daemon-system', 'qemu-system-x86', 'apparmor', 'dbus',
                    'openssh-server']}
TIMEOUT = 1800
LONG = True
VARIANTS = {
    'migration_cache': {
        'TITLE': 'The same with cache=writeback.  For some migrations, the volume is shared.',
        'ARGS': {'cache': True}},
}

MEMBERS = [1, 3]


def there_and_back(lab, cache=False):
    hosts = source, target = lab.node(1), lab.node(2)
    migration.install(lab, hosts)
    guest = migration.Guest(lab)
    for node in hosts:
        guest.listen(node)
    migration.type_chapter(hosts, 'Prepare the hosts')
    migration.type_chapter(hosts, 'Make a guest')
    guest.writes_on(source)
    for number in range(lab.times(6, 2)):
        # Both ways, as Proxmox does it.
        shares = cache and number % 4 in (0, 3)
        lab.say(f'migration to {target.name}')
        if shares:
            hosts[0].raftblk('set', VOLUME, 'shared=yes')
        migration.migrate(source, target)
        if shares:
            hosts[0].raftblk('set', VOLUME, 'shared=no')
        guest.writes_on(target)
        expect('the device has a cache', has_cache(target), cache)
        source, target = target, source
    source.run('virsh destroy guest')
    guest.check(target)


def run(lab, cache=False):
    form(lab, '16M', create=['--block-size', '512'], members=MEMBERS)
    attach(lab.node(2), *add(lab.node(1), 'n2'))
    if cache:
        switch_on(lab)
    there_and_back(lab, cache)
    finish(lab, members=MEMBERS)
