# SPDX-License-Identifier: GPL-2.0
"""The commands of shards.md, with smaller sizes.  It starts tend itself, as systemd would."""

import re
import signal

from rblab.lab import Together

import _shards
from _common import DEVICE, VOLUME, expect
from _page import commands, follow, scaled, show, type_in

LAB = {'nodes': 5, 'disk': '128M', 'mem': 256}
TIMEOUT = 1200
LONG = True

PAGE = 'shards.md'


def for_lab(command):
    """The logs have to be small too, and there is no udev."""
    command = scaled(command).replace(' --addr 10.0.0.1', ' --log-size 4M --addr 10.0.0.1')
    return command.replace(f'/dev/raftblk/{VOLUME}', DEVICE)


def follow_with(lab, heading, before):
    """before: {the beginning of a line: what to call first}"""
    for who, command in commands(heading, PAGE):
        for beginning, call in before.items():
            if f'{who}# {command}'.startswith(beginning):
                call()
        type_in(lab, [(who, command)], together=True, adapt=for_lab)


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


def create(lab, tends):
    """While n4 joins, only n1 has a tend."""
    follow_with(lab, 'Create',
                {'n4# raftblk join': lambda: tends.update({1: tend(lab.node(1))})})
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
    follow_with(lab, 'Replace a machine',
                {'n1# raftblk balance': disturb, 'n1# raftblk member': check})


def type_all(lab, tends):
    n1, n2, _, _, n5 = lab
    create(lab, tends)
    expect('what is left', 'raftblk balance' in follow(lab, PAGE, 'Balance'), False)
    expect('shares', _shards.shares(n1), {1: 3, 2: 3, 3: 3, 4: 3})
    expect_copies(lab, {1: 3, 2: 3, 3: 3, 4: 3})
    _shards.await_quiet(lab, [lab.node(number) for number in _shards.places(n1)[1]])
    grow_without_room(lab)
    follow(lab, PAGE, 'Grow', adapt=for_lab)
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
