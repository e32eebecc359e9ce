# SPDX-License-Identifier: GPL-2.0
"""The last result of each step of `make test-all`, with its commit, in build/test-results.json."""

import hashlib
import json
import os
import subprocess
import time


def version(top):
    """The commit, and a hash of what differs from it.  None without git."""
    def git(*words, given=b''):
        return subprocess.run(['git', '-C', top, *words], input=given, capture_output=True,
                              check=True).stdout

    try:
        commit = git('rev-parse', '--short=12', 'HEAD').decode().strip()
        new = git('ls-files', '--others', '--exclude-standard')
        changes = git('diff', '--binary', 'HEAD') + new + git('hash-object', '--stdin-paths',
                                                              given=new)
    except (OSError, subprocess.CalledProcessError):
        return None
    return f'{commit}+{hashlib.sha256(changes).hexdigest()[:8]}' if changes else commit


class Results:
    def __init__(self, path, top):
        self.path, self.top = path, top
        self.version = version(top)
        try:
            with open(path, encoding='utf-8') as source:
                self.steps = json.load(source)
        except FileNotFoundError:
            self.steps = {}

    def has_passed(self, name, anywhere):
        """With these sources, or with any.  A step has not if any of its tests was skipped."""
        last = self.steps.get(name)
        if not last or last['failed'] or last['skipped'] or not last['passed']:
            return False
        return anywhere or (self.version is not None and last['commit'] == self.version)

    def keep(self, run):
        """If the sources have changed since the suite began, the result belongs to no commit."""
        self.steps[run.name] = {
            'commit': self.version if version(self.top) == self.version else None,
            'passed': run.passed, 'failed': len(run.failures),
            'skipped': max(run.skipped - run.step.skips, 0),
            'seconds': round(run.seconds), 'at': time.strftime('%F %T')}
        with open(f'{self.path}.new', 'w', encoding='utf-8') as out:
            json.dump(self.steps, out, indent=1, sort_keys=True)
        os.replace(f'{self.path}.new', self.path)
