# SPDX-License-Identifier: GPL-2.0
"""The output that a page shows: a ```console block with one command, and what that prints.

Sizes, times and the leader may differ.  REWRITE=1 puts today's output into the page.
"""

import difflib
import os
import re
import textwrap
from typing import NamedTuple

from rblab import paths
from rblab.agent import TimedOut
from rblab.node import Node

from _common import expect
from _page import show

WIDTH = 100
STEP = re.compile(r'^```console\n(n\d)# (.*)\n((?s:.*?))^```$|^    (n\d)# (.*)$', re.M)
AMOUNT = r'\b\d+(\.\d+)? ?(%|([KMGT]iB|B|M|ms|s|min)\b)'
MOMENT = r'\b(\d{4}-\d\d-\d\d )?\d\d:\d\d(:\d\d)?'
VARIES = re.compile(f'({AMOUNT}|{MOMENT})( {AMOUNT})*')
LEADER = re.compile(r'(?<=\d) leader\b')


class Step(NamedTuple):
    page: str               # below the top of the sources
    machine: int
    command: str
    output: str | None      # None: the page shows none


def read(page: str) -> str:
    with open(os.path.join(paths.TOP, page), encoding='utf-8') as source:
        return source.read()


def steps(page: str, heading: str) -> list[Step]:
    """The commands below this heading, with or without output"""
    chapter = read(page).split(f'\n## {heading}\n')[1].split('\n## ')[0]
    return [Step(page, int((found[1] or found[4])[1]), found[2] or found[5], found[3])
            for found in STEP.finditer(chapter)]


def outputs(page: str, heading: str) -> list[Step]:
    found = [step for step in steps(page, heading) if step.output is not None]
    expect(f'output below {heading!r}', bool(found))
    return found


def words(output: str) -> list[str]:
    return VARIES.sub('N', LEADER.sub('', ' '.join(output.split()))).split()


def wrapped(output: str) -> str:
    return ''.join('\n'.join(textwrap.wrap(line, WIDTH, subsequent_indent='      ',
                                           break_on_hyphens=False)) + '\n'
                   for line in output.splitlines())


def rewrite(step: Step, output: str) -> None:
    prompt = f'```console\nn{step.machine}# {step.command}\n'
    text = read(step.page).replace(f'{prompt}{step.output}```', f'{prompt}{wrapped(output)}```', 1)
    with open(os.path.join(paths.TOP, step.page), 'w', encoding='utf-8') as target:
        target.write(text)


def await_output(node: Node, step: Step) -> None:
    """Repeat the command until it prints what the page shows."""
    said = ''
    renew = bool(os.environ.get('REWRITE'))

    def is_shown() -> bool:
        nonlocal said
        said = node.run(f'{step.command} 2>&1', check=False, timeout=120).out
        return words(said) == words(step.output)

    node.lab.say(f'{node.name}# {step.command}')
    try:
        node.lab.wait(is_shown, 2 if renew else 15, f'the output in {step.page}', every=3)
    except TimedOut:
        if not renew:
            show(''.join(difflib.ndiff(step.output.splitlines(True), said.splitlines(True))))
            raise
        rewrite(step, said)
    show(said)
