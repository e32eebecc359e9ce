# SPDX-License-Identifier: GPL-2.0
"""Three machines with Debian 13 have the packages, follow the README, and get a new kernel in turn.

guest/mkinstalled has typed the README's apt line, and has seen apt refuse a changed package.
"""

from rblab.oracle import Oracle

import _pool
import _readme
from _common import each, expect
from _page import type_on

LAB = {'nodes': 3, 'systemd': [1, 2, 3], 'installed': True, 'extra_disks': {'b': '4G'},
       'mem': 768, 'slow': 2,     # Without these, an emulated machine boots much sooner.
       'append': 'systemd.show_status=0 systemd.mask=getty.target apparmor=0'}
TIMEOUT = 1500
MODULE = False
LONG = True


def connect(node):
    node.run('systemctl start multi-user.target && udevadm settle', timeout=120)
    node.run('cat >/etc/network/interfaces && ifup eth0',
             input=f'auto eth0\niface eth0 inet static\n\taddress {node.address}/24\n')
    node.run(f'echo {node.name} >/etc/hostname && hostname {node.name}')


def follow_readme(lab):
    token = ''
    for who, command in _readme.commands(size=None):
        for node in lab if who == 'all' else [lab.node(int(who[1]))]:
            said = type_on(node, command, input=token if ' join ' in command else None)
            if ' token ' in command:
                token = said.out
    refused = type_on(lab.node(2), f'mount {_readme.DEVICE} /mnt', check=False)
    expect('a second mount says what the README quotes', "Can't open blockdev" in refused.err)


def update(lab, node):
    """Return the machine's release before and after."""
    before = node.run('uname -r').out
    node.run('cp -al --remove-destination /next/. / && rm -r /next', timeout=300)
    expect('a missing module', node.raftblk('status', '--json').get('module_missing'), None)
    node.system.kernel = 'next'
    node.reboot(timeout=120)
    lab.wait(lambda: not node.run(f'test -b {_readme.DEVICE}', check=False).rc, 120,
             f'the volume on {node.name}', every=3)
    for other in lab:
        _pool.await_ok(lab, other)
    return before, node.run('uname -r').out


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_pool.SAYS)
    each(lab, connect)
    follow_readme(lab)
    n1.run('fallocate -l 1M /mnt/blocks')
    oracle = Oracle('/mnt/blocks', blocks=256, qd=1)

    # The writer's own machine comes last, when the writer has moved.
    for user, others in (n1, [n3, n2]), (n2, [n1]):
        if user is not n1:
            _readme.mount(user)
            oracle.verify(user)
        writer = oracle.write(user, pause=200000)
        for node in others:
            lab.say(f'{node.name} gets a new kernel, while {user.name} writes')
            before, after = update(lab, node)
            lab.say(f'from {before.strip()} to {after.strip()}')
            expect('it runs another kernel', before != after)
            writer.wait_acks(writer.acks + 10, 300)
        expect('failed writes', writer.stop().errors, 0)
        user.run('umount /mnt', timeout=120)
    _readme.mount(n3)
    oracle.verify(n3)
    n3.run('umount /mnt', timeout=120)
    for node in lab:
        node.raftblk('down', _pool.POOL, '--force', timeout=120)
