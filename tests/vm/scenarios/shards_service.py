# SPDX-License-Identifier: GPL-2.0
"""A service follows a volume with shards: it is moved, and its machine dies."""

import _shards
from _common import VOLUME, await_ok, expect
from _service import BEAT, LOST_SAYS, Beats, put_unit, runs_on, set_up

LAB = {'nodes': 3, 'disk': '128M', 'systemd': [1, 2, 3], 'packages': ['lvm2'],
       'modules': ['dm_mod']}
TIMEOUT = 1800
LONG = True


def run(lab):
    lab.allow(*LOST_SAYS)
    _shards.form(lab, shards=2, size='32M')
    beats = Beats(lab)
    for node in lab:
        beats.listen(node)
    put_unit(lab, 'beat.service', BEAT)
    set_up(list(lab), '--start beat')
    first = beats.next(1)
    runs_on(first)
    first.run('until [ "$(wc -l </srv/db/log)" -gt 1 ]; do sleep 0.2; done')
    await_ok(first)

    first.raftblk('service', 'move', VOLUME, timeout=300)
    second = beats.next(2)
    second.run(f'grep {first.name} /srv/db/log')
    second.run(f'until grep {second.name} /srv/db/log; do sleep 0.2; done; sync')

    second.kill()
    third = beats.next(3)
    runs_on(third)
    third.run(f'grep {second.name} /srv/db/log')
    expect('the machines that ran it', len(beats.order), 3)
    expect('the cause', third.status(VOLUME)['cause'], 'away')
    for node in sorted(set(lab) - {second}, key=lambda node: node is third):
        node.raftblk('service', 'remove', VOLUME, timeout=300)
