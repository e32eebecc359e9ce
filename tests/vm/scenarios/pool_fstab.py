# SPDX-License-Identifier: GPL-2.0
"""attach, status and guard name a line of /etc/fstab that has the UUID of a pool's volume."""

import _pool
from _common import expect
from _pool import POOL, SMALL

LAB = {'nodes': 1, 'disk': '256M', 'mem': 320}
TIMEOUT = 300
LONG = True

UUID = '8a2d0000-1111-4222-8333-444455556666'
COMMANDS = (f'attach {POOL}/db', f'status {POOL}/db', f'status {POOL}', 'status')


def write_fstab(node, source, options='defaults'):
    node.run('cat >/etc/fstab', input=f'{source} /data ext4 {options} 0 2\n')


def warning(node, command):
    said = node.raftblk(*command.split(), check=False, timeout=120)
    return ''.join(' '.join((said.out + said.err).split()).partition('/etc/fstab')[1:])


def warn(node, source, advice, commands=COMMANDS):
    for command in commands:
        said = warning(node, command)
        expect(f'{command} warns: {said!r}',
               [words in said for words in (source, 'emergency mode', advice)], [True] * 3)


def are_silent(node, why, commands=COMMANDS):
    for command in commands:
        expect(f'{command}, {why}', warning(node, command), '')


def not_mounted(node):
    write_fstab(node, f'UUID={UUID}')
    warn(node, f'UUID={UUID}', "If it means volume 'db', write /dev/raftblk/db", COMMANDS[:2])
    warn(node, f'UUID={UUID}', '/dev/raftblk/NAME', COMMANDS[2:])
    for options in 'nofail', 'noauto':
        write_fstab(node, f'UUID={UUID}', options)
        are_silent(node, f'with {options}', COMMANDS[:3])
    write_fstab(node, 'LABEL=local')
    node.run('mkdir -p /dev/disk/by-label && ln -s ../../vda /dev/disk/by-label/local')
    are_silent(node, 'with the label of a local disk', COMMANDS[:3])


def mounted(lab, node, device):
    advice = "That is volume 'db', so write /dev/raftblk/db"
    write_fstab(node, f'UUID={UUID}')
    node.run('mount -a', timeout=120)
    warn(node, f'UUID={UUID}', advice)
    are_silent(node, 'for another volume', [f'attach {POOL}/web', f'status {POOL}/web'])
    guard = node.spawn(['raftblk', 'guard'])
    lab.wait(lambda: advice in guard.out, 60, 'guard to warn')
    guard.kill()
    for source in 'LABEL="data"', f'/dev/disk/by-uuid/{UUID}':
        write_fstab(node, source, '_netdev,nofail')
        warn(node, source, advice, COMMANDS[1:3])

    lab.say('the advice is followed')
    write_fstab(node, '/dev/raftblk/db')
    node.run(f'mkdir -p /dev/raftblk && ln -sf {device} /dev/raftblk/db')      # as udev would
    node.run('umount /data && mount -a', timeout=120)
    are_silent(node, 'with the path')
    expect('the line for the boot', '_netdev' in node.raftblk('probe', '--fstab', '/etc/fstab').out)
    node.run('umount /data', timeout=120)


def run(lab):
    n1 = _pool.form(lab)
    for name in 'db', 'web':
        _pool.create(n1, name, *SMALL, '--copies', '1')
    device = _pool.attach(n1, 'db')
    n1.run(f'modprobe ext4; mkdir /data && mke2fs -q -t ext4 -U {UUID} -L data {device}',
           timeout=120)
    not_mounted(n1)
    mounted(lab, n1, device)
