# SPDX-License-Identifier: GPL-2.0
"""Builds fua.c, and loads it into the machines of a lab."""

import contextlib
import functools
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from rblab import paths
from rblab.lab import Lab
from rblab.node import Node

SOURCE = pathlib.Path(__file__).resolve().with_suffix('.c')


@functools.cache
def module(release: str) -> str:
    """The path of the module for this kernel."""
    folder = pathlib.Path(paths.TOOLS, f'fua-{release}')
    folder.mkdir(parents=True, exist_ok=True)
    shutil.copy2(SOURCE, folder)
    (folder / 'Kbuild').write_text('obj-m := fua.o\n', encoding='ascii')
    subprocess.run(['make', '-s', '-C', f'/lib/modules/{release}/build', f'M={folder}', 'modules'],
                   check=True)
    return str(folder / 'fua.ko')


@contextlib.contextmanager
def claimed(lab: Lab, device: str) -> Iterator[None]:
    """Inside, this disk of each machine has FUA."""
    with contextlib.ExitStack() as undo:
        for node in lab:
            node.push(module(lab.kernel.release), '/tmp/fua.ko')
            node.run(['insmod', '/tmp/fua.ko', f'disk={device}'])
            undo.callback(node.run, 'rmmod fua')
        yield


def set_delay(node: Node, ms: float) -> None:
    """Delay each write with FUA by `ms`, on the machine's clock."""
    node.run(f'echo {ms * 1e3:.0f} >/sys/module/fua/parameters/delay_us')
