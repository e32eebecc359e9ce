# SPDX-License-Identifier: GPL-2.0
"""The driver as a process: its sockets, calls at the same time, and calls that are cut off."""

import concurrent.futures
import itertools
import os
import stat
import subprocess
import sys

from bench import BUILD, Case, wait
from client import MIB, RAW, Failed, mounted, refused


class Sockets(Case):
    def test_what_it_says_of_itself(self):
        self.assertEqual(self.csi('GetInfo'), {'type': 'CSIPlugin', 'name': 'raftblk',
                                               'supported_versions': ['1.0.0']})
        self.assertEqual(self.csi('GetPluginInfo')['name'], 'raftblk')
        self.assertEqual(self.csi('NodeGetInfo'), {'node_id': os.uname().nodename})
        self.assertEqual([len(self.csi(f'{part}Capabilities')['capabilities'])
                          for part in ('GetPlugin', 'ControllerGet', 'NodeGet')], [2, 5, 3])
        self.csi('NotifyRegistrationStatus', error='a reason')
        self.assertIn('refused the driver: a reason', self.machine.log())

    def test_only_its_user_reaches_them_and_the_sidecars_cannot_mount(self):
        for socket in self.csi.sockets:
            self.assertEqual(stat.S_IMODE(os.stat(socket).st_mode), 0o600)
        refused('UNIMPLEMENTED', '', self.csi, 'NodeGetInfo', socket=self.csi.sockets[0])

    def test_a_second_driver_leaves_them_alone(self):
        second = subprocess.run(self.machine.words, capture_output=True, text=True, check=False,
                                timeout=120)
        self.assertIn('another driver', second.stderr)
        self.assertTrue(second.returncode and self.csi.answers())


class AtOnce(Case):
    def hanging(self, function, *args):
        """Start a call that waits in its first command, until go_on()."""
        os.mkfifo(f'{self.machine.home}/gate')
        future = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(function, *args)
        wait(lambda: os.path.exists(f'{self.machine.home}/waits'))
        self.addCleanup(self.go_on)
        return future

    def go_on(self):
        if os.path.exists(f'{self.machine.home}/waits'):
            open(f'{self.machine.home}/waits', 'wb').close()
            os.unlink(f'{self.machine.home}/waits')

    def test_one_name_is_made_once_and_others_do_not_wait(self):
        first = self.hanging(self.volume)
        refused('ABORTED', 'under way', self.volume)
        refused('ABORTED', 'under way', self.volume, copies='2')
        self.volume('other', 1, RAW)
        self.go_on()
        self.assertEqual(first.result(), self.volume())

    def test_a_volume_gets_one_call_at_a_time(self):
        volume = self.volume()
        first = self.hanging(self.csi.stage, volume, self.staging)
        refused('ABORTED', volume, self.csi.stage, volume, self.staging)
        refused('ABORTED', volume, self.csi.unstage, volume, self.staging)
        refused('ABORTED', volume, self.csi, 'DeleteVolume', volume_id=volume)
        self.go_on()
        first.result()

    def test_a_call_may_finish_when_the_driver_is_stopped(self):
        first = self.hanging(self.volume)
        self.machine.driver.terminate()
        wait(lambda: not self.csi.answers())
        self.go_on()
        self.assertIn(first.result(), self.machine.state['volumes'])
        self.assertEqual(self.machine.driver.wait(120), 0)
        self.machine.stop()


class CutOff(Case):
    def with_cuts(self, function, *args, **more):
        """Kill the driver after each command, the first time that it comes.  Count the kills."""
        with self.machine.changed() as state:
            state.update(cuts=True, done=[])
        for cuts in range(10):
            try:
                answer = function(*args, **more)
            except Failed:
                self.assertEqual(self.machine.driver.wait(120), -9)
                with self.machine.changed() as state:
                    state['cuts'] = False
                self.machine.start()
                with self.machine.changed() as state:
                    state['cuts'] = True
            else:
                return cuts, answer
        raise AssertionError(self.machine.state['done'])

    def test_a_life_with_a_kill_after_each_command(self):
        _, volume = self.with_cuts(self.volume, cache='writeback')
        self.machine.write(volume, 8 * MIB, b'data')
        cuts, copy = self.with_cuts(self.volume, 'copy', 32 * MIB, source=volume)
        self.assertEqual(cuts, 6)
        self.assertEqual(self.machine.bytes_of(copy)[8 * MIB:][:4], b'data')
        self.assertEqual([(one['size'], one['cache'], one['attached'])
                          for one in self.machine.state['volumes'].values()],
                         [(16 * MIB, 'writeback', False), (32 * MIB, 'writethrough', False)])
        self.assertEqual(self.machine.state['snapshots'], {})
        self.with_cuts(self.csi.stage, copy, self.staging)
        self.assertIn(['resize2fs', self.machine.file_of(copy)], self.machine.state['done'])
        self.with_cuts(self.csi.publish, copy, self.staging, self.target)
        self.assertEqual(len(self.machine.state['mounts']), 2)
        self.with_cuts(self.csi.unpublish, copy, self.target)
        self.with_cuts(self.csi.unstage, copy, self.staging)
        self.assertEqual((self.machine.mounts(), os.path.lexists(self.target)), ({}, False))

    def test_a_start_detaches_only_unused_volumes_of_claims(self):
        used, left = self.volume('used', 1, RAW), self.volume('left', 1, RAW)
        self.csi.stage(used, self.staging, RAW)
        with self.machine.changed() as state:
            state['volumes'][left]['attached'] = True
            state['volumes']['tank/db'] = {**state['volumes'][left], 'name': 'db'}
        self.machine.stop()
        self.machine.start()
        self.assertEqual([name for name, one in self.machine.state['volumes'].items()
                          if one['attached']], [used, 'tank/db'])

    def test_what_a_killed_mkfs_leaves_counts_as_unmade_or_is_whole(self):
        sys.path.insert(0, f'{BUILD}/csi')
        import filesystem
        for kind, check in ('ext4', ('e2fsck', '-fn')), ('xfs', ('xfs_repair', '-n')):
            volume = self.volume(kind, 1, mounted(kind))
            file, found = self.machine.file_of(volume), set()
            program, *options = filesystem.MKFS[kind]
            for write in itertools.count(1):
                size = os.path.getsize(file)
                os.truncate(file, 0)
                os.truncate(file, size)
                if not subprocess.run(
                        ['strace', '-o', '/dev/null', '-e', 'trace=pwrite64,write', '-e',
                         f'inject=pwrite64:signal=KILL:when={write}', f'/usr/sbin/{program}',
                         *options, file], capture_output=True, check=False).returncode:
                    break
                with open(file, 'rb') as source:
                    found.add(state := filesystem.kind_of(source.read(4096)))
                if state != filesystem.UNMADE or write == 12:
                    self.volume(kind, 1, mounted(kind))
                    subprocess.run([f'/usr/sbin/{check[0]}', *check[1:], file], check=True,
                                   capture_output=True)
            self.assertGreater(write, 12)
            self.assertEqual(found - {kind}, {filesystem.UNMADE})
