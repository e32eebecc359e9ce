# SPDX-License-Identifier: GPL-2.0
"""A client exports a volume with shards, and no member may set what would break the export.

A unit that does nothing stands in for the export.  The members have no service.
"""

from rblab.release import Release, releases

import _pool
import _release
import _shards
from _common import VOLUME, each, expect, refused
from _service import put_unit, runs_on

LAB = {'nodes': 4, 'disk': '128M', 'systemd': [4], 'modules': ['dm_mod', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools'], 'slow': 2}
TIMEOUT = 900
LONG = True
VARIANTS = {
    'export_refusals_pool': {
        'TITLE': "No machine of a pool may set what would break a client's export.",
        'ARGS': {'kind': 'pool'}},
    'export_refusals_older': {
        'TITLE': 'An export runs beside the module of 0.4, and below a leader of 0.4.',
        'LAB': {'nodes': 3, 'systemd': [2, 3]},
        'ARGS': {'kind': 'older'}},
}

IDLE = '[Service]\nExecStart=/bin/sleep 1d\n'
SETTINGS = 'cache=writeback', 'io-timeout=30s'


def attach(client, member):
    client.load()
    token = member.raftblk('client', 'add', VOLUME, client.name).out.split()[-1]
    client.raftblk('attach', member.name, '--token', token, timeout=120)


def serve(client, unit):
    put_unit([client], f'{unit.removesuffix(VOLUME)}.service', IDLE)
    client.run('udevadm settle', timeout=120)
    client.raftblk('service', VOLUME, '--start', unit, timeout=120)
    runs_on(client)


def only_an_export_refuses(client, members, name=VOLUME):
    serve(client, f'raftblk-nvme@{VOLUME}')
    for node in members:
        for setting in *SETTINGS, 'read-mode=quorum io-timeout=30s':
            refused(node, f'set {name} {setting}', 'is exported', 1)
        now = node.status(name)
        expect(f'what stays on {node.name}', (now['io_timeout'], now['quorum_reads'], now['cache']),
               (0, False, 'writethrough'))
    members[0].raftblk('set', name, 'cache=writethrough', 'io-timeout=0')
    client.raftblk('service', 'remove', VOLUME, timeout=120)
    serve(client, 'other')
    members[0].raftblk('set', name, *SETTINGS)
    client.raftblk('service', 'remove', VOLUME, timeout=120)


def shards(lab, client, members):
    _shards.form(lab, shards=2, size='32M', members=[1, 2, 3])
    attach(client, members[0])
    only_an_export_refuses(client, members)


def pool(lab, client, members):
    _pool.form(lab, members=[1, 2, 3])
    _pool.create(members[0], VOLUME)
    client.load()
    token = members[0].raftblk('client', 'add', _pool.POOL, client.name).out.split()[-1]
    client.raftblk('attach', members[0].name, '--token', token, timeout=120)
    for node in client, members[0]:
        _pool.attach(node, VOLUME)
    only_an_export_refuses(client, members[:2], f'{_pool.POOL}/{VOLUME}')


def older(lab, client, members):
    """A client starts its service only with a lease, so its notice has reached the leader."""
    leader, old_client = members
    each(members, Release(lab, releases.BY_VERSION['0.4'].commit).install)
    _release.form([leader])
    Release(lab).install_tool(old_client)
    for node in old_client, client:
        attach(node, leader)
        serve(node, f'raftblk-nvme@{VOLUME}')
        node.raftblk('service', 'remove', VOLUME, timeout=120)


def run(lab, kind='shards'):
    *members, client = lab
    {'shards': shards, 'pool': pool, 'older': older}[kind](lab, client, members)
    lab.kill()
