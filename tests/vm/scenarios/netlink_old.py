# SPDX-License-Identifier: GPL-2.0
"""A leader of 0.2 answers the netlink commands.  Beside its module, today's tool uses TCP."""

from rblab.release import Release, releases

import netlink
from _common import VOLUME, form
from _netlink import Netlink

LAB = {'nodes': 3, 'disk': '32M', 'slow': 2}
TIMEOUT = 600


def run(lab):
    n1, n2, n3 = lab
    old = Release(lab, releases.BY_VERSION['0.2'].commit)
    old.install(n1)
    old.install_module(n2)
    lab.allow(*netlink.SAYS)
    form(lab, '4M')
    nl = Netlink(n3)
    netlink.each_command(lab, nl)
    netlink.refusals(lab, nl)
    for verb, fenced in ('fence', [3]), ('unfence', []):
        n2.raftblk(verb, VOLUME, 'n3')
        netlink.await_fenced(n3, fenced)
    nl.do('member-remove', node_id=2)
    netlink.await_members(n3, n1='voter', n3='voter')
