# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios about cache=writeback."""

import contextlib
import itertools

from _common import DEVICE, VOLUME

QUEUE_FLAG = '/sys/block/raftblk0/queue/write_cache'

# What the kernel says when cached writes are lost.
LOST_SAYS = (r'\d+ cached writes? may be lost', r'I/O fails here until the device is closed',
             r'(I/O|timeout) error')


def switch_on(lab, volume=VOLUME):
    lab.node(1).raftblk('set', volume, 'cache=writeback')
    lab.wait(lambda: all(node.status(volume)['cache'] == 'writeback' for node in lab), 60,
             'all machines to know of the cache')


def has_cache(node):
    return node.run(['cat', QUEUE_FLAG]).out.strip() == 'write back'


@contextlib.contextmanager
def held_open(node):
    holder = node.spawn(f'exec 3<>{DEVICE}; echo open; exec sleep 100000')
    node.lab.wait(lambda: 'open' in holder.out, 60, 'the device to open')
    yield
    holder.kill(15)
    holder.wait(120, check=False)


@contextlib.contextmanager
def no_commits(lab):
    """Heartbeats pass, and data does not.  So the leader stays for some seconds."""
    links = list(itertools.permutations([node.number for node in lab], 2))
    for link in links:
        lab.net.mtu(*link, 1200)
    yield
    for link in links:
        lab.net.mtu(*link)


def write(word, block=0, flags='direct', device=DEVICE):
    return (f'yes {word} | dd of={device} bs=4k seek={block} count=1 iflag=fullblock '
            f'oflag={flags} conv=notrunc status=none')


def read(block=0):
    """This command prints the word that write() was given."""
    return f'dd if={DEVICE} bs=4k skip={block} count=1 iflag=direct status=none | head -n 1'
