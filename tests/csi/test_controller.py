# SPDX-License-Identifier: GPL-2.0
"""The calls of the sidecars."""

import glob
import os
import subprocess

from bench import Case
from client import MIB, RAW, SHARED, mounted, refused


def blkid(file):
    return subprocess.run(['/usr/sbin/blkid', '-p', '-s', 'TYPE', '-o', 'value', file],
                          capture_output=True, text=True, check=False).stdout.strip()


class Volumes(Case):
    def test_a_class_sets_copies_cache_and_filesystem(self):
        made = self.csi.create('claim', 1, mounted('XFS'), copies=' 2', cache='writeback',
                               **{'csi.storage.k8s.io/pvc/name': 'x', 'fsType': 'xfs'})
        state = self.machine.state['volumes'][made['volume_id']]
        self.assertEqual((state['copies'], state['cache'], state['attached'], state['size']),
                         (2, 'writeback', False, 300 * MIB))
        self.assertEqual(made['capacity_bytes'], 300 * MIB)
        self.assertEqual(blkid(self.machine.file_of(made['volume_id'])), 'xfs')

    def test_a_claim_prefers_no_machine(self):
        made = self.csi.create('claim')
        self.assertEqual(self.machine.state['volumes'][made['volume_id']]['on'], 'any')

    def test_the_default_is_ext4_of_1_GiB_with_three_copies(self):
        made = self.csi('CreateVolume', name='claim', volume_capabilities=[mounted()])['volume']
        self.assertEqual(made['capacity_bytes'], 1 << 30)
        self.assertEqual(self.machine.state['volumes'][made['volume_id']]['copies'], 3)
        self.assertEqual(blkid(self.machine.file_of(made['volume_id'])), 'ext4')

    def test_a_claim_follows_the_pool_unless_its_class_names_a_number(self) -> None:
        with self.machine.changed() as state:
            state['default_copies'] = 2
        blank = self.volume('blank')
        made = blank, self.volume('clone', source=blank), self.volume('named', copies='3')
        self.assertEqual([self.machine.state['volumes'][one]['copies'] for one in made], [2, 2, 3])

    def test_a_repeated_call_matches_after_the_default_has_changed(self) -> None:
        first = self.csi.create('claim')
        with self.machine.changed() as state:
            state['default_copies'] = 1
        self.assertEqual(self.csi.create('claim'), first)
        self.assertEqual([one['copies'] for one in self.machine.state['volumes'].values()], [3])

    def test_a_raw_volume_stays_blank_and_is_shared_for_many(self):
        one, many = self.volume('one', 5000000, RAW), self.volume('many', 1, SHARED)
        self.assertEqual(self.machine.bytes_of(one), bytes(5001216))
        self.assertEqual([self.machine.state['volumes'][name]['shared'] for name in (one, many)],
                         [False, True])

    def test_the_names_never_change(self):
        volume = self.volume('pvc-4447bd3d-0000-4000-8000-00000000abcd')
        self.assertEqual(volume, 'tank/pvc-4447bd3d-3grnrqy5mw6mi-4dx2')
        self.assertEqual(self.csi.snapshot('snapshot-9f00', volume)['snapshot_id'],
                         f'{volume}@snapshot-9f0-qmmxsxss24dgr')

    def test_any_name_is_text(self):
        names = ('--force', '$(touch x); `y` "z"\n', '123', 'ä' * 128, '../..', 'a b', 'ab')
        made = {self.volume(name, 1, RAW) for name in names}
        self.assertEqual(len(made), len(names))
        for volume in made:
            self.assertRegex(volume, r'^tank/[A-Za-z0-9][A-Za-z0-9-]{1,30}$')

    def test_a_repeated_call_changes_no_byte(self):
        first = self.csi.create('claim')
        self.machine.write(first['volume_id'], 8 * MIB, b'data')
        for head in b'', b'a damaged superblock' * 100:
            self.machine.write(first['volume_id'], 0, head)
            before = self.machine.bytes_of(first['volume_id'])
            self.assertEqual(self.csi.create('claim'), first)
            self.assertTrue(self.machine.bytes_of(first['volume_id']) == before)

    def test_the_same_name_with_other_properties_is_refused(self):
        other = self.volume('other')
        self.volume()
        for changes in ({'size': 32 * MIB}, {'copies': '2'}, {'cache': 'writeback'},
                        {'capability': RAW}, {'source': other}):
            refused('ALREADY_EXISTS', 'other properties', self.csi.create, 'claim', **changes)
        self.assertEqual(len(self.machine.state['volumes']), 2)

    def test_bad_requests_make_nothing(self):
        many = {**mounted(), 'access_mode': {'mode': 'MULTI_NODE_MULTI_WRITER'}}
        for words, changes in (
                ('name is missing', {'name': ''}), ('negative', {'size': -1}),
                ('ReadWriteOnce', {'capability': many}),
                ('ReadWriteOnce', {'capability': {**RAW, 'access_mode': {'mode': 3}}}),
                ('lacks its type', {'capability': {'block': {}}}),
                ('ext4 or xfs', {'capability': mounted('-V')}),
                ("'replicas'; there are pool, copies", {'replicas': '3'}),
                ('from 1 to 15', {'copies': ''}),
                ('from 1 to 15', {'copies': '0'}), ('from 1 to 15', {'copies': '3 --force'}),
                ('writethrough or', {'cache': 'none'}), ('not the name', {'pool': '--json'}),
                ('does not go with', {'capability': SHARED, 'cache': 'writeback'}),
                ('not in the pool', {'source': 'tank/a', 'pool': 'other'})):
            refused('INVALID_ARGUMENT', words, self.csi.create, **{'name': 'claim', **changes})
        refused('INVALID_ARGUMENT', 'missing', self.csi, 'CreateVolume', name='claim')
        refused('INVALID_ARGUMENT', 'either raw', self.csi, 'CreateVolume', name='claim',
                volume_capabilities=[RAW, mounted()])
        refused('OUT_OF_RANGE', 'at most', self.csi.create, 'claim', (1 << 63) - 1)
        refused('OUT_OF_RANGE', 'at most', self.csi, 'CreateVolume', name='claim',
                volume_capabilities=[mounted('xfs')], capacity_range={'limit_bytes': 100 * MIB})
        refused('RESOURCE_EXHAUSTED', '4 machines', self.csi.create, 'claim', copies='4')
        for source in 'tank/none', 'tank/none@x', 'none', 'none@':
            refused('NOT_FOUND', 'none', self.csi.create, 'claim', source=source)
        self.assertEqual(self.machine.state['done'], [])

    def test_with_two_pools_the_class_names_one(self):
        with self.machine.changed() as state:
            state['pools'].append('slow')
        refused('INVALID_ARGUMENT', 'slow or tank', self.volume)
        self.assertRegex(self.volume(pool='slow'), '^slow/')

    def test_a_class_with_an_unknown_pool_learns_which_ones_are_up(self):
        refused('UNAVAILABLE', 'no pool other is up', self.volume, pool='other')
        refused('UNAVAILABLE', 'only tank', self.volume, pool='other')

    def test_snapshots_are_listed(self):
        def listed(**request):
            said = self.csi('ListSnapshots', **request)
            return [one['snapshot'] for one in said.get('entries', [])], said.get('next_token')
        one, other = self.volume('a', 1, RAW), self.volume('b', 1, RAW)
        taken = [self.csi.snapshot(*pair) for pair in (('x', one), ('y', one), ('z', other))]
        self.assertEqual(listed(), (taken, None))
        self.assertEqual(listed(source_volume_id=one), (taken[:2], None))
        self.assertEqual(listed(snapshot_id=taken[1]['snapshot_id']), ([taken[1]], None))
        first, token = listed(max_entries=2)
        self.assertEqual(listed(max_entries=2, starting_token=token), (taken[2:], None))
        self.assertEqual(first, taken[:2])
        for request in ({'snapshot_id': 'tank/nothing@never'}, {'snapshot_id': '--help'},
                        {'snapshot_id': '@'}, {'source_volume_id': 'none'},
                        {'snapshot_id': taken[0]['snapshot_id'], 'source_volume_id': other}):
            self.assertEqual(listed(**request), ([], None))
        with self.machine.changed() as state:
            state['snapshots'][taken[0]['snapshot_id']]['state'] = 'new'
        self.assertEqual(listed(), (taken[1:], None))
        refused('ABORTED', 'no token', listed, starting_token='7')
        refused('INVALID_ARGUMENT', 'negative', listed, max_entries=-1)
        with self.machine.changed() as state:
            state['snapshots'][taken[2]['snapshot_id']]['state'] = 'lost'
        self.assertNotIn('ready_to_use', listed(source_volume_id=other)[0][0])

    def test_a_volume_that_is_being_made_is_not_reported(self):
        volume = self.volume()
        with self.machine.changed() as state:
            state['volumes'][volume].update(state='new', why='still being made')
        refused('UNAVAILABLE', 'still being made', self.volume)

    def test_a_late_failure_is_not_final_and_leaves_nothing_attached(self):
        with self.machine.changed() as state:
            state['fails'] = ['set']
        refused('UNAVAILABLE', 'wrong', self.volume, cache='writeback')
        self.assertEqual([one['attached'] for one in self.machine.state['volumes'].values()],
                         [False])

    def test_without_a_majority_nothing_counts_as_gone(self):
        volume = self.volume()
        with self.machine.changed() as state:
            state['majority'] = False
        refused('UNAVAILABLE', 'no majority', self.volume)
        refused('UNAVAILABLE', 'no majority', self.csi.expand, volume, 32 * MIB)
        refused('UNAVAILABLE', 'reached', self.csi, 'DeleteVolume', volume_id=volume)
        refused('UNAVAILABLE', 'reached', self.csi, 'DeleteSnapshot', snapshot_id=f'{volume}@x')

    def test_a_damaged_record_may_hide_a_volume(self):
        with self.machine.changed() as state:
            state['damaged'] = 1
        refused('UNAVAILABLE', 'damaged', self.csi.expand, 'tank/hidden', 32 * MIB)

    def test_delete(self):
        volume = self.volume('claim', 1, RAW)
        self.csi.stage(volume, self.staging, RAW)
        refused('FAILED_PRECONDITION', 'mounted', self.csi, 'DeleteVolume', volume_id=volume)
        self.csi.unstage(volume, self.staging)
        snapshot = self.csi.snapshot('snap', volume)['snapshot_id']
        refused('FAILED_PRECONDITION', 'snapshots', self.csi, 'DeleteVolume', volume_id=volume)
        for name in snapshot, snapshot, 'nonsense':
            self.csi('DeleteSnapshot', snapshot_id=name)
        for name in volume, volume, 'nonsense', 'tank', '--force', 'tank/1':
            self.csi('DeleteVolume', volume_id=name)
        self.assertEqual(glob.glob(f'{self.machine.home}/*.img'), [])
        refused('INVALID_ARGUMENT', 'missing', self.csi, 'DeleteVolume')
        refused('INVALID_ARGUMENT', 'missing', self.csi, 'DeleteSnapshot')

    def test_growth(self):
        volume = self.volume()
        grown = {'capacity_bytes': 32 * MIB, 'node_expansion_required': True}
        for size in 32 * MIB - 1, 32 * MIB, 20 * MIB:
            self.assertEqual(self.csi.expand(volume, size), grown)
        self.assertEqual(self.csi.expand(volume, 1, volume_capability=RAW),
                         {'capacity_bytes': 32 * MIB})
        refused('OUT_OF_RANGE', '4 TiB', self.csi.expand, volume, 5 << 40)
        refused('NOT_FOUND', 'none', self.csi.expand, 'tank/none', 1)
        refused('INVALID_ARGUMENT', 'missing', self.csi, 'ControllerExpandVolume', volume_id=volume)

    def test_validation(self):
        def ask(volume, capability):
            return self.csi('ValidateVolumeCapabilities', volume_id=volume,
                            volume_capabilities=[capability])
        plain, shared = self.volume(), self.volume('many', 1, SHARED)
        self.assertEqual(ask(shared, SHARED), {'confirmed': {'volume_capabilities': [SHARED]}})
        self.assertIn('confirmed', ask(plain, mounted('ext4')))
        for volume, capability in (plain, SHARED), (shared, mounted()), (plain, mounted('ntfs')):
            self.assertEqual(list(ask(volume, capability)), ['message'])
        refused('NOT_FOUND', 'none', ask, 'tank/none', RAW)
        self.assertFalse(any(one['attached'] for one in self.machine.state['volumes'].values()))


