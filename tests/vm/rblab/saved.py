# SPDX-License-Identifier: GPL-2.0
"""Machines that have just booted, saved to files.

An emulated kernel takes many seconds to boot.  So it boots once, without disks and network card,
and its memory is saved.  Each machine of the same kind goes on from there, and gets its number and
its devices only then.
"""

import fcntl
import glob
import hashlib
import os
import tempfile
import time
from collections.abc import Callable

from . import paths, qemu
from .agent import Agent, NodeDown
from .process import Process

FOLDER = os.path.join(paths.LABS, 'saved')
KEEP = 24       # files of about 200 MB

# QEMU's command line, given the machine's number, the folder of the sockets and the console's path
Words = Callable[[int, str, str], list[str]]


def booted(words: Words, timeout: float) -> str:
    """Return the file with the state of such a machine.  Its console is in FILE.log."""
    plain = words(0, '', '')
    kernel = os.stat(plain[plain.index('-kernel') + 1]).st_mtime_ns
    with open('/proc/sys/kernel/random/boot_id', encoding='ascii') as host:
        key = hashlib.sha256(f'{plain} {kernel} {host.read()}'.encode()).hexdigest()[:16]
    path = f'{FOLDER}/{key}'
    os.makedirs(FOLDER, exist_ok=True)
    with open(f'{path}.lock', 'w', encoding='ascii') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(f'{path}.state'):
            _boot_and_save(words, timeout, f'{path}.state')
            _forget_old()
        os.utime(f'{path}.state')
    return f'{path}.state'


def _boot_and_save(words: Words, timeout: float, path: str) -> None:
    with open(f'{path}.log', 'w', encoding='ascii'), \
            tempfile.TemporaryDirectory(prefix='rblab-boot-') as where:
        # It must not outlive a test that is killed meanwhile.
        process = Process.start(f'{where}/pid', ['setpriv', '--pdeathsig', 'KILL',
                                                 *words(0, where, f'{path}.log')], f'{path}.log')
        agent = Agent('n0', where, 0)
        try:
            agent.connect(timeout, process.pid)
            agent.close()
            save(f'{where}/n0.qmp', f'{path}.new')
        except NodeDown as error:
            raise NodeDown(f'{error}; its console is in {path}.log') from error
        finally:
            process.kill()
    os.rename(f'{path}.new', path)


def save(monitor: str, path: str) -> None:
    """Stop a machine, and write its state to a file."""
    qemu.monitor(monitor, 'stop')
    qemu.monitor(monitor, 'migrate-set-parameters', **{'max-bandwidth': 1 << 40})
    qemu.monitor(monitor, 'migrate', uri=f'exec:cat >{path}')
    while (status := qemu.monitor(monitor, 'query-migrate')['status']) != 'completed':
        if status == 'failed':
            raise qemu.MonitorError(f'{path} cannot be written')
        time.sleep(0.05)


def _forget_old() -> None:
    """Machines boot side by side, so take turns."""
    with open(f'{FOLDER}/forget.lock', 'w', encoding='ascii') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for state in sorted(glob.glob(f'{FOLDER}/*.state'), key=os.path.getmtime)[:-KEEP]:
            for path in state, f'{state}.log':
                os.unlink(path)
