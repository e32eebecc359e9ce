# SPDX-License-Identifier: GPL-2.0
"""What the scenarios for recovery-pool.md share."""

from rblab.oracle import Oracle

import _pool
from _common import expect
from _pool import POOL, attach

PAGE = 'recovery-pool.md'
ROOT = f'/dev/vg/{POOL}-root'
# It stands in for LVM, and stops at the last step of a copy's rescue.
STOPS = '''#!/bin/sh
case "$*" in *"--addtag raftblk_copy="*) touch /tmp/stopped; exec sleep 5;; esac
PATH=${PATH#*:} exec lvm "$@"
'''


def interrupt(node, command):
    node.run('mkdir -p /tmp/bin && cat >/tmp/bin/lvm && chmod +x /tmp/bin/lvm', input=STOPS)
    node.run(f'rm -f /tmp/stopped; PATH=/tmp/bin:$PATH {command} >/tmp/said 2>&1 & '
             'while [ ! -e /tmp/stopped ]; do kill -0 $! || { cat /tmp/said; exit 1; }; '
             'sleep 1; done; kill -9 $!', timeout=600)


def cut_power(node):
    """Return what a real machine would have kept in /etc."""
    kept = {name: node.run(f'cat /etc/raftblk/{name}').out for name in attached(node)}
    node.kill()
    return kept


def start(node, kept):
    node.start()
    for name, text in kept.items():
        node.run(f'mkdir -p /etc/raftblk; cat >/etc/raftblk/{name}', input=text)
    _pool.up(node)


def attached(node):
    return node.run('ls /etc/raftblk', check=False).out.split()


def copy_of(node, name):
    return node.run(f'ls /dev/vg/{POOL}-{name}-*').out.strip()


def write(node, name, oracle=None):
    oracle = oracle or Oracle(None, blocks=256)
    oracle.device = attach(node, name)
    writing = oracle.write(node)
    writing.wait_acks(50)
    writing.stop()
    return oracle


def check(node, name, oracle):
    """The volume is attached already."""
    oracle.device = node.status(name)['device']
    expect(f'{name}: blocks that were written', oracle.verify(node) > 0)
    expect(f'{name}: writes that failed', oracle.errors, 0)
