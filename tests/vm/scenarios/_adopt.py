# SPDX-License-Identifier: GPL-2.0
"""Taking a disk over, and giving it back."""

import re

from _common import VOLUME


def adopt(node, device, *options):
    node.raftblk('create', VOLUME, device, '--addr', node.address, '--adopt', *options, timeout=120)


def join(node, first, device, *options):
    token = first.raftblk('token', VOLUME).out.strip()
    node.raftblk('join', first.address, device, '--addr', node.address, '--token', token, *options,
                 timeout=600)


def checksum(node, device, size):
    return node.run(['bash', '-o', 'pipefail', '-c',
                     f'test $(blockdev --getsize64 {device}) -ge {size} && dd if={device} bs=1M '
                     f'count={size} iflag=direct,count_bytes | md5sum'], timeout=300).out


def unattended(command):
    """There is no terminal to ask on.  One command of from-drbd.md is meant to be refused."""
    if 'says what is missing' in command:
        return f'{command}\ntest $? = 1'
    return re.sub(r'raftblk ((release|wipe) \S+|join .* --adopt)', r'\g<0> --yes', command)


# Without udev, the tools make their device nodes themselves.
SHELL = '''set -e; export DM_DISABLE_UDEV=1; mkdir -p /run/lock /run/cryptsetup
for tool in pvcreate pvresize pvck vgcreate vgchange vgck vgs lvcreate lvextend; do
    [ -e /sbin/$tool ] || ln -s lvm /sbin/$tool
done
'''


def shell(node, script, check=True):
    return node.run(SHELL + script, check=check, timeout=300)


def device_of(node, volume):
    return node.status(volume)['device']
