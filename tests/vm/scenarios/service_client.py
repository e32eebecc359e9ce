# SPDX-License-Identifier: GPL-2.0
"""A service with the default --wait runs on a client of shards, and outlives the leader."""

import _shards
from _common import VOLUME, expect
from _service import BEAT, process_of, put_unit, runs_on

LAB = {'nodes': 4, 'disk': '128M', 'systemd': [4], 'packages': ['lvm2'], 'modules': ['dm_mod'],
       'slow': 2}
TIMEOUT = 600
LONG = True


def run(lab):
    n1, client = lab.node(1), lab.node(4)
    _shards.form(lab, shards=2, size='32M', members=[1, 2, 3])
    client.load()
    token = n1.raftblk('client', 'add', VOLUME, client.name).out.split()[-1]
    client.raftblk('attach', n1.name, '--token', token, timeout=120)
    client.run(f'udevadm settle; mke2fs -q -t ext4 /dev/raftblk/{VOLUME}', timeout=120)
    put_unit([client], 'beat.service', BEAT)
    client.raftblk('service', VOLUME, '--mount', '/srv', '--start', 'beat', timeout=120)
    runs_on(client)
    before = process_of(client, 'beat')
    refused = n1.raftblk('fence', VOLUME, client.name, check=False)
    expect('a fence is refused', 'raftblk service move' in refused.err)

    lab.node(client.status(VOLUME)['leader']).kill()
    client.run('sleep 4; touch /srv/a; sync /srv', timeout=120)
    lab.say(client.run(f'journalctl -o short-monotonic -u raftblk-service@{VOLUME}').out)
    expect('the process', process_of(client, 'beat'), before)
    client.raftblk('service', 'pause', VOLUME, timeout=120)
    expect('the cause', client.status(VOLUME)['cause'], 'no-service')
    lab.kill()
