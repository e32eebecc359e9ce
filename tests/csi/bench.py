# SPDX-License-Identifier: GPL-2.0
"""The real driver, as a process of its own, on a machine that ./fake stands in for."""

import contextlib
import functools
import os
import shutil
import subprocess
import tempfile
import time
import unittest

from client import TOP, Client, our_files
from fake_state import FakeState

BUILD = os.environ.get('O', f'{TOP}/build')
FAKED = ('raftblk', 'mount', 'umount', 'findmnt', 'resize2fs', 'xfs_growfs')
EMPTY = {'pools': ['tank'], 'majority': True, 'volumes': {}, 'snapshots': {}, 'mounts': [],
         'done': [], 'cuts': False, 'fails': ['nothing'], 'damaged': 0}


def wait(condition):
    until = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < until, 'it has not come true'
        time.sleep(0.02)


class Machine(FakeState):
    def __init__(self, stack):
        # The volumes need O_DIRECT, which /tmp may lack.  A socket needs a short path.
        self.home = os.path.realpath(stack.enter_context(tempfile.TemporaryDirectory(dir=BUILD)))
        self.run = stack.enter_context(tempfile.TemporaryDirectory())
        for name in FAKED:
            os.symlink(f'{TOP}/tests/csi/fake', f'{self.run}/{name}')
        self.csi = Client((f'{self.run}/own/csi.sock',
                           f'{self.run}/kubelet/plugins_registry/raftblk.sock'), our_files())
        self.words = ['/usr/bin/python3', '-IB', f'{BUILD}/csi', '--run-dir', f'{self.run}/own',
                      '--kubelet-dir', f'{self.run}/kubelet']
        self.driver = None
        stack.callback(self.stop)

    def start(self):
        with open(f'{self.run}/log', 'wb') as log:
            self.driver = subprocess.Popen(self.words, stderr=log, env={
                'PATH': f'{self.run}:/usr/sbin:/usr/bin:/sbin:/bin', 'FAKE': self.home})
        wait(lambda: self.driver.poll() is not None or 'no unused volume' in self.log())
        assert self.driver.poll() is None, self.log()

    def stop(self):
        if self.driver:
            self.driver.kill()
            self.driver.wait()
        self.driver = None

    def log(self):
        with open(f'{self.run}/log', encoding='utf-8') as log:
            return log.read()

    def reset(self):
        shutil.rmtree(self.home)
        os.mkdir(self.home)
        self.store(EMPTY)
        if not self.driver:
            self.start()

    def file_of(self, volume):
        return f'{self.home}/{volume.partition("/")[2]}.img'

    def bytes_of(self, volume):
        with open(self.file_of(volume), 'rb') as source:
            return source.read(16 << 20)

    def write(self, volume, offset, data):
        with open(self.file_of(volume), 'r+b') as out:
            out.seek(offset)
            out.write(data)

    def mounts(self):
        return {one['target']: one['vfs-options'] for one in self.state['mounts']}


@functools.cache
def the_machine():
    stack = contextlib.ExitStack()
    return Machine(stack), stack


class Case(unittest.TestCase):
    """All cases share one driver, and each begins with an empty pool."""

    def setUp(self):
        self.machine = the_machine()[0]
        self.machine.reset()
        self.csi = self.machine.csi
        self.staging, self.target = (f'{self.machine.home}/{name}'
                                     for name in ('globalmount', 'pod/mount'))
        os.mkdir(self.staging)

    def volume(self, name='claim', *args, **more):
        return self.csi.create(name, *args, **more)['volume_id']
