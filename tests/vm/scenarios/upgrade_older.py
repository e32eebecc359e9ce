# SPDX-License-Identifier: GPL-2.0
"""A cluster of release 0.1 is upgraded under load, straight to today's code.

Two members with the new module encrypt at once.  After `raftblk upgrade`, the old way is closed.
"""

import os

from rblab.lab import Lab

from _common import expect
from _keys import REFUSED, encrypted, new_token, peer, secret_number, verdict, with_token
from _upgrade import Cluster, features, one_at_a_time

LAB = {'nodes': 3, 'disk': '24M', 'slow': 3}
TIMEOUT = 400
LONG = True


def new_members_encrypt(lab: Lab) -> None:
    new = [node for node in lab if features(node) is not None]
    for node in new:
        wanted = {other.number: other in new for other in lab if other is not node}
        lab.wait(lambda: encrypted(node) == wanted, 60, f'{node.name} to encrypt: {wanted}')


def old_token_gets(lab: Lab, token: str) -> list[list[str]]:
    """What each member says to it: in version 1, as a token, and as secret 0 of a newcomer."""
    claim = with_token(token)
    newcomer = {**claim, 'passes': False, 'id': 1000, 'private': os.urandom(32)}
    return [[verdict(lab.node(3), node, {**claim, 'version': 1}, peer.JOIN),
             verdict(lab.node(3), node, claim, peer.JOIN),
             verdict(lab.node(3), node, newcomer)] for node in lab]


def run(lab: Lab) -> None:
    cluster = Cluster(lab, version='0.1')
    token = new_token(lab.node(1))
    one_at_a_time(cluster, lambda: new_members_encrypt(lab))
    new_members_encrypt(lab)
    expect('the old token, before', old_token_gets(lab, token), [['accepted'] * 3] * 3)
    cluster.upgrade(lab.node(3))
    lab.wait(lambda: all(secret_number(node) for node in lab), 60, 'all to have a new secret')
    lab.allow(REFUSED)
    expect('the old token, after', old_token_gets(lab, token),
           [['EPROTONOSUPPORT', 'ENOKEY', 'EKEYREVOKED']] * 3)
    new_members_encrypt(lab)
    cluster.verify()
    cluster.finish()
