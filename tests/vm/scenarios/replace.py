# SPDX-License-Identifier: GPL-2.0
"""A new machine replaces a dead one while fio verifies; then the dead one comes back."""

import re

from _common import (DEVICE, REMOVED_SAYS, VOLUME, caught_up, expect, finish, form, is_removed,
                     join_words, leader, members, pause, up)

LAB = {'nodes': 4, 'disk': '128M', 'mem': 256}
TIMEOUT = 500
LONG = True

FIO = (f'fio --name=verify --filename={DEVICE} --size=24M --rw=randwrite --bs=4k --iodepth=8 '
       '--ioengine=libaio --direct=1 --verify=crc32c --verify_backlog=64 --verify_fatal=1 '
       '--randrepeat=0 --time_based --runtime=3600 --output-format=terse 2>&1')


def interrupted(node, call, *words):
    """Type a command that ends at its first such system call."""
    got = node.run(['strace', '-qq', '-o/dev/null', f'-einject={call}:signal=KILL', 'raftblk',
                    *words], check=False, timeout=120)
    expect(f'it is killed ({got.err.strip()})', got.rc, 137)


def told(node, sentence, *words):
    """Type a command that is refused, and return the number in what it says to do."""
    said = node.raftblk(*words, check=False, timeout=120).err
    found = re.search(sentence + r' (\d+)', said)
    expect(f'{said!r} says {sentence!r}', bool(found))
    return found[1]


def run(lab):
    n1, n2, n3, n4 = lab
    lab.allow(*REMOVED_SAYS)
    form(lab, '16M', members=[1, 2, 3])
    fio = n1.spawn(FIO)
    lab.wait(lambda: n1.status(VOLUME)['commit'] > 500, 60, 'some writes')
    lab.say('n3 dies')
    n3.kill()

    # the printed line is complete, except for the device and the address
    words = [{'DEVICE': n4.device, 'ADDRESS': n4.address}.get(word, word)
             for word in join_words(n2.raftblk('member', 'replace', VOLUME, '3').out)]
    n4.load()
    lab.say('the join of n4 is interrupted while the disk is zeroed')
    interrupted(n4, 'fallocate', *words)
    expect('members', sorted(members(n1)), [1, 2, 3])
    lab.say('and again when the leader has added it')
    interrupted(n4, 'pwrite64', *words)
    expect('members', sorted(members(n1)), [1, 2, 3, 4])
    left = told(n4, "run 'raftblk member remove vol0", *words)
    expect('advice for the token', "'raftblk token'" in n4.raftblk(*words, check=False).err)
    n2.raftblk('member', 'remove', VOLUME, left)
    words[-1] = n2.raftblk('token', VOLUME).out.strip()
    n4.raftblk(*words, '--no-wait', timeout=120)
    lab.say('n4 joins to take its place; meanwhile leadership moves, and n4 loses power')
    n4.kill()
    n2.raftblk('transfer', VOLUME, '2', timeout=60)
    lab.wait(lambda: n1.status(VOLUME)['role'] == 'leader', 60, 'the owner to lead again')
    n4.start()
    up(n4)
    lab.wait(lambda: members(n1) == {1: 'voter', 2: 'voter', 5: 'voter'}, 120,
             'n4 to be in the place of n3')

    lab.say('n4 counts: n2 dies, writes go on')
    n2.kill()
    before = n1.status(VOLUME)['commit']
    lab.wait(lambda: n1.status(VOLUME)['commit'] > before + 200, 60, 'writes to go on')
    lab.say('n3 comes back: it is no longer a member, though n2 is away')
    n3.start()
    up(n3)
    lab.wait(lambda: is_removed(n3), 60, 'n3 to learn that it was removed')
    expect('fio runs', fio.ended(), False)
    n2.start()
    up(n2)
    pause(2)
    fio.kill(2)
    fio.wait(120)
    # 130: it ended because of the signal, and found no errors
    expect(f'fio ({fio.out[-500:]})', (fio.rc, 'verify:' in fio.out), (130, False))
    expect('who is left', sorted(members(leader(lab))), [1, 2, 5])

    lab.say('n3 joins again')
    n3.raftblk('down', VOLUME)
    n3.raftblk('wipe', n3.device, '--yes')
    token = n1.raftblk('token', VOLUME).out.strip()
    words = ['join', n1.address, n3.device, '--addr', n3.address, '--token', token]
    interrupted(n3, 'fallocate', *words)
    interrupted(n3, 'pwrite64', *words)
    left = told(n3, 'was this machine, add --replace', *words)
    n3.raftblk(*words, '--replace', left, timeout=120)
    lab.wait(lambda: members(n1) == {i: 'voter' for i in (1, 2, 5, 7)}, 60,
             'it to vote, by another id')
    caught_up(lab)
    finish(lab)
