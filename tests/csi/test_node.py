# SPDX-License-Identifier: GPL-2.0
"""The calls of a kubelet."""

import os
import subprocess

from bench import Case, wait
from client import MIB, RAW, SHARED, attempt, mounted, refused


class Node(Case):
    def attached(self, volume):
        return self.machine.state['volumes'][volume]['attached']

    def test_each_step_may_be_repeated_and_the_last_one_leaves_nothing(self):
        for name, use in ('files', mounted()), ('raw', RAW):
            volume = self.volume(name, 1, use)
            for _ in range(2):
                self.csi.stage(volume, self.staging, use)
                self.csi.publish(volume, self.staging, self.target, use)
            self.assertEqual(len(self.machine.state['mounts']), 2)
            self.assertEqual(os.path.isfile(self.target), use is RAW)
            self.volume(name, 1, use)
            self.assertTrue(self.attached(volume))
            for _ in range(2):
                self.csi.unpublish(volume, self.target)
                self.csi.unstage(volume, self.staging)
            self.assertEqual((self.machine.mounts(), os.listdir(self.staging),
                              os.path.lexists(self.target), self.attached(volume)),
                             ({}, [], False, False))
        for gone in 'tank/none', 'nonsense':
            self.csi.unpublish(gone, self.target)
            self.csi.unstage(gone, self.staging)

    def test_a_node_formats_nothing(self):
        blank, files = self.volume('blank', 1, RAW), self.volume()
        self.machine.write(files, 0, bytes(MIB))
        for volume in blank, files:
            before = self.machine.bytes_of(volume)
            refused('FAILED_PRECONDITION', 'neither ext4 nor XFS', self.csi.stage, volume,
                    self.staging, mounted('ext4'))
            self.assertTrue(self.machine.bytes_of(volume) == before)
            self.assertFalse(self.attached(volume))

    def test_a_volume_has_to_fit_its_use(self):
        files, shared = self.volume(), self.volume('shared', 1, SHARED)
        for words, volume, use in (('not xfs', files, mounted('xfs')),
                                   ('not shared', files, SHARED), ('destroy', shared, mounted())):
            refused('FAILED_PRECONDITION', words, self.csi.stage, volume, self.staging, use)
            self.assertFalse(self.attached(volume))

    def test_bad_requests(self):
        volume = self.volume()
        for path in '', 'relative', '/a\0b':
            refused('INVALID_ARGUMENT', 'path', self.csi.stage, volume, path)
            refused('INVALID_ARGUMENT', 'path', self.csi.unstage, volume, path)
            refused('INVALID_ARGUMENT', 'path', self.csi.publish, volume, self.staging, path)
            refused('INVALID_ARGUMENT', 'path', self.csi.unpublish, volume, path)
        refused('INVALID_ARGUMENT', 'volume_id', self.csi.stage, '', self.staging)
        refused('INVALID_ARGUMENT', 'volume_capability', self.csi, 'NodeStageVolume',
                volume_id=volume, staging_target_path=self.staging)
        refused('INVALID_ARGUMENT', 'read-only', self.csi.publish, volume, self.staging,
                self.target, RAW, True)
        refused('FAILED_PRECONDITION', 'staging', self.csi.publish, volume, '', self.target)
        for unknown in 'tank/none', '--help':
            refused('NOT_FOUND', 'volume', self.csi.stage, unknown, self.staging)
        self.assertEqual(self.machine.mounts(), {})

    def test_options_and_paths_stay_text(self):
        volume, staging = self.volume(), f'{self.staging}/a b;$(c)\nä'
        self.csi.stage(volume, staging, mounted('', ' noexec', 'x="$(d)"'))
        self.assertIn(['mount', '-t', 'ext4', '-o', 'defaults,noexec,x="$(d)"', '--source',
                       self.machine.file_of(volume), '--target', staging],
                      self.machine.state['done'])
        self.assertNotIn('$(d)', self.machine.log())

    def test_xfs_is_mounted_beside_its_clone_and_grows_by_its_own_tool(self):
        volume = self.volume('claim', 1, mounted('xfs'))
        self.csi.publish(volume, self.staging, self.target, readonly=True)
        self.assertIn(['mount', '-t', 'xfs', '-o', 'nouuid'],
                      [done[:5] for done in self.machine.state['done']])
        self.csi('NodeExpandVolume', volume_id=volume, volume_path=self.target)
        self.assertEqual(self.machine.state['done'][-1], ['xfs_growfs', '-d', self.staging])

    def test_a_path_takes_one_volume_in_one_way(self):
        volume, other, use = self.volume(), self.volume('other'), mounted('', 'noexec')
        for _ in range(2):
            self.csi.publish(volume, self.staging, self.target, use, True)
        self.assertEqual(self.machine.mounts(), {self.staging: 'noexec', self.target: 'noexec,ro'})
        refused('ALREADY_EXISTS', 'ro', self.csi.publish, volume, self.staging, self.target, use)
        refused('ALREADY_EXISTS', 'has ext4', self.csi.stage, other, self.staging)
        refused('ALREADY_EXISTS', 'has ext4', self.csi.stage, volume, self.staging, mounted('xfs'))
        self.assertEqual([self.attached(volume), self.attached(other)], [True, False])

    def test_a_symbolic_link_may_lead_to_the_path(self):
        volume, link = self.volume(), f'{self.machine.home}/link'
        os.symlink(self.staging, link)
        for _ in range(2):
            self.csi.stage(volume, f'{link}/mount')
        self.assertEqual(len(self.machine.state['mounts']), 1)
        self.csi.unstage(volume, f'{link}/mount')
        self.assertEqual(self.machine.mounts(), {})

    def test_unpublish_deletes_no_data(self):
        os.makedirs(f'{self.target}/kept')
        refused('UNAVAILABLE', 'not empty', self.csi.unpublish, 'tank/none', self.target)

    def test_a_mount_that_has_lost_the_volume_is_made_again(self):
        volume = self.volume()
        self.csi.stage(volume, self.staging)
        for loss in {'fenced': True}, {'works': False}:
            with self.machine.changed() as state:
                state['volumes'][volume].update(loss)
                state['done'] = []
            self.csi.stage(volume, self.staging)
            self.assertEqual([done[0] for done in self.machine.state['done']],
                             ['umount', 'mount', 'resize2fs'])

    def test_the_last_pod_frees_the_volume_even_if_no_unstage_follows(self):
        for name, use in ('files', mounted()), ('raw', RAW):
            volume = self.volume(name, 1, use)
            for target in self.target, f'{self.target}2':
                self.csi.publish(volume, self.staging, target, use)
            self.csi.unpublish(volume, self.target)
            self.assertEqual((len(self.machine.mounts()), self.attached(volume)), (2, True))
            self.csi.unpublish(volume, f'{self.target}2')
            self.assertEqual((self.machine.mounts(), self.attached(volume)), ({}, False))

    def test_the_staging_directory_is_made_again_so_that_other_namespaces_lose_it(self):
        volume = self.volume()
        for leave, path in (self.csi.unstage, self.staging), (self.csi.unpublish, self.target):
            self.csi.stage(volume, self.staging)
            if path == self.target:
                self.csi.publish(volume, self.staging, path)
            old = os.open(self.staging, os.O_RDONLY)
            self.addCleanup(os.close, old)
            leave(volume, path)
            self.assertEqual((os.fstat(old).st_nlink, os.listdir(self.staging)), (0, []))

    def test_a_staging_directory_with_files_stays(self):
        os.mkdir(f'{self.staging}/kept')
        self.csi.unstage(self.volume(), self.staging)
        self.assertEqual(os.listdir(self.staging), ['kept'])

    def test_a_pod_goes_although_the_detach_fails(self):
        volume = self.volume()
        self.csi.publish(volume, self.staging, self.target)
        with self.machine.changed() as state:
            state['fails'] = ['detach']
        self.csi.unpublish(volume, self.target)
        self.assertEqual((self.machine.mounts(), self.attached(volume)), ({}, True))
        refused('FAILED_PRECONDITION', 'is open', self.csi.unstage, volume, self.staging)

    def test_a_pod_goes_although_the_detach_waits(self):
        volume, gate = self.volume(), f'{self.machine.home}/gate'
        with self.machine.changed() as state:
            state['volumes'][volume]['attached'] = True
        os.mkfifo(gate)
        self.csi.unpublish(volume, self.target)
        wait(lambda: not os.path.exists(gate))
        self.assertTrue(self.attached(volume))
        with open(f'{self.machine.home}/waits', 'wb'):
            pass
        wait(lambda: attempt(self.csi.unstage, volume, self.staging))
        self.assertFalse(self.attached(volume))

    def debugfs(self, volume, request):
        return subprocess.run(['/sbin/debugfs', '-w', '-R', request, self.machine.file_of(volume)],
                              check=True, capture_output=True, text=True).stdout

    def test_the_mark_of_an_error_is_cleared_before_a_mount_for_writing(self):
        volume = self.volume()
        self.debugfs(volume, 'ssv state 3')
        for options, is_marked in (['noexec,ro'], True), ([], False):
            self.csi.stage(volume, self.staging, mounted('', *options))
            self.assertEqual('with errors' in self.debugfs(volume, 'stats'), is_marked)
            self.csi.unstage(volume, self.staging)

    def test_damage_that_needs_a_person_is_not_mounted(self):
        volume = self.volume()
        for request in 'clri <2>', 'ssv state 3':
            self.debugfs(volume, request)
        refused('FAILED_PRECONDITION', 'run e2fsck', self.csi.stage, volume, self.staging)
        self.assertEqual((self.machine.mounts(), self.attached(volume)), ({}, False))

    def test_growth_and_usage(self):
        def grow(volume, size):
            return self.csi('NodeExpandVolume', volume_id=volume, volume_path=self.staging,
                            capacity_range={'required_bytes': size})

        def usage(volume):
            return self.csi('NodeGetVolumeStats', volume_id=volume,
                            volume_path=self.staging)['usage']
        files, raw = self.volume(), self.volume('raw', 8 * MIB, RAW)
        self.csi.stage(files, self.staging)
        refused('UNAVAILABLE', 'so far', grow, files, 32 * MIB)
        self.csi.expand(files, 32 * MIB)
        self.assertEqual(grow(files, 32 * MIB), {'capacity_bytes': 32 * MIB})
        self.assertEqual(self.machine.state['done'][-1], ['resize2fs', self.machine.file_of(files)])
        self.assertEqual([one['unit'] for one in usage(files)], ['BYTES', 'INODES'])
        refused('NOT_FOUND', 'not mounted', usage, raw)
        refused('NOT_FOUND', 'not mounted', grow, raw, 1)
        self.csi.unstage(files, self.staging)
        self.csi.stage(raw, self.staging, RAW)
        self.assertEqual(usage(raw), [{'unit': 'BYTES', 'total': 8 * MIB}])
