# SPDX-License-Identifier: GPL-2.0
"""Settings hold on the members that they belong to, and after a power cut."""

from rblab.agent import TERMINAL

from _common import VOLUME, caught_up, each, expect, finish, form, leader, up

LAB = {'nodes': 3, 'disk': '64M'}
TIMEOUT = 300

EVERYWHERE = (30000, True, 0)
ON_ONE = (30000, True, 8 << 20)


def settings(node):
    now = node.status(VOLUME)
    return now['io_timeout'], now['quorum_reads'], now['rate_max']


def run(lab):
    form(lab, '8M')
    first = leader(lab)
    one = next(node for node in lab if node is not first)
    others = [node for node in lab if node is not one]
    said = one.raftblk('set', VOLUME, 'io-timeout=30s', 'rate-max=8M')
    expect('what a script is told', said.out, '')
    said = others[0].spawn(['raftblk', 'set', 'read-mode=quorum'], TERMINAL).wait(60, check=True)
    expect('what a terminal shows', said.out.strip(), f'{VOLUME} now has read-mode=quorum')
    lab.wait(lambda: settings(one) == ON_ONE and
             all(settings(node) == EVERYWHERE for node in others), 30, 'all members to follow')
    caught_up(lab)          # They are on every disk, too.

    lab.kill(*(node.number for node in others))
    # As long as it leads, it could store a setting that nobody has confirmed.
    lab.wait(lambda: one.status(VOLUME)['leader'] == 0, 60, 'the last one to be without a leader')
    said = one.raftblk('set', VOLUME, 'io-timeout=2s', check=False, timeout=60)
    expect('without a majority: it says so', said.rc != 0 and 'may not have been stored' in said.err)
    expect('it holds here', settings(one), (2000, *ON_ONE[1:]))

    one.kill()
    lab.start()
    up(one)         # alone, so nobody else can have told it
    expect('after a power cut', settings(one), ON_ONE)
    each(others, up)
    expect('on the others', [settings(node) for node in others], [EVERYWHERE] * 2)
    finish(lab)
