# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about clients."""

from _common import VOLUME, expect

TICKET = f'/etc/raftblk/{VOLUME}.ticket'

# What the kernels say when a client is fenced or removed, or is newer than a member knows.
CUT_OFF_SAYS = (r'may no longer write to the volume', r'I/O fails here until the device is closed',
                r'cannot be opened for writing here', r'I/O error', r'\(vol0.*\): refused ',
                r'this client was removed from the volume', r"does not know this member's key")


def add(member, name):
    """Add a client.  Return the addresses for `raftblk attach`, and the token."""
    command, token = member.raftblk('client', 'add', VOLUME, name).out.splitlines()
    expect('the command', command.split()[:2], ['raftblk', 'attach'])
    return command.split()[2], token


def attach(node, addresses, token, check=True):
    return node.run(['raftblk', 'attach', addresses], input=token + '\n', check=check, timeout=120)


def listed(member):
    return {c['name']: c for c in member.raftblk('client', 'list', VOLUME, '--json')}
