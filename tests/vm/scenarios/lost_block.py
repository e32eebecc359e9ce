# SPDX-License-Identifier: GPL-2.0
"""The only member with data has lost a block: others join all the same, and nobody reads it."""

from rblab.compare import place

from _common import (DEVICE, VOLUME, caught_up, expect, finish, form, join, opens, refused, voters,
                     wait_gone)

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300

BLOCK = 4096
LOST = 1000         # the block that is lost
LOG = 16            # MiB; more than that is written, so that joiners get extents

SAYS = (r'^(blk_update_request: )?I/O error, dev (vda|raftblk0), sector \d+ op 0x0:\(READ\)',
        r'^Buffer I/O error on dev raftblk0',
        r'^raftblk0 \(vol0\): (read|chunk_serve) on /dev/vda failed: error 5; check the disk$',
        r'^raftblk0 \(vol0\): sectors 8000 to 8007 of the volume are (lost: |missing on this machine, )')


def read(node, block, check=True):
    return node.run(f'dd if={DEVICE} bs=4k skip={block} count=1 iflag=direct 2>&1 >/tmp/block',
                    check=check)


def lost(lab, count):
    """Wait until each member reports this number of lost blocks."""
    lab.wait(lambda: {node.status(VOLUME)['lost_blocks'] for node in lab} == {count}, 60,
             f'{count} lost blocks on all members')


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*SAYS)
    form(lab, f'{LOG}M', members=(1,))
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M count={3 * LOG} oflag=direct 2>/dev/null')
    n1.disks[0].lose(place(n1.disk_path, (LOST * 8 + 3) * 512), 512)

    lab.say('two join')
    join(n2, n1)
    join(n3, n1)
    lab.wait(lambda: len(voters(n1)) == 3, 120, 'all members to vote')
    caught_up(lab)
    lost(lab, 1)

    lab.say('no member may reboot, because it may be the last one with the block')
    for node in lab:
        refused(node, 'down --dry-run --wait 3s', 'blocks are missing')

    lab.say('another one leads: the block fails, and those beside it do not')
    n1.kill()
    wait_gone(lab, n1)
    expect('it can be opened', opens(n2).rc, 0)
    failed = read(n2, LOST, check=False)
    expect('reading it fails', failed.rc != 0 and 'error' in failed.out)
    read(n2, LOST - 1)
    read(n2, LOST + 1)

    lab.say('written, it is whole again')
    n2.run(f'dd if=/dev/urandom of={DEVICE} bs=4k seek={LOST} count=1 oflag=direct 2>/dev/null')
    read(n2, LOST)
    n1.start()
    n1.load()
    n1.raftblk('up', n1.device, timeout=120)
    caught_up(lab)
    lost(lab, 0)
    for node in lab:
        node.raftblk('down', '--dry-run', '--wait', '1min', timeout=120)
    finish(lab)
