# SPDX-License-Identifier: GPL-2.0
"""The only way in which the driver runs a program.  No shell takes part."""

import os
import subprocess

from errors import Code, Refusal


def run(*words: str, keep: tuple[int, ...] = ()) -> str:
    """Return what it prints.  keep: the file descriptors that it inherits"""
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False,
                              pass_fds=keep, env={**os.environ, 'LC_ALL': 'C'})
    except FileNotFoundError as error:
        raise Refusal(Code.UNAVAILABLE, f'{words[0]} is not installed on this machine') from error
    if done.returncode:
        said = ' '.join(done.stderr.decode(errors='replace').split())
        raise Refusal(Code.UNAVAILABLE, said or f'{words[0]} has ended with {done.returncode}')
    return os.fsdecode(done.stdout)
