# SPDX-License-Identifier: GPL-2.0
"""udev and systemd bring up a pool at boot: tend, copies, devices, /etc/fstab and a service."""

import re

import _pool
from _common import expect
from _page import chapter, type_on
from _pool import POOL
from _service import put_unit
from _shards import GROUP, logical_volumes
from pacemaker import ocf_tester

LAB = {'nodes': 1, 'disk': '256M', 'systemd': [1], 'modules': ['dm_mod', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools', 'resource-agents', 'libxml2-utils']}
TIMEOUT = 900
LONG = True

TEND = f'raftblk-tend@{POOL}'
FSTAB = '/dev/raftblk/db /srv ext4 _netdev,nofail 0 0'
APP = '[Service]\nExecStart=sleep 9999\n'


def await_users(lab, node):
    lab.wait(lambda: ' /srv ' in node.run('cat /proc/mounts').out, 180, 'the mount', every=2)
    lab.wait(lambda: not node.run('systemctl is-active app', check=False).rc, 180, 'the service',
             every=2)
    expect('the file', node.run('cat /srv/file').out, 'one\n')


def check_units(node):
    failed = node.run('systemctl list-units --failed --no-legend "raftblk*"').out
    expect('units that have failed', failed, '')
    units = node.run('systemctl list-units --all --no-legend "raftblk@*"').out
    expect(f'one unit, for the root ({units})', len(units.splitlines()), 1)
    node.run(f'systemctl is-active {TEND}')
    expect('links', node.run('ls /dev/raftblk').out.split(), ['db', 'web'])


def find_disk(node):
    """The manual's command leads from a line of the kernel log to the disk."""
    copy = re.search(r'/db\): .*(/dev/dm-\d+)', node.run('dmesg').out)[1]
    advice = re.search('`(lsblk .*?)/dev/dm-7`', chapter('The kernel log', 'monitoring.md'))[1]
    expect('the disk below the copy', 'vda' in type_on(node, advice + copy).out)


def check_watchers(lab, node):
    node.run('systemctl is-active raftblk-guard')
    for verb in 'watch', 'top':
        shown = node.spawn(['raftblk', verb])
        lab.wait(lambda: POOL in shown.out and 'db' in shown.out, 60, f'{verb} to show the pool')
        shown.kill()
    monitor = node.spawn(['raftblk', 'monitor', POOL])
    node.run(f'systemctl stop {TEND}')
    lab.wait(lambda: 'tend does not run' in monitor.out, 60, 'monitor to miss tend')
    node.run(f'systemctl start {TEND}')
    lab.wait(lambda: f'{POOL} OK' in monitor.out or 'only copy' in monitor.out, 60,
             'monitor to see tend again')
    monitor.kill()


def run(lab):
    n1 = lab.node(1)
    _pool.form_with_systemd(lab, n1)
    for name in 'db', 'web', 'idle':
        _pool.create(n1, name, *_pool.SMALL, '--copies', '1')
    for name in 'db', 'web':
        n1.run(f'raftblk attach {POOL}/{name} && mke2fs -q -t ext4 /dev/raftblk/{name}',
               timeout=120)
    n1.run(f'mount /dev/raftblk/db /srv && echo one >/srv/file && echo "{FSTAB}" >>/etc/fstab')
    put_unit([n1], 'app.service', APP)
    n1.run(f'mkdir /web && raftblk service {POOL}/web --mount /web --start app', timeout=180)
    await_users(lab, n1)
    n1.run(f'systemctl kill --signal=KILL {TEND}')

    lab.say('it reboots')
    n1.reboot(180)
    await_users(lab, n1)
    expect('the filesystems were unmounted', 'recovery complete' not in n1.run('dmesg').out)
    _pool.await_whole(lab, n1, 3)
    find_disk(n1)
    check_units(n1)

    lab.say("monitor, watch, top, and Pacemaker's agent")
    check_watchers(lab, n1)
    _pool.attach(n1, 'idle')
    ocf_tester(n1, 'idle')

    lab.say('the pool ends')
    n1.raftblk('service', 'remove', 'web', timeout=120)
    n1.raftblk('down', POOL, '--unmount', timeout=180)
    lab.wait(lambda: n1.run(f'systemctl is-active {TEND}', check=False).out == 'inactive\n', 60,
             'tend to end', every=1)
    n1.raftblk('wipe', f'/dev/{GROUP}/{POOL}-root', '--yes', timeout=180)
    expect('logical volumes', logical_volumes(n1), {})
