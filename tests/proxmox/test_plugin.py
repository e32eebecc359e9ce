# SPDX-License-Identifier: GPL-2.0
"""The real plugin under perl -T, with stand-ins for Proxmox and for the tool."""

import os
import pathlib
import struct
import subprocess
import tempfile
import threading
import unittest

from fake_state import FakeState
from storage import DAEMON, HERE, ID, TOP, Storage, dies, install

MIB = 1 << 20
DISK = 'vm-100-disk-0'


def machine(number, size=100 * MIB, used=0, **more):
    return {'id': number, 'size': size, 'used_percent': used, 'away': False, 'drained': False,
            **more}


class Plugin(FakeState, unittest.TestCase):
    """Each case begins with one disk."""

    def setUp(self):
        self.home = self.enterContext(tempfile.TemporaryDirectory())
        install(self.home)
        os.symlink(f'{HERE}/fake', f'{self.home}/raftblk')
        self.store({'volumes': {}, 'devices': {}, 'machines': [*map(machine, (1, 2, 3))],
                    'others': [], 'majority': True, 'damaged': 0, 'reach': 3, 'fails': [],
                    'done': []})
        daemon = self.daemon = self.enterContext(subprocess.Popen(
            DAEMON.format(self.home).split(), text=True, bufsize=1, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE))
        self.pve = Storage(lambda line: daemon.stdin.write(line) and daemon.stdout.readline(),
                           path=self.home, devices=self.home)
        self.addCleanup(lambda: self.assertEqual(self.pve.warnings, []))
        self.assertEqual(self.pve.alloc_image(100, 'raw', None, 8192), DISK)

    def fails(self, words, cause, acts=False):
        with self.changed() as state:
            state['fails'].append([words, cause, acts])

    def runs_on_n2(self) -> None:
        with self.changed() as state:
            state['volumes'][DISK]['attached'] = [2]

    def warned(self, words: str) -> None:
        self.assertIn(words, self.pve.warnings.pop())

    def has(self, **snapshots):
        """The pool has these volumes, with these snapshots, and none is shared."""
        volumes = self.state['volumes']
        self.assertEqual({name.replace('-', '_'): sorted(one['snapshots'])
                          for name, one in volumes.items()}, snapshots)
        self.assertFalse(any(one['shared'] for one in volumes.values()))

    def test_it_fits_proxmox_8_and_9(self):
        for theirs, ours in (11, 11), (15, 15), (16, 15):
            self.pve.variables['api'] = theirs
            self.assertEqual(self.pve.call('api'), ours)
        self.assertTrue(self.pve.activate_storage({}))
        self.assertEqual(self.pve.call('cluster_lock_storage', ID, 1, 10, 'CODE', 'a', 'b'),
                         'called with a b')

    def test_a_pool_has_one_storage(self):
        self.pve.variables['storages'] = {'ceph': {'type': 'rbd', 'pool': 'tank'},
                                          'local': {'type': 'dir'}, ID: self.pve.config}
        self.assertEqual(self.pve.on_add_hook(scalar=False), [])
        self.pve.variables['storages']['first'] = self.pve.config
        dies("'first' has the pool", self.pve.on_add_hook)

    def test_room_is_what_the_smaller_machines_can_match(self):
        with self.changed() as state:
            state['machines'] = [machine(1, 1000 * MIB, 3), machine(2, used=30),
                                 machine(3, used=30), machine(4, used=90)]
        self.assertEqual(self.pve.status(scalar=False), [150 * MIB, 50 * MIB, 60 * MIB, 1])
        self.pve.config['raftblk-copies'] = 5
        self.assertEqual(self.pve.status(scalar=False)[:2], [0, 0])

    def test_the_pool_reports_its_room(self) -> None:
        with self.changed() as state:
            state['later'] = {'default_copies': 2, 'room': [
                {'copies': n, 'size': 600 // n, 'free': 60 // n, 'used': 6 // n}
                for n in (1, 2, 3)]}
        self.assertEqual(self.pve.status(scalar=False), [300, 30, 3, 1])
        self.pve.config['raftblk-copies'] = 3
        self.assertEqual(self.pve.status(scalar=False), [200, 20, 2, 1])
        self.pve.config['raftblk-copies'] = 4
        self.assertEqual(self.pve.status(scalar=False), [0, 0, 0, 1])

    def test_new_disks_follow_the_pool_unless_the_storage_names_a_number(self) -> None:
        with self.changed() as state:
            state['later'] = {'default_copies': 2}
        base = self.pve.create_base(DISK)
        self.assertEqual(self.state['volumes'][base]['copies'], 3)
        for copies in 2, 1:
            blank = self.pve.alloc_image(101, 'raw', None, 8192)
            self.pve.volume_snapshot(blank, 'a')
            made = blank, self.pve.clone_image(base, 102), self.pve.clone_image(blank, 103, 'a')
            self.assertEqual({self.state['volumes'][name]['copies'] for name in made}, {copies})
            self.pve.config['raftblk-copies'] = 1

    def test_the_pool_says_what_a_majority_is(self) -> None:
        self.pve.volume_snapshot(DISK, 'a')
        with self.changed() as state:
            state['volumes'][DISK]['snapshots']['a'].update(machines=[1], has_majority=True)
            state['volumes'][DISK].update(attached=[2], has_majority=False)
        self.assertEqual(self.pve.volume_rollback_is_possible(DISK, 'a', []), 1)
        dies('no majority', self.pve.free_image, DISK)
        with self.changed() as state:
            state['volumes'][DISK]['snapshots']['a'].update(machines=[1, 2], has_majority=False)
            state['volumes'][DISK].update(good_copies=1, has_majority=True)
        dies('only 2 running', self.pve.volume_rollback_is_possible, DISK, 'a', [])
        self.pve.free_image(DISK)
        self.has()

    def test_without_a_catalog_it_is_inactive_and_lists_nothing(self):
        for change in {'damaged': 1}, {'majority': False}:
            with self.changed() as state:
                state.update(change)
            dies('cannot list', self.pve.list_images)
        self.assertEqual(self.pve.status(scalar=False), [0, 0, 0, 0])
        self.warned('no majority')
        self.pve.config['pool'] = 'other'
        self.assertEqual(self.pve.status(scalar=False), [0, 0, 0, 0])
        self.warned("'other' is inactive: it is not up on this node")
        self.pve.on_add_hook()
        self.warned("'other' is inactive: it is not up on this node")

    def test_lists_and_sizes(self):
        other = self.pve.alloc_image(101, 'raw', '', 4097.5)
        self.pve.alloc_image(101, 'raw', 'vm-101-cloudinit', 1)
        with self.changed() as state:
            one = state['volumes'][DISK]
            state['volumes'].update(db={**one, 'name': 'db'},
                                    gone={**one, 'name': 'vm-9-disk-0', 'state': 'deleted'})
        self.assertEqual(self.pve.disks(), [DISK, 'vm-101-cloudinit', other])
        self.assertEqual([one['size'] for one in self.pve.list_images(101)], [4100 << 10, 4 * MIB])
        self.assertEqual(self.pve.list_images(101, [f'{ID}:{DISK}']), [
            {'volid': f'{ID}:{DISK}', 'vmid': '100', 'size': 8 * MIB, 'format': 'raw'}])
        self.pve.activate_volume(DISK)
        for _ in range(2):
            self.assertEqual(self.pve.volume_resize(DISK, 9 * MIB - 1, 1), 1)
        self.assertEqual(self.pve.volume_size_info(DISK, scalar=False), [9 * MIB, 'raw', 0, None])
        self.assertEqual(self.state['volumes'][DISK]['block_size'], 512)

    def test_a_new_disk_takes_a_number_that_is_free_in_all_pools(self):
        with self.changed() as state:
            state['others'] = [{'name': 'slow', 'catalog': {'volumes': [
                {'name': 'base-100-disk-1'}, {'name': 'vm-1000-disk-2'}]}}]
        self.fails('create tank/vm-100-disk-2', 'exists')
        self.assertEqual(self.pve.alloc_image(100, 'raw', None, 1), 'vm-100-disk-3')
        dies('exists', self.pve.alloc_image, 100, 'raw', DISK, 1)

    def test_long_names_never_change(self):
        snapshot = 'before_the_upgrade_to_the_next_release_1'
        self.assertEqual(self.pve.alloc_image(100, 'raw', f'vm-100-state-{snapshot}', 1),
                         'vm-100-state-before_th.b2d187c5')
        self.pve.volume_snapshot(DISK, snapshot)
        self.assertEqual([*self.state['volumes'][DISK]['snapshots']],
                         ['before_the_upgrade_to_.79e4d65b'])
        self.assertEqual(os.path.basename(self.pve.path(DISK, snapshot)),
                         'view.92def1d2383e.792534448682')

    def test_bad_input_reaches_no_command(self):
        before = self.state['done']
        for name in ('db', '--force', f'{DISK}\n', f'{DISK} x', f'{DISK}@a', 'vm-100-../x',
                     'vm-100-$(x)', 'vm-100-ä', 'vm-0-disk-0', 'vm-100-' + 'x' * 25):
            dies('unable to parse', self.pve.free_image, name)
            dies('unable to parse', self.pve.activate_volume, name)
        for name in 'vm-101-disk-0', 'base-100-disk-0', 'vm-100-a b':
            dies('illegal name', self.pve.alloc_image, 100, 'raw', name, 1)
        for size in '-1', '1 --force', '1e30', '':
            dies('no size', self.pve.alloc_image, 100, 'raw', None, size)
            dies('no whole number', self.pve.volume_resize, DISK, size)
        for snapshot in '--keep', 'a b', 'a@b':
            dies('no name', self.pve.volume_snapshot, DISK, snapshot)
        dies('has to be raw', self.pve.alloc_image, 100, 'qcow2', None, 1)
        dies('cannot be resized', self.pve.volume_resize, DISK, 16 * MIB, 0, 'a')
        self.pve.config['pool'] = '--help'
        dies('no name', self.pve.list_images)
        self.assertEqual(self.state['done'], before)

    def test_features(self):
        for volume, snapshot, wanted in ((DISK, None, 'copy rename snapshot sparseinit template'),
                                         ('base-100-disk-0', None, 'clone copy sparseinit'),
                                         (DISK, 'a', 'clone copy')):
            self.assertEqual([name for name in (
                'clone copy rename replicate snapshot sparseinit template').split()
                if self.pve.call('volume_has_feature', self.pve.config, name, ID, volume, snapshot)
            ], wanted.split())

    def test_a_disk_is_shared_only_during_a_migration(self):
        self.runs_on_n2()
        for end in self.pve.deactivate_volume, self.pve.activate_volume:
            self.pve.activate_volume(DISK, migrated_from='n2')
            self.assertTrue(self.state['volumes'][DISK]['shared'])
            self.fails(f'set tank/{DISK} shared=no', 'in-use')
            dies('in-use', self.pve.activate_volume, DISK)
            end(DISK)
            self.has(vm_100_disk_0=[])

    def test_sharing_ends_when_the_second_writer_has_gone(self):
        self.runs_on_n2()
        self.pve.activate_volume(DISK, migrated_from='n2')
        self.fails(f'set tank/{DISK} shared=no', 'in-use')
        self.pve.deactivate_volume(DISK)
        self.has(vm_100_disk_0=[])

    def test_a_failed_activation_leaves_nothing_shared(self):
        self.runs_on_n2()
        self.fails(f'set tank/{DISK} shared=yes', 'timed-out', acts=True)
        dies('timed-out', self.pve.activate_volume, DISK, migrated_from='n2')
        self.has(vm_100_disk_0=[])

    def test_a_disk_that_a_migration_has_allocated_is_not_shared(self) -> None:
        with self.changed() as state:
            state['volumes'][DISK]['attached'] = [1]
        self.pve.activate_volume(DISK, migrated_from='n2')
        self.has(vm_100_disk_0=[])

    def test_an_activation_waits_for_the_majority_of_its_disk(self) -> None:
        self.pve.activate_volume(DISK)
        for cause in 'no-leader', 'timed-out', 'unreachable':
            self.fails(f'set tank/{DISK} shared=no', cause)
        self.pve.activate_volume(DISK)
        self.assertEqual(self.state['fails'], [])
        self.pve.variables['patience'] = 0
        self.fails(f'set tank/{DISK} shared=no', 'no-leader')
        dies('no-leader', self.pve.activate_volume, DISK)

    def test_an_activation_outlasts_a_device_that_is_replaced(self) -> None:
        self.pve.activate_volume(DISK)
        self.fails(f'set tank/{DISK} shared=no', 'not-up')
        with self.changed() as state:
            state['steps'] = [[2, DISK, {'uuid': 'new'}]]
        self.pve.activate_volume(DISK)
        self.assertEqual(self.state['devices'][DISK]['uuid'], 'new')

    def test_the_warnings_of_the_tool_reach_the_task(self) -> None:
        self.runs_on_n2()
        with self.changed() as state:
            state['says'] = {verb: f'{verb} warns\n' for verb in ('create', 'resize', 'set')}
        self.pve.alloc_image(101, 'raw', None, 8192)
        self.pve.volume_resize(DISK, 16 * MIB)
        self.pve.activate_volume(DISK, migrated_from='n2')
        with self.changed() as state:
            state['says'] = {'snapshot': 'snapshot warns\n'}
        self.pve.volume_snapshot(DISK, 'a')
        self.assertEqual(self.pve.task_warnings,
                         [f'raftblk: {verb} warns' for verb in ('create', 'resize', 'snapshot')])

    def test_a_disk_that_lacks_a_copy_does_not_begin_to_grow(self) -> None:
        with self.changed() as state:
            state['volumes'][DISK]['good_copies'] = 2
        dies('keeps its size', self.pve.volume_resize, DISK, 16 * MIB)
        self.assertEqual(self.state['volumes'][DISK]['size'], 8 * MIB)

    def test_a_growth_that_has_begun_does_not_fail(self) -> None:
        self.pve.variables['patience'] = 0
        self.fails('resize', 'timed-out')
        with self.changed() as state:
            state['steps'] = [[2, DISK, {'wanted_size': 16 * MIB}], [1, None, {'majority': False}],
                              [1, None, {'majority': True}], [2, DISK, {'size': 16 * MIB}]]
        self.assertEqual(self.pve.volume_resize(DISK, 16 * MIB), 1)
        self.assertEqual(self.state['volumes'][DISK]['size'], 16 * MIB)
        self.assertIn('do not repeat', *self.pve.task_warnings)

    def test_a_growth_that_has_not_begun_fails(self) -> None:
        self.fails('resize', 'timed-out')
        dies('timed-out', self.pve.volume_resize, DISK, 16 * MIB)
        dies('out-of-range', self.pve.volume_resize, DISK, 4 * MIB)

    def test_a_growth_under_way_is_not_said_to_keep_its_size(self) -> None:
        with self.changed() as state:
            state['volumes'][DISK].update(wanted_size=16 * MIB, good_copies=2)
        self.assertEqual(self.pve.volume_resize(DISK, 16 * MIB), 1)

    def test_a_disk_gets_the_cache_that_the_storage_names(self) -> None:
        for named, gets in ((None, 'writethrough'), ('writeback', 'writeback'), (None, 'writeback'),
                            ('writethrough', 'writethrough')):
            self.pve.config['raftblk-cache'] = named
            self.pve.activate_volume(DISK)
            self.assertEqual(self.state['volumes'][DISK]['cache'], gets)
        self.pve.config['raftblk-cache'] = '--help'
        dies('is no cache', self.pve.activate_volume, DISK)
        self.assertIn('raftblk-cache', self.pve.call('options'))

    def test_a_migration_leaves_the_cache_to_the_volume(self) -> None:
        self.pve.config['raftblk-cache'] = 'writeback'
        self.pve.activate_volume(DISK)
        self.runs_on_n2()
        self.pve.activate_volume(DISK, migrated_from='n2')
        self.pve.deactivate_volume(DISK)
        self.assertEqual(self.state['done'][-2:],
                         [f'set tank/{DISK} shared={how}' for how in ('yes', 'no')])

    def test_a_snapshot_that_could_not_be_rolled_back_fails(self) -> None:
        with self.changed() as state:
            state['takers'] = [1]
        dies('could not be rolled back', self.pve.volume_snapshot, DISK, 'a')
        self.pve.volume_snapshot(DISK, 'vzdump')
        self.has(vm_100_disk_0=['vzdump'])

    def test_a_rename_names_what_a_stopped_task_has_left(self) -> None:
        with self.changed() as state:
            state['volumes']['base-100-disk-0'] = {**state['volumes'][DISK],
                                                   'name': 'base-100-disk-0'}
        dies("'pvesm free vms:base-100-disk-0'", self.pve.create_base, DISK)
        self.pve.free_image('base-100-disk-0')
        self.assertEqual(self.pve.create_base(DISK), 'base-100-disk-0')

    def stream(self, mode: str) -> dict:
        return {'open': [mode, f'{self.home}/stream']}

    def imports(self, name: str, may_rename: bool = False) -> str:
        return self.pve.volume_import(self.stream('<'), name, 'raw+size', None, None, 0,
                                      int(may_rename))

    def test_a_disk_goes_out_and_in_as_a_stream(self) -> None:
        home, data = pathlib.Path(self.home), os.urandom(MIB) + bytes(2 * MIB) + os.urandom(512)
        self.pve.activate_volume(DISK)
        (home / DISK).write_bytes(data)
        self.pve.volume_export(self.stream('>'), DISK, 'raw+size', None, None, 0)
        self.assertEqual((home / 'stream').read_bytes(), struct.pack('<Q', len(data)) + data)
        dies('pvesm free', self.imports, DISK)
        for wanted, gets in (('vm-101-disk-0', 'vm-101-disk-0'), (DISK, 'vm-100-disk-1'),
                             ('base-102-disk-0', 'base-102-disk-0'),
                             ('base-102-disk-0', 'base-102-disk-1')):
            self.assertEqual(self.imports(wanted, may_rename=True), f'{ID}:{gets}')
            self.assertEqual((home / gets).read_bytes(), data)
            self.assertLess((home / gets).stat().st_blocks * 512, 2 * MIB)

    def test_a_stream_has_no_snapshots(self) -> None:
        for formats in self.pve.volume_export_formats, self.pve.volume_import_formats:
            self.assertEqual(formats(DISK, 'a', None, 0, scalar=False), ['raw+size'])
            self.assertEqual(formats(DISK, 'b', 'a', 0, scalar=False), [])
            self.assertEqual(formats(DISK, None, None, 1, scalar=False), [])
        dies('has to be raw+size', self.pve.volume_export, self.stream('>'), DISK, 'zfs')
        dies('cannot carry', self.pve.volume_export, self.stream('>'), DISK, 'raw+size', None,
             None, 1)

    def test_an_import_that_fails_leaves_nothing(self) -> None:
        for stream in b'', b'short', struct.pack('<Q', 4 * MIB) + b'x' * MIB:
            pathlib.Path(self.home, 'stream').write_bytes(stream)
            dies('ends too early', self.imports, 'vm-101-disk-0')
        dies('unable to parse', self.imports, 'vm-101-$(x)')
        self.has(vm_100_disk_0=[])

    def test_an_import_that_is_stopped_leaves_nothing(self) -> None:
        os.mkfifo(f'{self.home}/stream')

        def send_and_stop() -> None:
            with open(f'{self.home}/stream', 'wb', buffering=0) as pipe:
                pipe.write(struct.pack('<Q', 8 * MIB) + b'x' * 2 * MIB)
                self.daemon.terminate()
        threading.Thread(target=send_and_stop, daemon=True).start()
        dies('was stopped', self.imports, 'vm-101-disk-0')
        self.has(vm_100_disk_0=[])

    def test_the_package_stays_while_the_cluster_has_a_storage(self) -> None:
        home = pathlib.Path(self.home)
        (home / 'usr/share/raftblk-proxmox/lvm-filter').write_text('#!/bin/sh\necho filter "$@"\n')
        (home / 'etc/pve').mkdir(parents=True)
        for text, action, said in (('raftblk: vms\n\tpool tank\n', 'remove', 'pvesm remove vms'),
                                   ('raftblk: vms\n', 'upgrade', ''),
                                   ('dir: raftblk\n', 'remove', 'filter remove')):
            (home / 'etc/pve/storage.cfg').write_text(text)
            ran = subprocess.run(['sh', f'{TOP}/debian/raftblk-proxmox.prerm', action], text=True,
                                 env={**os.environ, 'DPKG_ROOT': self.home}, capture_output=True,
                                 check=False)
            self.assertIn(said, ran.stdout + ran.stderr)
            self.assertEqual(bool(ran.returncode), 'pvesm' in said)

    def test_only_a_node_without_a_copy_detaches(self):
        self.pve.deactivate_volume(DISK)
        for holder in 1, 2:
            with self.changed() as state:
                state['volumes'][DISK]['places'][0]['machine'] = holder
            self.pve.activate_volume(DISK)
            self.pve.deactivate_volume(DISK)
            self.assertEqual(DISK in self.state['devices'], holder == 1)

    def test_the_device_of_an_earlier_volume_is_not_used(self):
        self.pve.activate_volume(DISK)
        with self.changed() as state:
            state['volumes'][DISK]['uuid'] = 'new'
        self.pve.activate_volume(DISK)
        self.assertEqual(self.state['devices'][DISK]['uuid'], 'new')

    def test_a_view_goes_with_its_snapshot_or_its_disk(self):
        for snapshot in 'a', 'b':
            self.pve.volume_snapshot(DISK, snapshot)
            for _ in range(2):
                self.pve.activate_volume(DISK, snapshot)
            self.assertTrue(os.path.exists(self.pve.path(DISK, snapshot)))
        self.assertEqual(self.pve.disks(), [DISK])
        for _ in range(2):
            self.pve.volume_snapshot_delete(DISK, 'a')
        self.assertEqual(len(self.state['volumes']), 2)
        for _ in range(2):
            self.assertEqual(self.pve.free_image(DISK, scalar=False), [None])
        self.has()

    def view_is(self, snapshot: str, how: str) -> str:
        """Give the snapshot a view whose copy is in this state.  Return the view's name."""
        self.pve.activate_volume(DISK, snapshot)
        view = os.path.basename(self.pve.path(DISK, snapshot))
        with self.changed() as state:
            state['volumes'][view].update(attached=[1, 2], good_copies=int(how == 'good'),
                                          places=[{'machine': 3, 'wanted': True, 'state': how}])
        return view

    def test_a_view_is_replaced_if_its_copy_has_failed(self) -> None:
        self.pve.volume_snapshot(DISK, 'a')
        for how in 'good', 'absent', 'leaderless', 'away', 'stopped', 'lost':
            view = self.view_is('a', how)
            old = self.state['volumes'][view]['uuid']
            self.pve.activate_volume(DISK, 'a')
            self.assertEqual(self.state['devices'][view]['uuid'] != old,
                             how in ('away', 'stopped', 'lost'), how)

    def test_only_a_view_without_its_copy_goes_by_force(self) -> None:
        for snapshot, how in ('a', 'good'), ('b', 'away'), ('c', 'away'):
            self.pve.volume_snapshot(DISK, snapshot)
            self.view_is(snapshot, how)
        self.pve.volume_snapshot_delete(DISK, 'b')
        self.pve.free_image(DISK)
        self.has()
        self.assertEqual(sum('--force' in line for line in self.state['done']), 2)

    def test_a_view_never_shows_an_older_snapshot_of_its_name(self):
        self.pve.volume_snapshot(DISK, 'vzdump')
        self.pve.activate_volume(DISK, 'vzdump')
        with self.changed() as state:
            state['volumes'][DISK]['snapshots'] = {}
        self.fails('delete tank/view', 'in-use')
        dies('in-use', self.pve.volume_snapshot, DISK, 'vzdump')
        self.pve.volume_snapshot(DISK, 'vzdump')
        self.has(vm_100_disk_0=['vzdump'])
        self.fails('attach tank/view', 'no-leader')
        dies('no-leader', self.pve.activate_volume, DISK, 'vzdump')
        self.has(vm_100_disk_0=['vzdump'])

    def test_a_disk_in_use_keeps_its_snapshots(self):
        self.pve.volume_snapshot(DISK, 'a')
        self.fails('set', 'in-use')
        dies('in-use', self.pve.free_image, DISK)
        with self.changed() as state:
            state['volumes'][DISK].update(good_copies=1, attached=[2])
        dies('no majority', self.pve.free_image, DISK)
        self.has(vm_100_disk_0=['a'])

    def test_a_rollback_deletes_only_the_snapshot_that_it_has_made(self):
        for snapshot in 'a', 'before-rollback-mine':
            self.pve.volume_snapshot(DISK, snapshot)
        self.assertEqual(self.pve.volume_rollback_is_possible(DISK, 'a', []), 1)
        self.pve.volume_snapshot_rollback(DISK, 'a')
        self.fails('snapshot rollback', 'timed-out', acts=True)
        dies('timed-out', self.pve.volume_snapshot_rollback, DISK, 'a')
        self.has(vm_100_disk_0=['a', 'before-rollback-mine'])

    def test_a_rollback_that_does_not_work_keeps_the_state_from_before(self):
        self.pve.volume_snapshot(DISK, 'a')
        with self.changed() as state:
            state['volumes'][DISK]['good_copies'] = 0
        self.fails('snapshot rollback', 'timed-out', acts=True)
        dies('timed-out', self.pve.volume_snapshot_rollback, DISK, 'a')
        self.assertEqual(len(self.state['volumes'][DISK]['snapshots']), 2)

    def test_a_rollback_needs_a_majority_with_the_snapshot(self):
        self.pve.volume_snapshot(DISK, 'a')
        dies('has no snapshot', self.pve.volume_rollback_is_possible, DISK, 'b', [])
        with self.changed() as state:
            state['volumes'][DISK]['snapshots']['a']['machines'] = [1, 2]
            state['machines'][1]['away'] = True
        dies('only 1 running', self.pve.volume_rollback_is_possible, DISK, 'a', [])

    def test_templates_clones_and_new_names(self):
        dies('can be cloned', self.pve.clone_image, DISK, 101)
        base = self.pve.create_base(DISK)
        dies('already', self.pve.create_base, base)
        clone = self.pve.clone_image(base, 101)
        self.assertEqual(self.pve.rename_volume(clone, 102, None), f'{ID}:vm-102-disk-0')
        self.pve.volume_snapshot('vm-102-disk-0', 'a')
        self.pve.clone_image('vm-102-disk-0', 100, 'a')
        dies('has snapshots', self.pve.rename_volume, 'vm-102-disk-0', 103, 'vm-103-disk-7')
        self.fails('create', 'no-room')
        dies('no-room', self.pve.clone_image, base, 104)
        self.has(base_100_disk_0=[], vm_102_disk_0=['a'], vm_100_disk_1=[])

    def test_the_snapshots_of_a_timer_go_only_if_the_rename_succeeds(self):
        self.pve.volume_snapshot(DISK, 'auto')
        with self.changed() as state:
            state['volumes'][DISK]['snapshots']['auto']['scheduled'] = True
        self.fails('create', 'no-room')
        dies('no-room', self.pve.create_base, DISK)
        self.has(vm_100_disk_0=['auto'])
        self.pve.create_base(DISK)
        self.has(base_100_disk_0=[])

    def test_a_rename_that_fails_keeps_the_old_disk(self):
        for words, cause in ('snapshot create', 'no-room'), ('create', 'no-room'), (
                f'delete tank/{DISK}', 'in-use'):
            self.fails(words, cause)
            dies(cause, self.pve.create_base, DISK)
            self.has(vm_100_disk_0=[])
        with self.changed() as state:
            state['reach'] = 2
        self.pve.variables['patience'] = 0
        dies('fewer copies', self.pve.create_base, DISK)
        self.has(vm_100_disk_0=[])

    def test_a_rename_keeps_the_new_disk_if_the_old_one_may_go(self):
        self.fails(f'delete tank/{DISK}', 'timed-out', acts=True)
        dies('has the data', self.pve.create_base, DISK)
        self.has(base_100_disk_0=[])
