# SPDX-License-Identifier: GPL-2.0
"""A verb acts on the volume that was named, in whichever form, and never on another one."""

import signal

import _pool
from _common import expect, refused

LAB = {'nodes': 1, 'disk': '128M', 'slow': 2}
TIMEOUT = 600


def events_by_path(lab, node, device):
    def has_event():
        node.run(f': >{device}')
        return '"owner"' in events.out

    events = node.spawn(f'exec raftblk events {device}')
    lab.wait(has_event, 20, 'an event')
    events.kill()


def service_by_path(node, device):
    """A script stands in for a systemd on which the service is paused."""
    node.run('mkdir -p /etc/systemd/system; cat >/etc/systemd/system/raftblk-web.target',
             input='[X-Raftblk]\nWait=30000\n')
    node.run('cat >/bin/systemctl; chmod +x /bin/systemctl',
             input='#!/bin/sh\ncase $* in *ActiveState*) echo inactive;; *) echo disabled;; esac\n')
    for name in 'web', 'tank/web', device:
        refused(node, f'set {name} shared=yes', 'has a service')
    node.run('rm /bin/systemctl /etc/systemd/system/raftblk-web.target')


def service_of_namesake(node):
    node.run('modprobe brd rd_nr=1 rd_size=16384')
    node.raftblk('create', 'db', '/dev/ram0', '--addr', '10.0.0.1:7500', '--log-size', '4M',
                 timeout=120)
    refused(node, 'service pause tank/db', 'is another volume here')


def minor_is_reused(lab, node):
    minor = node.status('tank/web')['minor']
    watcher = node.spawn('exec raftblk watch tank/web')
    lab.wait(lambda: watcher.out, 60, 'the first line')
    watcher.kill(signal.SIGSTOP)
    node.raftblk('delete', 'tank/web', '--yes', timeout=300)
    _pool.create(node, 'other', *_pool.SMALL, '--copies', '1')
    expect('the minor number of the next volume', node.status('tank/other')['minor'], minor)
    watcher.kill(signal.SIGCONT)
    lab.wait(watcher.ended, 20, 'watch to end')
    expect(f'it says why ({watcher.err})', 'tank/web is no longer up' in watcher.err)


def run(lab):
    n1 = _pool.form(lab, size='64M')
    for name in 'db', 'web':
        _pool.create(n1, name, *_pool.SMALL, '--copies', '1')
    device = _pool.attach(n1, 'web')
    events_by_path(lab, n1, device)
    service_by_path(n1, device)
    service_of_namesake(n1)
    minor_is_reused(lab, n1)
