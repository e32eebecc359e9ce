# SPDX-License-Identifier: GPL-2.0
"""The plugin's methods, with the arguments in Proxmox's order.  ./daemon calls them."""

import json
import os
import shutil
import subprocess

HERE = os.path.dirname(os.path.realpath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
ID = 'vms'
ID_FIRST = ('status list_images alloc_image free_image activate_volume deactivate_volume '
            'create_base activate_storage deactivate_storage on_add_hook').split()
CONFIG_FIRST = ('volume_size_info volume_resize volume_snapshot volume_snapshot_delete '
                'volume_rollback_is_possible volume_snapshot_rollback clone_image '
                'rename_volume volume_export_formats volume_import_formats volume_export '
                'volume_import').split()
DAEMON = 'perl -T -I {0}/usr/share/perl5 {0}/daemon'


class Died(Exception):
    pass


def install(root, tree=TOP):
    """The package's files, and the stand-in for Proxmox"""
    subprocess.run(['make', '-s', '-C', f'{tree}/userspace/proxmox', f'DESTDIR={root}', 'install'],
                   check=True)
    shutil.copytree(f'{HERE}/PVE', f'{root}/usr/share/perl5/PVE', dirs_exist_ok=True)
    shutil.copy(f'{HERE}/daemon', root)


class Storage:
    """exchange(line): gives the daemon a line, and returns its answer"""

    def __init__(self, exchange, **variables):
        self.exchange, self.variables = exchange, variables
        self.config = {'type': 'raftblk', 'pool': 'tank'}
        self.warnings, self.task_warnings = [], []

    def call(self, method, *arguments, scalar=True, migrated_from=None):
        environment = {'PVE_MIGRATED_FROM': migrated_from} if migrated_from else {}
        answer = json.loads(self.exchange(json.dumps({
            'method': method, 'arguments': arguments, 'environment': environment,
            'variables': self.variables, 'scalar': scalar}) + '\n'))
        self.warnings += answer['warnings']
        self.task_warnings += answer['task_warnings']
        if 'error' in answer:
            assert answer['error'].endswith('\n') and ' line ' not in answer['error'], answer
            raise Died(answer['error'])
        return answer['result']

    def __getattr__(self, method):
        if method not in ID_FIRST + CONFIG_FIRST:
            raise AttributeError(method)
        first = (ID, self.config) if method in ID_FIRST else (self.config, ID)
        return lambda *arguments, **how: self.call(method, *first, *arguments, **how)

    def path(self, volume, snapshot=None):
        return self.call('path', self.config, volume, ID, snapshot)

    def disks(self):
        return sorted(one['volid'].partition(':')[2] for one in self.list_images())


def dies(words, function, *args, **more):
    try:
        function(*args, **more)
    except Died as error:
        assert words in str(error), f'expected {words!r}, but got {error}'
    else:
        raise AssertionError(f'expected {words!r}, but the call has succeeded')
