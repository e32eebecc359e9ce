# SPDX-License-Identifier: GPL-2.0
"""Taking a disk over, and giving it back."""

import os
import re

from rblab import paths

from _common import VOLUME, expect
from _service import commands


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


def type_in(lab, page, heading):
    """Type the commands below a heading.  A token is carried to the other machines."""
    for who, command in commands(heading, os.path.join(paths.TOP, 'Documentation', page)):
        lab.say(f'{who}# {command}')
        # There is no terminal to ask on.
        command = re.sub(r'raftblk ((release|wipe) \S+|join .* --adopt)', r'\g<0> --yes', command)
        node = lab.node(int(who[1]))
        said = node.run(f'{{ {command}\n}} 2>&1', check=False, timeout=600)
        print(re.sub(r'(?m)^(?=.)', '#         ', said.out), end='', flush=True)
        expect(f'exit code of {command}', said.rc, int('says what is missing' in command))
        if command.startswith('raftblk token'):
            token = node.run('cat /root/token').out
            for other in lab:
                other.run('mkdir -p /root && cat >/root/token', input=token)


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
