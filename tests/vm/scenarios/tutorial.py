# SPDX-License-Identifier: GPL-2.0
"""The commands of tutorial.md, word for word, on the machines of `make lab`."""

import os
import re

from rblab import paths

from _common import expect
from _page import show

LAB = {'nodes': 3, 'disk': '256M'}
TIMEOUT = 400
LONG = True

PAGE = os.path.join(paths.TOP, 'Documentation', 'tutorial.md')


def on_host(lab, command):
    """As tests/vm/lab does it."""
    _, verb, number = command.split()
    node = lab.node(int(number))
    if verb == 'kill':
        node.kill()
    else:
        node.start()
        node.load()


def run(lab):
    lab.allow(r'because node 1 has it open')
    lab.load()
    with open(PAGE, encoding='utf-8') as page:
        steps = page.read().split('\n## Form a cluster\n')[1]
    said, token = [], ''
    for where, command in re.findall(r'^    (host|n\d)# (.*)$', steps, re.M):
        lab.say(f'{where}# {command}')
        if where == 'host':
            on_host(lab, command)
            continue
        done = lab.node(int(where[1])).run(command, check=False, timeout=120,
                                           input=token if ' join ' in command else None)
        show(done.out + done.err)
        expect('it fails', bool(done.rc), '# fails' in command)
        if re.match('raftblk (token|member replace)', command):
            token = done.out.splitlines()[-1] + '\n'
        said.append(done.out)
    expect('the first status', any('OK: any one of n1, n2 and n3 may fail' in out for out in said))
    expect('the file', said[-1], 'hello\nagain\n')
