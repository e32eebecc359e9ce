# SPDX-License-Identifier: GPL-2.0
"""Typing what a page of the manual says, or what the tool advises."""

import os
import re

from rblab import paths

from _common import each, expect


def chapter(heading, page):
    """The text below this heading.  page: a name in Documentation, or a whole path"""
    with open(os.path.join(paths.TOP, 'Documentation', page), encoding='utf-8') as source:
        return source.read().split(f'\n## {heading}\n')[1].split('\n## ')[0]


def commands(heading, page):
    """What the page says to type below this heading: [(who, command)].

    In an indented block, lines without a prompt belong to the command before them.
    """
    found = re.findall(r'^( *)(n\d|all)# (.*(?:\n(?=    )\1(?!n\d# |all# ).*)*)',
                       chapter(heading, page), re.M)
    expect(f'commands below {heading!r}', bool(found))
    return [(who, command.replace(f'\n{indent}', '\n')) for indent, who, command in found]


def scaled(command):
    """The command for a machine with one small disk, where each GiB of the page is a MiB."""
    return re.sub(r'(?<= )(\d+)G\b', r'\1M', command).replace('/dev/vdb', '/dev/vda')


def show(text):
    print(re.sub(r'(?m)^(?=.)', '#         ', text), end='', flush=True)


def type_on(node, command, timeout=600, **how):
    """As node.run(), but show the command and its output."""
    node.lab.say(f'{node.name}# {command}')
    if command.startswith('lvm ') and not node.system:      # udev runs only with systemd
        command = f'DM_DISABLE_UDEV=1 {command}'
    said = node.run(command, timeout=timeout, **how)
    show(said.out + said.err)
    return said


def carry_token(node):
    token = node.run('cat /root/token').out
    for other in node.lab:
        if other.alive():
            other.run('mkdir -p /root && cat >/root/token', input=token)


def type_in(lab, lines, after=None, adapt=None, on=None, together=False, timeout=600):
    """Type lines of commands(), which have to succeed.  Return what the last one has said.

    after(node, command): does what systemd or udev would.  adapt(command): what to type instead
    on: the machine to take in place of n1.  together: 'all' means at the same time
    """
    said = []

    def type_one(node, command):
        said.append(type_on(node, adapt(command) if adapt else command, timeout))
        if command.startswith('raftblk token'):
            carry_token(node)
        if after:
            after(node, command)

    for who, command in lines:
        if who != 'all':
            type_one(on if on and who == 'n1' else lab.node(int(who[1])), command)
        elif together:
            each(lab, type_one, command)
        else:
            for node in lab:
                type_one(node, command)
    return said[-1].out + said[-1].err


def follow(lab, page, *headings, **how):
    """Type the chapters with these headings; see type_in()."""
    return type_in(lab, [line for heading in headings for line in commands(heading, page)], **how)


def obey(node, text, verb, *more):
    """Type the first command with this verb that the text advises.  Return what it says."""
    command = re.search(f"'raftblk ({verb} [^']*)'", text)[1]
    node.lab.say(f'{node.name}# raftblk {command}')
    return node.raftblk(*command.split(), *more, timeout=600).out
