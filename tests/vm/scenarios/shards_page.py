# SPDX-License-Identifier: GPL-2.0
"""The commands of shards.md, word for word."""

import os
import re

from rblab import paths

import _shards
from _common import DEVICE, VOLUME, expect
from _shared import on_all

LAB = {'nodes': 5, 'disk': '128M', 'mem': 256}
TIMEOUT = 1200
LONG = True

PAGE = os.path.join(paths.VM, '..', '..', 'Documentation', 'shards.md')


def copy_token(lab):
    token = lab.node(1).run('cat /root/token').out
    for node in lab:
        node.run('cat >/root/token', input=token)


def type_in(lab, heading):
    with open(PAGE, encoding='utf-8') as page:
        section = page.read().split(f'\n## {heading}\n')[1].split('\n## ')[0]
    for where, command in re.findall(r'^    (all|n\d)# (.*)$', section, re.M):
        lab.say(f'{where}# {command}')
        if where == 'all':
            on_all(lab, command)
            continue
        said = lab.node(int(where[1])).run(f'{{ {command}\n}} 2>&1', check=False, timeout=600)
        print(re.sub(r'(?m)^(?=.)', '#         ', said.out), end='', flush=True)
        expect('its exit code', said.rc, int('# fails' in command))
        if command.startswith('raftblk token'):
            copy_token(lab)


def run(lab):
    n1, n2, _, _, n5 = lab
    lab.allow(*_shards.REMOVED_SAYS)
    lab.load()
    type_in(lab, 'Create')
    type_in(lab, 'Balance')
    expect('shares', _shards.shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})
    expect('logical volumes', len(_shards.logical_volumes(n1)), 4)
    type_in(lab, 'Grow')
    type_in(lab, 'Replace a machine')
    expect('shares', _shards.shares(n5), {1: 3, 3: 3, 4: 3, 5: 3})
    expect('logical volumes', _shards.logical_volumes(n2), {})
    expect('size', n5.status(VOLUME)['size'], 64 << 20)
    n5.run(f'e2fsck -fn {DEVICE}', timeout=120)
