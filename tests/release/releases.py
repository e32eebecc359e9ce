# SPDX-License-Identifier: GPL-2.0
"""The releases, oldest first.  Every test that is about releases takes them from here.

After a release:

- Add it here, and raise the version in kernel/version.h and debian/changelog.
- Run `tests/release/interface/record COMMIT` and `tests/release/make-images COMMIT`, and commit the
  results.  They only grow.
- A new kind of disk gets a class in tests/vm/scenarios/_kinds.py.
- The release before gets a variant in the scenarios upgrade, upgrade_pool and released_pages*.
- With a new feature, change FEATURE and BEFORE_FEATURE in _upgrade.py.
"""

from typing import NamedTuple


class Released(NamedTuple):
    commit: str
    version: str        # as its tool and its module say
    format: int         # as NEWS counts the formats of the disks


RELEASES = (
    Released('60d684c', '0.1', 0),      # the only one that shares its version with another
    Released('af46e466', '0.1', 1),
    Released('aa9ce58d', '0.2', 2),
    Released('81531be7', '0.3', 3),
    Released('e34242eb', '0.4', 4),
)
FIRST, LAST = RELEASES[0], RELEASES[-1]

# These keep the promise to programs, and their clusters are upgraded one machine at a time.
COMPATIBLE = RELEASES[1:]
BY_VERSION = {release.version: release for release in COMPATIBLE}
