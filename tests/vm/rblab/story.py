# SPDX-License-Identifier: GPL-2.0
"""What the demonstrations print."""

import sys
import time

TTY = sys.stdout.isatty()
START = time.monotonic()


def say(text=''):
    """A line of the story, with the time since its beginning."""
    if not text:
        print(flush=True)
        return
    stamp = f'[{time.monotonic() - START:5.1f} s]'
    print(f'\033[2m{stamp}\033[0m {text}' if TTY else f'{stamp} {text}', flush=True)


def headline(text):
    print(flush=True)
    say(f'\033[1m{text}\033[0m' if TTY else f'== {text}')


def typed(node, command, token=None):
    """Show a command and what it prints.  The exit code of a status is no failure."""
    say(f'{node.name}# {command}')
    said = node.run(f'{command} 2>&1', check=not command.startswith('raftblk status'), input=token,
                    timeout=600)
    print(said.out, flush=True)


def show_table(rows):
    """The end of the story: rows of a name and a value, and how long it all took."""
    rows = [*rows, ('whole demonstration', f'{time.monotonic() - START:.0f} s')]
    width = max(len(name) for name, _ in rows)
    print()
    for name, value in rows:
        print(f'  {name:<{width}}  {value}')
    print()
