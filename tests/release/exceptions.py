# SPDX-License-Identifier: GPL-2.0
"""Where today differs from a release.  "Scripts" in Documentation/upgrading.md has the same items.

interface/run compares the two lists.  behaviour/run fails if no case needs a row's `facts`.
"""

from typing import NamedTuple


class Difference(NamedTuple):
    release: str        # scripts that were written for it may notice
    words: str          # of its item in upgrading.md
    facts: str = ''     # a regular expression, found in 'FILE: TITLE: STEP: FACT' of behaviour/run
    test: str = ''      # below tests/; it asserts today's behaviour


# The promise to programs has these exceptions, and no others.
EXCEPTIONS = (
    Difference('first', 'The last MiB of a disk stays free', facts=r': room \w+: room '),
    Difference('0.1', 'A token ends when a member is removed', test='vm/scenarios/keys.py'),
    Difference('0.1', 'A reader does not keep the right to write', test='kselftest/readers.sh'),
    # 0.2 took room from the volume for a larger map, so no layout has both that map and the size
    # of 0.1.  Growth to 16 times the size is promised, and is still compared.
    Difference('0.2', 'A new volume has the larger size of 0.1 again',
               facts='^sizes: (the size of the log is given|the log has its own device): '
                     '.* any dev'),
    Difference('0.2', 'The units call `vgchange` with `--nohints`',
               facts=': raftblk-lvm@.service Exec(Start|Stop)=vgchange --activate . %i$'),
    Difference('0.3', '`resize +SIZE` makes room only on its own machine',
               test='vm/scenarios/released_pages_shards.py'),
    Difference('0.3', "a pool's writers wait", test='vm/scenarios/pool_full_majority.py'),
)

# The release gave a wrong result here.  A case of behaviour/run leaves such a release out.
CORRECTIONS = (
    Difference('0.2', '`--adopt` needs `--yes`'),
    Difference('0.2', 'A command needs `--force`'),
    Difference('0.3', 'A rollback ends with exit code 4'),
    Difference('0.4', '`NNNN.qcow2.sha256`'),
    Difference('0.4', 'A move or fewer copies fail'),
    Difference('0.4', '`rescue --name` refuses a volume that works'),
    Difference('0.4', 'An export does not start'),
)
