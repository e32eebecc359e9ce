# SPDX-License-Identifier: GPL-2.0
"""Which sources a step uses.  Its result holds until one of them changes.

A use is the path of a file, or of a folder with a slash at its end.  A scenario also notes the
files that it has opened, such as its helpers and the pages that it types; see rblab/used.py.
"""

import hashlib
import os
import re
import subprocess

import costs

ALL_SOURCES = ('',)
MODULE = ('Kbuild', 'kernel/')
PRODUCT = (*MODULE, 'Makefile', 'userspace/')
CORE = ('kernel/core/', 'kernel/uapi/', 'userspace/port/', 'userspace/cc')
SIMULATOR = (*CORE, 'userspace/backup/', 'userspace/disk/', 'userspace/lib/', 'tests/shell/',
             'tests/sim/')
LAB = 'tests/vm/'
SCENARIOS = 'tests/vm/scenarios/'
BENCH = 'tests/bench/'
# Runs write these files: the costs of the steps, and the results for the release.
REPORT = 'tests/report.json'
NO_SOURCES = {costs.FILE, REPORT}
# These parts of a folder count only for a step that opens them.
LEFT_OUT = {LAB: SCENARIOS, BENCH: 'tests/bench/published.json'}
MACHINES = (*PRODUCT, LAB, 'tests/kernel/', 'tests/tool/', 'tests/release/', 'tests/csi/',
            'tests/proxmox/', BENCH, 'debian/', 'Documentation/monitoring/',
            'tests/chroot.sh')
# So many steps use these that a change there points to none.
COMMON = {*ALL_SOURCES, *MACHINES, *SIMULATOR, 'tests/'} - {'tests/sim/'}

# The first pattern that fits a step's command counts.  Any other step uses all sources.
BY_COMMAND = (
    (r'tests/vm/run ', MACHINES),
    (r'tests/kselftest/run ', (*MACHINES, 'tests/kselftest/', 'Documentation/tracing.md')),
    (r'-C tests/sim ', SIMULATOR),
    (r'-C tests/(unit|trace|fuzz) ', (*SIMULATOR, 'tests/unit/', 'tests/trace/', 'tests/fuzz/')),
    (r'-C tests/search ', (*SIMULATOR, 'tests/search/')),
    (r'-C tests/tend ', (*PRODUCT, 'tests/sim/', 'tests/tend/')),
    (r'tests/(csi|proxmox)/|tests/release/csi', (*PRODUCT, 'tests/')),
    (r'tests/bare ', (*PRODUCT, 'tests/', 'debian/', 'README.md')),
    (r'tests/kernel/| module-debug$', (*PRODUCT, 'tests/kernel/', 'tests/tool/',
                                       'Documentation/netlink/')))

# A change in this folder bears most on the steps that have one of these words in their names.
BEARS_ON = {
    'userspace/pool/': 'pool tend snapshot',
    'userspace/backup/': 'backup restore',
    'userspace/shard/': 'shards',
    'userspace/service/': 'service failover boot',
    'userspace/lvm/': 'lvm pool shards',
    'userspace/csi/': 'csi kubernetes',
    'userspace/proxmox/': 'proxmox',
    'userspace/dist/': 'boot service export pacemaker',
    'kernel/core/': 'sim unit trace search',
    'kernel/linux/': 'kselftest debug'}


def of_step(command):
    return next((uses for pattern, uses in BY_COMMAND if re.search(pattern, command)), ALL_SOURCES)


def covers(use, path):
    if use in LEFT_OUT and path.startswith(LEFT_OUT[use]):
        return False
    return path == use or (use[-1:] in ('', '/') and path.startswith(use))


class Sources:
    """The files of a checkout as they are now, committed or not."""

    def __init__(self, top):
        listed = subprocess.run(
            ['git', '-C', top, 'ls-files', '-z', '--cached', '--others', '--exclude-standard'],
            capture_output=True, check=False).stdout
        self.sums, self._digests = {}, {}
        for path in sorted(set(os.fsdecode(listed).split('\0')) - NO_SOURCES):
            if os.path.isfile(f'{top}/{path}'):
                with open(f'{top}/{path}', 'rb') as source:
                    self.sums[path] = hashlib.sha256(source.read()).hexdigest()

    def digest(self, use):
        """None without git, because then nobody knows the sources."""
        if use not in self._digests:
            files = [pair for pair in self.sums.items() if covers(use, pair[0])]
            self._digests[use] = hashlib.sha256(repr(files).encode()).hexdigest()[:16]
        return self._digests[use] if self.sums else None
