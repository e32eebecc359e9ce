# SPDX-License-Identifier: GPL-2.0
"""Requests to the leader race with `down --force` and the removal of the module."""

import netlink
from _common import VOLUME, caught_up, expect, form, members, up
from _netlink import Netlink

LAB = {'nodes': 2, 'disk': '32M', 'slow': 2}
TIMEOUT = 600
DEBUG = True

# None of these leaves anything changed, whether it is carried out or not.
REQUESTS = (('member-remove', {'node_id': 9}), ('member-set', {'node_id': 1, 'role': 'voter'}),
            ('transfer', {'node_id': 1}), ('fence', {'node_id': 9}), ('unfence', {'node_id': 1}),
            ('change', {'request': netlink.election(False)}))


def race(node, hinder):
    """Return how the requests have ended."""
    nl = Netlink(node)
    netlink.lead(nl, 1)
    hinder()
    requests = [nl.start(command, **values) for command, values in REQUESTS * 2]
    for request in requests[:len(REQUESTS)]:
        request.await_sent()
    requests.pop(0).process.kill()
    node.raftblk('down', VOLUME, '--force')
    results = [request.result() for request in requests]
    for got in results:
        expect(f'an error has a cause: {got}', 'refusal' in got.reply, bool(got.error))
    node.unload()
    return {got.reply.get('refusal', 'done') for got in results}


def run(lab):
    n1, n2 = lab
    form(lab, '4M')

    def lose_leader():
        lab.cut(1, 2)
        lab.wait(lambda: not n2.status(VOLUME)['leader'], 60, 'n2 to miss its leader')

    for node, where, hinder in ((n2, 'anywhere', lambda: None),
                                (n1, 'on the leader', lambda: None),
                                (n2, 'in a handshake', lambda: lab.slow(1, 2, delay=400)),
                                (n2, 'for a connection', lambda: lab.cut(2, 1, oneway=True)),
                                (n2, 'for a leader', lose_leader)):
        ends = race(node, hinder)
        lab.say(f'requests that wait {where}: {", ".join(sorted(ends))}')
        if where.startswith('for'):
            expect('`down` has ended requests', 'not-up' in ends)
        lab.heal()
        up(node)
        caught_up(lab)
    expect('the members', members(n1), {1: 'voter', 2: 'voter'})
