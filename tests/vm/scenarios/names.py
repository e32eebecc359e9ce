# SPDX-License-Identifier: GPL-2.0
"""Machines are called by their other names, and lock takes the options of flock."""

from _common import VOLUME, expect, form, members, settled

LAB = {'nodes': 3, 'disk': '48M'}
TIMEOUT = 600

HOSTS = ''.join(f'10.0.0.{n} n{n}.example.org n{n} db{n}\n' for n in (1, 2, 3))


def client(n1, n3):
    printed = n1.raftblk('client', 'add', VOLUME, 'web').out
    n3.run('raftblk attach "db1 db2"', input=printed, timeout=120)
    n3.raftblk('fence', VOLUME, 'WEB')
    expect('the fence', n1.raftblk('fence', VOLUME, 'Web', '--status').out, 'fenced\n')
    n3.raftblk('detach', VOLUME)
    expect('a bad id', n1.raftblk('client', 'remove', VOLUME, '7x', check=False).rc, 2)
    n1.raftblk('client', 'remove', VOLUME, 'Web')


def restart(n1, n2):
    n1.raftblk('fence', VOLUME, 'n2.example.org')
    for node in n2, n1:
        node.raftblk('down', VOLUME, '--force')
    for node in n2, n1:
        node.raftblk('up', VOLUME, '--addr', 'db1=10.0.0.1,db2=10.0.0.2', timeout=120)
    expect('the fence', n1.raftblk('fence', VOLUME, 'db2', '--status').out, 'fenced\n')
    n1.raftblk('unfence', VOLUME, 'db2')


def run(lab):
    n1, n2, n3 = lab
    lab.allow(r'^raftblk')
    form(lab, '4M', ['--size', '8M'], members=[1, 2])
    for node in lab:
        node.run('cat >/etc/hosts', input=HOSTS)
    n1.raftblk('transfer', VOLUME, '10.0.0.2:7450')
    expect('under a lock', n1.run(f'raftblk lock -nE 9 {VOLUME} job -c "echo a | tr a b"').out,
           'b\n')
    client(n1, n3)
    restart(n1, n2)
    n3.raftblk('join', 'db1', n3.device, '--addr', n3.address, '--replace', 'db2', '--token',
               n1.raftblk('token', VOLUME).out, timeout=300)
    lab.wait(lambda: members(n1) == {1: 'voter', 3: 'voter'} and settled(n1), 60, 'the replacement')
