# SPDX-License-Identifier: GPL-2.0
"""Runs the unittest cases of a folder, and writes TAP."""

import unittest


def cases(suite):
    for one in suite:
        yield from cases(one) if isinstance(one, unittest.TestSuite) else [one]


def run(folder, word):
    """Run those that have the word in their name.  Return the exit code."""
    chosen = [case for case in cases(unittest.defaultTestLoader.discover(folder))
              if word in case.id()]
    print(f'TAP version 13\n1..{len(chosen)}')
    bad = 0
    for number, case in enumerate(chosen, 1):
        result = case.run()
        for _, text in result.errors + result.failures:
            print(*(f'# {line}' for line in text.splitlines()), sep='\n')
        bad += not result.wasSuccessful()
        file, *_, name = case.id().replace('test_', '').split('.')
        print(f'{"ok" if result.wasSuccessful() else "not ok"} {number} - {file}: '
              f'{name.replace("_", " ")}', flush=True)
    return 1 if bad or not chosen else 0
