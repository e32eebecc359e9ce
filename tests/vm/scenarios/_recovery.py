# SPDX-License-Identifier: GPL-2.0
"""Typing the commands of Documentation/recovery.md."""

import re

from _common import DEVICE, VOLUME
from _page import type_on

PAGE = 'recovery.md'


def type_adapted(node, text, may_fail=False):
    """Type a command of the page, where disk and /dev/raftblk/vol0 have other names here."""
    if ('rescue' in text and '--dry-run' not in text) or 'up /dev' in text:
        text += ' --yes'        # there is no terminal
    text = text.replace('/dev/vdb', node.device)
    text = re.sub(rf'/dev/raftblk/{VOLUME}(-look)?', DEVICE, text)
    if '--look' in text:
        text = 'DM_DISABLE_UDEV=1 ' + text
    got = type_on(node, text, check=not may_fail, timeout=240)
    return got.out + got.err


def files_are_there(node, *names):
    node.run('mkdir -p /mnt')
    node.run(f'grep -q " /mnt " /proc/mounts || mount {DEVICE} /mnt', timeout=120)
    for name in names:
        node.run(f'cd /mnt && md5sum -c {name}.sum', timeout=120)


def write_file(node, name):
    node.run(f'cd /mnt && dd if=/dev/urandom of={name} bs=1M count=2 2>/dev/null && '
             f'md5sum {name} >{name}.sum && sync', timeout=120)
