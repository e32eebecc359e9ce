# SPDX-License-Identifier: GPL-2.0
"""The commands on a machine whose device is a client, beside a copy that has come later."""

import _pool
from _common import expect, refused
from _page import type_on
from _pool import POOL, SMALL

LAB = {'nodes': 2, 'disk': '256M', 'mem': 320, 'slow': 2}
TIMEOUT = 900
LONG = True

DB = f'{POOL}/db'


def says(node, command, text=''):
    expect(f'{command} says {text!r}', text in type_on(node, f'raftblk {command}').out)


def make(node, name):
    """Return the device."""
    _pool.create(node, name, *SMALL, '--copies', '1', '--on', 'n2')
    device = _pool.attach(node, name)
    says(node, f'set {POOL}/{name} copies=2')
    says(node, f'status {POOL}/{name}', 'beside a copy here')
    return device


def inspect_and_tune(n1, n2):
    says(n1, 'set db io-timeout=5m rate-max=64M')
    says(n1, 'status db --settings', 'rate-max=64M')
    expect('io-timeout', n1.status(DB)['io_timeout'], n2.status(DB)['io_timeout'])
    says(n1, f'transfer {DB} n1')
    says(n1, 'verify db')
    expect('what verify has found', n1.status(DB)['verify']['differ'], 0)
    lock = _pool.hold_lock(n1, 'db')
    says(n1, 'status db', 'lock job is held on n1')
    _pool.release_lock(n1, lock)
    series = [line.rpartition(' ')[0] for line in n1.raftblk('metrics').out.splitlines()
              if 'volume="db"' in line]
    expect('each metric comes once', 0 < len(series) == len(set(series)))


def fence(n1, n2, device):
    read = f'dd if={device} of=/dev/null bs=4k count=1 iflag=direct'
    says(n2, f'fence {DB} n1', 'is fenced')
    n1.run(f'! {read}')
    says(n2, f'unfence {DB} n1', 'no longer fenced')
    n1.lab.wait(lambda: not n1.run(read, check=False).rc, 60, 'a read', every=1)


def save_and_roll_back(n1, device):
    n1.run(f'modprobe ext4; mke2fs -q -t ext4 {device} && mkdir -p /mnt /backup && '
           f'mount -t ext4 {device} /mnt && echo old >/mnt/file && fsfreeze --freeze /mnt')
    says(n1, f'snapshot create {DB}@old')
    n1.run('fsfreeze --unfreeze /mnt && echo new >/mnt/file')
    says(n1, 'backup db /backup', '0001.qcow2')
    refused(n1, f'snapshot rollback {DB}@old', 'in use')
    refused(n1, f'down {POOL}', '/mnt')
    n1.run('umount /mnt')
    says(n1, f'snapshot rollback {DB}@old')
    expect('the file', n1.run(f'mount -t ext4 {n1.status(DB)["device"]} /mnt && cat /mnt/file && '
                              'umount /mnt').out, 'old\n')


def rescue(n1):
    n1.run(f'echo kept | dd of={make(n1, "saved")} bs=4k conv=sync,fsync')
    says(n1, f'rescue {POOL}/saved --force --yes', 'goes on')
    expect('its data', n1.run(f'head -c 4 {n1.status("saved")["device"]}').out, 'kept')
    expect('its features', 'devices' in n1.status('saved')['features'])


def run(lab):
    n1, n2 = lab
    lab.allow(r'^raftblk.*fenced')
    _pool.form(lab)
    device = make(n1, 'db')
    inspect_and_tune(n1, n2)
    fence(n1, n2, device)
    save_and_roll_back(n1, device)
    rescue(n1)
    make(n1, 'gone')
    says(n1, f'delete {POOL}/gone --yes')
    make(n1, 'last')
    expect('copies', _pool.copies(n1), ['db', 'last', 'saved'])
    _pool.down(n1)
    expect('what is up', n1.status(), [])
