# SPDX-License-Identifier: GPL-2.0
"""pool_faults finds the harm if a guard against a failure below the pool is taken out."""

import dataclasses
import re
import subprocess

from rblab import paths
from rblab.oracle import Lost
from rblab.scenario import in_a_line

import pool_faults
from _common import expect

LAB = {'nodes': 3, 'disk': '256M', 'mem': 384, 'slow': 3}
TIMEOUT = 1200
LONG = True


@dataclasses.dataclass
class Plant:
    """harm: a pattern for the seed's failure.  changes: (file of the tool, old text, new text)"""

    kind: str
    seed: int
    harm: str
    changes: tuple


PLANTS = (
    Plant('catalog', 1, 'a second .* is refused', (
        ('pool/local/store.c', 'return catalog_count(p->catalog, RECORD_DAMAGED);', 'return !p;'),
        ('pool/catalog/blocks.c', 'if (b->shared && catalog_count(',
         'if (false && catalog_count('))),
    Plant('superblocks', 1, 'the only copy is kept', (
        ('pool/local/copy.c', 'return dev.bytes > HEAD_BYTES && end <= HEAD_BYTES;',
         'return true;'),
        ('pool/plan/chores.c', '&& v && !(p && seen_votes(p->seen));', '&& (v || p || true);'),
        ('pool/agent/tend.c', 'chore->kind == CHORE_ATTACH;', 'chore->kind <= CHORE_FREE;'))),
    # The module probes only a device that the tool calls thin.
    Plant('thin-fail', 4, '^Lost', (
        ('module/command.c', 'THIN, disks->thin)', 'THIN, false)'),
        ('cluster/thin_guard.c', 'if (health == THIN_HEALTHY ||', 'if (true ||'))))


def build_tool(folder, changes):
    """The copies keep their times, so only the changed files are compiled."""
    subprocess.run(['rsync', '--archive', '--relative', 'kernel', 'userspace', 'build/userspace',
                    folder], cwd=paths.TOP, check=True)
    for name, old, new in changes:
        with open(f'{paths.TOP}/userspace/{name}', encoding='utf-8') as source:
            text = source.read()
        expect(f'how often {name} has {old!r}', text.count(old), 1)
        with open(f'{folder}/userspace/{name}', 'w', encoding='utf-8') as out:
            out.write(text.replace(old, new))
    subprocess.run(['make', '-s', '-C', f'{folder}/userspace', f'O={folder}/build', 'LDFLAGS=-s'],
                   check=True)
    return f'{folder}/build/userspace/raftblk'


def run(lab):
    tools = [build_tool(f'{lab.state}/{plant.kind}', plant.changes) for plant in PLANTS]
    site = pool_faults.set_up(lab)
    missed = []
    for plant, tool in zip(PLANTS, tools):
        site.reset()
        for node in lab:
            node.replace('/sbin/raftblk', tool)
        found = 'nothing'
        try:
            pool_faults.run_seed(site, plant.seed, 1, [plant.kind], ())
        except (AssertionError, Lost) as error:
            found = in_a_line(error)
        lab.say(f'without its guard, {plant.kind} leads to {found}')
        if not re.search(plant.harm, found):
            missed.append(plant.kind)
    lab.kill()
    expect('faults whose harm was not found', missed, [])
