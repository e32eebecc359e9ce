# SPDX-License-Identifier: GPL-2.0
"""KCSAN reports a race that is planted in the module.  It needs `--kernel kcsan`."""

import fcntl
import subprocess
from pathlib import Path

from rblab import paths
from rblab.scenario import Skip

from _cache import held_open
from _common import expect, form
from _reads import fio

LAB = {'nodes': 1, 'disk': '32M', 'slow': 2}
LONG = True
STOCK = False

SOURCE = 'kernel/linux/dev/direct.c'
RIGHT = 'atomic64_inc(&pass->copy->direct_begun);'
WRONG = 'pass->copy->direct_begun.counter++;'


def build_planted(lab):
    """Rebuild the module with the planted race.  Return its path."""
    built = Path(paths.BUILD, 'module', lab.kernel.release)
    folder = Path(lab.state, 'planted')
    with open(built / '.lock', 'w', encoding='ascii') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        subprocess.run(['cp', '-a', built, folder], check=True)
    for record in folder.rglob('.*.cmd'):      # They tell Kbuild what is up to date.
        record.write_text(record.read_text().replace(str(built), str(folder)))
    (folder / 'raftblk.mod').unlink()
    text = (folder / SOURCE).read_text()
    expect('places for the fault', text.count(RIGHT), 1)
    (folder / SOURCE).write_text(text.replace(RIGHT, WRONG))
    subprocess.run(['make', '-s', '-C', f'{paths.BUILD}/kernel-kcsan', f'M={folder}', 'W=1',
                    'RAFTBLK_INJECT=y', 'KCFLAGS=-g1', 'modules'], check=True)
    return str(folder / 'raftblk.ko')


def run(lab):
    if not lab.kernel.finds_races:
        raise Skip('this kernel has no KCSAN')
    node = lab.node(1)
    node.replace('/lib/raftblk.ko', build_planted(lab))
    form(lab, '8M')
    with held_open(node):
        expect('findings before the reads', lab.scan(), [])
        readers = node.spawn('exec ' + fio('--rw=randread --numjobs=4 --time_based --runtime=1d'))
        lab.wait(lambda: any('KCSAN: data-race' in text and 'pass_submit' in text
                             for _, _, text in lab.scan()), 60, 'the report', every=1)
        readers.kill()
    lab.allow('KCSAN: data-race in .*pass_submit')
    node.kill()
