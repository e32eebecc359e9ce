# SPDX-License-Identifier: GPL-2.0
"""The commands of shards.md, word for word.  It starts tend itself, as systemd would."""

import os
import re
import signal

from rblab import paths
from rblab.lab import Together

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


def show(text):
    print(re.sub(r'(?m)^(?=.)', '#         ', text), end='', flush=True)


def tend(node):
    return node.spawn(['raftblk', 'tend', VOLUME])


def locks(node):
    return [lock['name'] for lock in node.status(VOLUME).get('locks', [])]


def await_work(lab, node):
    lab.wait(lambda: any(name.startswith(f'raftblk/works/{node.number}/') for name in locks(node)),
             120, f'the tend of {node.name} to work', every=0.3)


def expect_copies(lab, counts):
    found = {number: len(_shards.logical_volumes(lab.node(number))) - 1 for number in counts}
    expect('logical volumes of copies', found, counts)


def type_in(lab, heading, before=None):
    """before: {the beginning of a command: what to call first}.  Return what the last one said."""
    with open(PAGE, encoding='utf-8') as page:
        section = page.read().split(f'\n## {heading}\n')[1].split('\n## ')[0]
    for where, command in re.findall(r'^    (all|n\d)# (.*)$', section, re.M):
        for beginning, call in (before or {}).items():
            if f'{where}# {command}'.startswith(beginning):
                call()
        lab.say(f'{where}# {command}')
        if where == 'all':
            on_all(lab, command)
            continue
        said = lab.node(int(where[1])).run(f'{{ {command}\n}} 2>&1', check=False, timeout=600)
        show(said.out)
        expect('its exit code', said.rc, 0)
        if command.startswith('raftblk token'):
            copy_token(lab)
    return said.out


def create(lab, tends):
    """While n4 joins, only n1 has a tend."""
    type_in(lab, 'Create', {'n4# raftblk join': lambda: tends.update({1: tend(lab.node(1))})})
    expect_copies(lab, {1: 3, 2: 4, 3: 4, 4: 3})
    tends.update({number: tend(lab.node(number)) for number in (2, 3, 4)})


def grow_without_room(lab):
    n1, _, n3, _, _ = lab
    lab.say('n3 has no room')
    n3.run(f'lvm lvcreate --yes -Zn -an -l 100%FREE -n filler {_shards.GROUP}', timeout=120)
    said = n1.raftblk('resize', VOLUME, '64M', check=False, timeout=600)
    show(said.err)
    expect('exit code', said.rc, 1)
    expect('who has failed', re.findall(r'(\w+) has not finished', said.err), ['n3'])
    expect('who is named', re.findall(r"64M' on: (.*?)\.", said.err), ['n3'])
    n3.run(f'lvm lvremove --yes {_shards.GROUP}/filler', timeout=120)


def drain(lab, tends):
    """The first command is interrupted.  During the second, the tend of n5 is killed."""
    n1, _, _, _, n5 = lab

    def kill_tend():
        await_work(lab, n5)
        tends[5].kill()
        tends[5].wait(60)
        tends[5] = tend(n5)

    def disturb():
        tends[5] = tend(n5)
        command = n1.spawn(['raftblk', 'balance', VOLUME, '--drain', 'n2'])
        await_work(lab, n5)
        command.kill(signal.SIGINT)
        lab.wait(lambda: not locks(n1), 120, 'all machines to stop', every=0.5)
        expect('n2 still has copies', _shards.shares(n1)[2] > 0, True)
        killer.append(Together([kill_tend]))

    def check():
        killer[0].join()
        expect_copies(lab, {1: 3, 2: 0, 3: 3, 4: 3, 5: 3})

    killer = []
    type_in(lab, 'Replace a machine', {'n1# raftblk balance': disturb, 'n1# raftblk member': check})


def type_all(lab, tends):
    n1, n2, _, _, n5 = lab
    create(lab, tends)
    expect('what is left', 'raftblk balance' in type_in(lab, 'Balance'), False)
    expect('shares', _shards.shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})
    expect_copies(lab, {1: 3, 2: 3, 3: 3, 4: 3})
    _shards.await_quiet(lab, [lab.node(number) for number in _shards.places(n1)[1]])
    grow_without_room(lab)
    type_in(lab, 'Grow')
    drain(lab, tends)
    expect('shares', _shards.shares(n5), {1: 3, 3: 3, 4: 3, 5: 3})
    expect('logical volumes', _shards.logical_volumes(n2), {})
    expect('exit code of tend after down', tends[2].wait(60).rc, 0)
    expect('tends that have ended', [number for number in tends if tends[number].ended()], [2])
    expect('locks', locks(n1), [])
    expect('size', n5.status(VOLUME)['size'], 64 << 20)
    n5.run(f'e2fsck -fn {DEVICE}', timeout=120)


def run(lab):
    tends = {}
    lab.allow(*_shards.REMOVED_SAYS)
    lab.load()
    try:
        type_all(lab, tends)
    finally:
        for number, command in tends.items():
            lab.say(f'the tend of n{number} has said:')
            show(command.out + command.err)