class Snapshots(Case):
    def test_a_snapshot_is_taken_once(self):
        volume = self.volume()
        first = self.csi.snapshot('snap', volume)
        self.assertEqual(first, {'snapshot_id': first['snapshot_id'], 'source_volume_id': volume,
                                 'size_bytes': 16 * MIB, 'creation_time': '1970-01-02T00:00:00Z',
                                 'ready_to_use': True})
        self.assertEqual(self.csi.snapshot('snap', volume), first)
        refused('ALREADY_EXISTS', volume, self.csi.snapshot, 'snap', self.volume('other', 1, RAW))
        refused('NOT_FOUND', 'none', self.csi.snapshot, 'new', 'tank/none')
        refused('INVALID_ARGUMENT', 'missing', self.csi.snapshot, '', volume)
        refused('INVALID_ARGUMENT', 'takes none', self.csi, 'CreateSnapshot', name='new',
                source_volume_id=volume, parameters={'copies': '1'})
        for word, code in ('new', 'ABORTED'), ('lost', 'NOT_FOUND'):
            with self.machine.changed() as state:
                state['snapshots'][first['snapshot_id']]['state'] = word
            refused(code, 'snap', self.csi.snapshot, 'snap', volume)
            refused(code, 'snap', self.csi.create, 'copy', source=first['snapshot_id'])

    def test_a_clone_has_the_data_its_own_size_and_settings_and_is_never_formatted(self):
        volume = self.volume('claim', 16 * MIB, SHARED)
        self.machine.write(volume, 8 * MIB, b'data')
        snapshot = self.csi.snapshot('snap', volume)['snapshot_id']
        for source, size, gets in (snapshot, 1, 16 * MIB), (volume, 20 * MIB, 20 * MIB):
            made = self.csi.create(f'of {source}', size, source=source, cache='writeback')
            state = self.machine.state['volumes'][made['volume_id']]
            self.assertEqual((made['capacity_bytes'], state['size'], state['shared'],
                              state['cache']), (gets, gets, False, 'writeback'))
            self.assertIn(source, str(made['content_source']))
            self.assertTrue(self.machine.bytes_of(made['volume_id']) ==
                            self.machine.bytes_of(volume))
        self.assertEqual(list(self.machine.state['snapshots']), [snapshot])

    def test_a_clone_that_fails_leaves_no_snapshot(self):
        volume = self.volume()
        refused('RESOURCE_EXHAUSTED', 'machines', self.volume, 'copy', source=volume, copies='4')
        refused('OUT_OF_RANGE', 'at most', self.csi, 'CreateVolume', name='copy',
                volume_capabilities=[mounted()], capacity_range={'limit_bytes': 8 * MIB},
                volume_content_source={'volume': {'volume_id': volume}})
        self.assertEqual(self.machine.state['snapshots'], {})

    def test_the_snapshot_of_an_abandoned_clone_goes_with_its_volume(self):
        volume = self.volume()
        with self.machine.changed() as state:
            state['fails'] = ['snapshot', 'delete']
        refused('UNAVAILABLE', 'wrong', self.volume, 'copy', source=volume, copies='4')
        timers = self.csi.snapshot('auto', volume)['snapshot_id']
        with self.machine.changed() as state:
            self.assertEqual(len(state['snapshots']), 2)
            state['snapshots'][timers]['scheduled'] = True
            state['fails'] = ['nothing']
        self.csi('DeleteVolume', volume_id=volume)
        self.assertEqual(glob.glob(f'{self.machine.home}/*.img'), [])
        self.assertIn('which a clone has left', self.machine.log())

    def test_a_snapshot_made_by_hand_keeps_its_volume(self):
        volume = self.volume()
        snapshot = self.csi.snapshot('snap', volume)['snapshot_id']
        name = 'pre-configuration-test'     # it has the form of the driver's names
        os.rename(self.machine.file_of(snapshot), self.machine.file_of(f'{volume}@{name}'))
        with self.machine.changed() as state:
            state['snapshots'] = {f'{volume}@{name}': {**state['snapshots'][snapshot],
                                                       'name': name}}
        refused('FAILED_PRECONDITION', 'snapshots', self.csi, 'DeleteVolume', volume_id=volume)
        self.assertEqual(list(self.machine.state['snapshots']), [f'{volume}@{name}'])
