# SPDX-License-Identifier: GPL-2.0
"""Notes the sources that this process opens.  tests/run ties the result to them."""

import os
import sys

from . import paths


def note_in(target):
    """Append their paths to that file, from now on."""
    log = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
    # With cached bytecode, Python would not open the helpers of a scenario.
    sys.pycache_prefix, sys.dont_write_bytecode = os.devnull, True

    def hook(event, args):
        if event == 'open' and isinstance(args[0], str):
            path = os.path.relpath(args[0], paths.TOP)
            if not path.startswith(('..', 'build/')):
                os.write(log, os.fsencode(path) + b'\n')
    sys.addaudithook(hook)
