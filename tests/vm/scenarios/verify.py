# SPDX-License-Identifier: GPL-2.0
"""A byte that changed on one disk is repaired; a majority that was wiped is not trusted."""

import errno
import json
import re

from rblab.compare import place
from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, caught_up, expect, finish, form, opens, up

# On a busy host, time has to pass slower, or somebody else leads before all is compared.
LAB = {'nodes': 3, 'disk': '56M', 'slow': 5}
TIMEOUT = 480
DEBUG = True

SAYS = (r'^raftblk0 \(vol0\): verify has ended: \d+ blocks differed, \d+ were repaired$',
        r'^raftblk0 \(vol0\): node \d differs in sectors \d+ to \d+ of the volume; ',
        r'^raftblk0 \(vol0\): sectors \d+ to \d+ of /dev/vda differed from another member, and '
        r'were rewritten with the data of that member$',
        r'^raftblk0 \(vol0\): the metadata at sector \d+ of /dev/vda is damaged and was rewritten',
        r'^raftblk: /dev/vda: superblock A is damaged and was rewritten',
        r'^raftblk0 \(vol0\): verify ended before everything was compared, because ',
        r'^raftblk0 \(vol0\): members differ in sectors \d+ to \d+ of the volume, and no majority '
        r'agrees; ')
INCOMPLETE = re.compile('not lead|ended early|could not be (?:reached|compared)')
WIPED = f'dd if={DEVICE} bs=1M skip=8 count=1 iflag=direct 2>/dev/null | md5sum'
PLACES = {2: 10 << 20, 3: (12 << 20) + 12345}   # node: byte of the volume


def lead(node):
    """Who opens the device leads."""
    expect(f'{node.name} opens', opens(node).rc, 0)


def verify(node, *words, code=0):
    """The output of the tool."""
    lead(node)
    said = node.run(['raftblk', 'verify', VOLUME, *words], check=False, timeout=240)
    expect(f'exit code of verify, which says {said.out!r} {said.err!r}', said.rc, code)
    expect('it has left something out', INCOMPLETE.findall(said.out + said.err), [])
    return said.out


def flip(node, at):
    """Change the disk of a member while the member is down."""
    where = place(node.disk_path, at)
    node.run(f'dd if=/dev/vda of=/tmp/byte bs=1 skip={where} count=1 2>/dev/null')
    old = node.run('od -An -tu1 /tmp/byte').out.strip()
    node.run(f"printf '\\{int(old) ^ 0x10:03o}' | dd of=/dev/vda bs=1 seek={where} count=1 "
             'conv=notrunc,fsync 2>/dev/null')


def wipe(node):
    """Wipe a MiB of the volume on a member that is up."""
    mib, rest = divmod(place(node.disk_path, 8 << 20), 1 << 20)
    expect('the data area begins at a MiB', rest, 0)
    node.run(f'dd if=/dev/zero of=/dev/vda bs=1M seek={mib} count=1 oflag=direct 2>/dev/null')


def give_up(node):
    """Nothing goes on, or overwrites anything, after Ctrl-C or when nobody sees the result."""
    node.raftblk('set', VOLUME, 'rate-max=1M')
    for command in (f'timeout -s INT 1 raftblk verify {VOLUME}', f'raftblk verify {VOLUME} | true'):
        lead(node)
        node.run(command, check=False)
        state = node.status(VOLUME)['verify']
        expect(command, (state['running'], state['status']), (False, -errno.ECANCELED))
    node.raftblk('set', VOLUME, 'rate-max=none', 'rate-min=64M')


def scrub(lab):
    """Each member finds its own bad metadata: superblock A and vote A."""
    for node in lab:
        for block in (0, 2):
            node.run(f'dd if=/dev/zero of=/dev/vda bs=4096 seek={block} count=1 oflag=direct')
    said = verify(lab.node(1))
    expect(f'the leader says so, in {said!r}', "of this member's metadata were damaged" in said)
    for node in lab:
        lab.wait(lambda node=node: node.status(VOLUME)['stats']['metadata_mended'], 60,
                 f'the metadata of {node.name}')


def run(lab):
    n1, n2, n3 = lab
    form(lab, '16M')
    lab.allow(*SAYS)
    n1.raftblk('set', VOLUME, 'rate-min=64M')       # It need not yield to the writer.
    n1.run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=8 count=8 oflag=direct 2>/dev/null')
    caught_up(lab)
    expect('nothing differs', '0 blocks of 4 KiB differ' in verify(n1))
    lead(n1)
    refused = n2.raftblk('verify', VOLUME, check=False)
    expect(f'only the leader does it: {refused.rc}, {refused.err!r}',
           refused.rc == 1 and 'does not lead' in refused.err)
    expect('nothing to do', n2.run(f'raftblk verify {VOLUME} --if-leader --json').out,
           'null\n')
    give_up(n1)

    lab.say('metadata goes bad on all members')
    scrub(lab)

    lab.say('a byte changes on n2 and on n3')
    for node in (n2, n3):
        node.raftblk('down', VOLUME, timeout=60)
        flip(node, PLACES[node.number])
        up(node)
        caught_up(lab)
    oracle = Oracle(DEVICE, blocks=1024, qd=4)
    writer = oracle.write(n1, pause=5000)
    writer.wait_acks(50)
    said = verify(n1, code=1)
    for node, at in PLACES.items():
        block = at // 4096 * 4096
        expect(f'what is said of n{node}, in {said!r}',
               f'bytes {block} to {block + 4095}: node {node} differs\n' in said)
    expect('two blocks', '\n2 blocks of 4 KiB differ\n' in '\n' + said)

    lab.say('it is mended')
    said = verify(n1, '--repair')
    expect(f'mended, in {said!r}', said.count('; repaired\n'), 2)
    state = n1.status(VOLUME)['verify']
    expect('counters', (state['differ'] - state['mended'], state['skipped'], state['running']),
           (0, 0, False))
    said = json.loads(verify(n1, '--json'))
    expect('nothing differs now', (said['differ'], said['status'], 'ended' in said), (0, 0, True))

    lab.say('a MiB is wiped on n2 and n3')
    before = n1.run(WIPED).out
    wipe(n2)
    wipe(n3)
    said = verify(n1, '--repair', code=1)
    expect(f'it is only said, in {said!r}', '\n256 blocks of 4 KiB differ\n' in said)
    verify(n1, '--rewrite', '2', '--yes')
    verify(n1, '--rewrite', '3', '--yes')
    expect('n1 still has what was written', n1.run(WIPED).out, before)
    expect('nothing differs now', '0 blocks of 4 KiB differ' in verify(n1))
    writer.stop()
    expect('write errors', writer.errors, 0)
    oracle.verify(n3)
    finish(lab)
