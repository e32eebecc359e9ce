# SPDX-License-Identifier: GPL-2.0
"""The pool that the README forms, on three machines whose second disk is blank."""

import os
import re

from rblab import paths

import _pool
from _common import each

NAME = f'{_pool.POOL}/vol0'
DEVICE = '/dev/raftblk/vol0'
SIZE = '16M'


def commands(size=SIZE):
    """[(who, command)], without the installation.  size: the volume's, or None as in the README"""
    with open(os.path.join(paths.TOP, 'README.md'), encoding='utf-8') as source:
        found = re.findall(r'^    (n\d|all)# (.*?)(?: +#.*)?$', source.read(), re.M)
    return [(who, re.sub(r'--size \w+', f'--size {size}', command) if size else command)
            for who, command in found if not command.startswith('apt ')]


def form(lab):
    """Afterwards n1 has the volume mounted on /mnt."""
    token = ''

    def install(node):
        _pool.load(node)
        node.run('ln -s lvm /sbin/vgcreate')

    def type_on(node, command):
        nonlocal token
        said = node.run(command, input=token if ' join ' in command else None, timeout=300)
        if ' token ' in command:
            token = said.out
        elif '--vg' in command:
            _pool.start_tend(node)
        elif ' attach ' in command:
            _pool.udev_link(node, 'vol0')

    lab.allow(*_pool.SAYS)
    each(lab, install)
    for who, command in commands():
        lab.say(f'{who}# {command}')
        for node in lab if who == 'all' else [lab.node(int(who[1]))]:
            type_on(node, command)


def write_file(node, name):
    """Return its line for `md5sum -c`, once it is flushed."""
    return node.run(f'dd if=/dev/urandom of=/mnt/{name} bs=64k count=4 iflag=fullblock conv=fsync '
                    f'&& md5sum /mnt/{name}', timeout=120).out


def mount(node, device=DEVICE):
    node.run(f'mount {device} /mnt', timeout=120)


def has_files(node, sums):
    """/mnt has these files, and no others."""
    node.run('md5sum -c', input=''.join(sums), timeout=120)
    names = node.run('find /mnt -type f').out.split()
    if sorted(names) != sorted(line.split()[1] for line in sums):
        raise AssertionError(f'{node.name} has the files {names}, expected {sums}')
