# SPDX-License-Identifier: GPL-2.0
"""The only way in which the driver runs a program.  No shell takes part."""

import os
import subprocess

from errors import Code, Refusal


class Failure(Refusal):
    """A program has ended with an error.  lines: its standard error"""

    def __init__(self, lines: list[str], otherwise: str, exit_code: int = 1) -> None:
        super().__init__(Code.UNAVAILABLE, ' '.join(' '.join(lines).split()) or otherwise)
        self.lines = lines
        self.exit_code = exit_code


def run(*words: str, keep: tuple[int, ...] = ()) -> str:
    """Return what it prints.  keep: the file descriptors that it inherits"""
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False,
                              pass_fds=keep, env={**os.environ, 'LC_ALL': 'C'})
    except FileNotFoundError as error:
        raise Refusal(Code.UNAVAILABLE, f'{words[0]} is not installed on this machine') from error
    if done.returncode:
        raise Failure(done.stderr.decode(errors='replace').rstrip().split('\n'),
                      f'{words[0]} has ended with {done.returncode}', done.returncode)
    return os.fsdecode(done.stdout)
