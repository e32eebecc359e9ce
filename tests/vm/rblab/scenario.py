# SPDX-License-Identifier: GPL-2.0
"""A scenario: a file in scenarios/ with a docstring and run(lab).

It may also say, as plain assignments:
    LAB = {...}         options of the lab (see Lab)
    TIMEOUT = seconds   on a host that does little else; see timeout()
    MODULE = False      it does without raftblk.ko
    DEBUG = True        it belongs to the selection for the debug kernel
    LONG = True         a short run leaves it out
    STOCK = False       it only runs on a kernel with checks
    VARIANTS = {...}    further scenarios by their names.  Each has a TITLE, the ARGS of run(),
                        and perhaps changes to LAB.  They are LONG, and not DEBUG
"""

import ast
import functools
import glob
import importlib.util
import os
import sys
import traceback

from . import paths, used
from .lab import Lab

FOLDER = os.path.join(paths.VM, 'scenarios')
SETTINGS = {'LAB': {}, 'TIMEOUT': 300, 'MODULE': True, 'DEBUG': False,
            'STOCK': True, 'LONG': False, 'VARIANTS': {}}

WHY = '# why: '         # the last line of one that failed


class Skip(Exception):
    """The scenario cannot run here."""


def read_settings(path):
    with open(path, encoding='utf-8') as source:
        tree = ast.parse(source.read())
    settings = dict(SETTINGS, TITLE=(ast.get_docstring(tree) or '').partition('\n')[0], ARGS={})
    for node in tree.body:
        if isinstance(node, ast.Assign) and node.targets[0].id in SETTINGS:
            settings[node.targets[0].id] = ast.literal_eval(node.value)
    return settings


@functools.cache
def read_all():
    """{name: (path, settings)}"""
    found = {}
    for path in glob.glob(os.path.join(glob.escape(FOLDER), '[!_]*.py')):
        settings = read_settings(path)
        found[os.path.basename(path)[:-3]] = path, settings
        for name, variant in settings['VARIANTS'].items():
            found[name] = path, {**settings, 'LONG': True, 'DEBUG': False, **variant,
                                 'LAB': settings['LAB'] | variant.get('LAB', {})}
    return found


class Scenario:
    """A file, or one of its variants; the settings are read without running it."""

    def __init__(self, name):
        self.name = name
        self.path, self.settings = read_all()[name]
        self.title = self.settings['TITLE'] or name

    def timeout(self, debug):
        """The host may be busy and slow, and the debug kernel is."""
        return self.settings['TIMEOUT'] * (10 if debug else 4)

    def lab_name(self, debug, kernel=None, suite=None):
        """Runs with different seeds get different labs, so that they can run at the same time."""
        seeds = os.environ.get('SEEDS', '').split('..')
        return '-'.join(filter(None, ['debug' if debug else kernel or suite or 'test', self.name,
                                      *seeds]))

    def run(self, debug, kernel=None, short=False, suite=None):
        """Run it in this process; return the exit code: 0, 1 or 4."""
        spec = importlib.util.spec_from_file_location(self.name, self.path)
        module = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
        options = dict(self.settings['LAB'], debug=debug, kernel=kernel,
                       suite=suite or self.settings['LAB'].get('suite'),
                       short=short, lifetime=self.timeout(debug) + 120)
        try:
            with Lab(self.lab_name(debug, kernel, suite), **options) as lab:
                if self.settings['MODULE'] and not lab.node(1).has_module():
                    raise Skip(f'no raftblk.ko for {lab.kernel.release}')
                module.run(lab, **self.settings['ARGS'])
        except Skip as reason:
            print(f'# skipped: {reason}', flush=True)
            return 4
        except KeyboardInterrupt:
            print('# interrupted', flush=True)
            return 1
        except Exception as error:      # pylint: disable=broad-exception-caught
            for line in traceback.format_exc().splitlines():
                print(f'# {line}', flush=True)
            print(f'{WHY}{in_a_line(error)}', flush=True)
            return 1
        return 0


def in_a_line(error):
    """What went wrong, for a summary."""
    return f'{type(error).__name__}: {" ".join(str(error).split())}'[:600]


def all_names():
    return sorted(read_all())


def main():
    """python3 -m rblab.scenario NAME [debug] [short] [kernel=VER] [suite=SUITE]"""
    sys.path.insert(0, FOLDER)
    name, *words = sys.argv[1:]
    kernel = next((word[7:] for word in words if word.startswith('kernel=')), None)
    suite = next((word[6:] for word in words if word.startswith('suite=')), None)
    chosen = Scenario(name)     # This reads the settings of all scenarios.
    if 'OPENED_FILES' in os.environ:
        used.note_in(os.environ['OPENED_FILES'])
    sys.exit(chosen.run('debug' in words, kernel, 'short' in words, suite))


if __name__ == '__main__':
    from . import scenario      # Otherwise Skip here would be another class than the scenarios'.
    scenario.main()
