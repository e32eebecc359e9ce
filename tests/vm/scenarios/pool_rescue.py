# SPDX-License-Identifier: GPL-2.0
"""recovery-pool.md, word for word: a volume has lost its majority, and one its record."""

import _pool
from _common import expect, refused
from _page import commands, follow, type_in
from _pool import POOL, SMALL, attach, copies, create, voters
from _pool_rescue import PAGE, ROOT, attached, check, copy_of, cut_power, interrupt, start, write

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320}
TIMEOUT = 1200
LONG = True


def rescue_volume(lab):
    """The volume has two copies, so the pool keeps its majority without one of them."""
    n1, n2, n3 = lab
    create(n1, 'db', *SMALL, '--copies', '2')
    lost, spare = (n2, n3) if 'db' in copies(n2) else (n3, n2)
    attach(lost, 'db')
    oracle = write(n1, 'db')
    copy, old = copy_of(n1, 'db'), n1.status('db')['uuid']
    refused(n1, f'rescue {copy} --yes', 'the volume has a majority')
    refused(n1, f'rescue {copy} --yes --force', f'is attached on {lost.name}')
    refused(n1, f'rescue {ROOT} --yes', 'is up on this machine')
    kept = cut_power(lost)
    lab.wait(lambda: not n1.raftblk('rescue', copy, '--dry-run', check=False, timeout=300).rc, 120,
             'the pool to miss the machine')
    refused(n1, f'rescue {copy}', 'FREES ITS COPY')

    look, rescue = commands('Rescue a volume', PAGE)
    advice = f"'{rescue[1].removesuffix(' --yes')}' on n1"
    lab.wait(lambda: advice in n1.raftblk('status', POOL, check=False).out, 120, advice, every=2)
    type_in(lab, [look])
    interrupt(n1, rescue[1])
    # Each of these needs a round of tend on this machine.
    create(n1, 'tick', *SMALL, '--copies', '1')
    n1.raftblk('delete', f'{POOL}/tick', timeout=300)
    expect('the copy after the interruption', copy_of(n1, 'db'), copy)
    type_in(lab, [rescue])
    expect('it is a new volume', n1.status('db')['uuid'] != old)
    expect('it reads its own disk', n1.status('db')['diskless'], False)
    check(n1, 'db', oracle)
    lab.wait(lambda: voters(n1, 'db') == [1, spare.number], 300, 'the second copy')
    write(spare, 'db', oracle)
    spare.raftblk('detach', 'db', timeout=120)

    lab.say('the lost machine comes back')
    start(lost, kept)
    lab.wait(lambda: 'db' not in copies(lost) and not attached(lost), 300, 'the old volume to end')
    check(n1, 'db', oracle)


def mend_record(lab):
    n1, _, n3 = lab
    root, old = f'/dev/raftblk{n1.status(POOL)["minor"]}', n1.status(f'{POOL}/web')['uuid']
    at = n1.run(f'dd if={root} bs=64K count=1 iflag=direct').raw.index(b'web\0')
    damage = f'printf X | dd of={root} bs=1 seek={at} conv=notrunc,fsync'
    lab.wait(lambda: not n1.run(damage, check=False).rc, 60, 'the catalog to be free')
    refused(n3, f'attach {POOL}/web', '1 damaged record')
    follow(lab, PAGE, 'Write a record again')
    attach(n3, 'web')
    expect('the volume', n3.status('web')['uuid'], old)


def run(lab):
    create(_pool.form(lab), 'web')
    mend_record(lab)
    rescue_volume(lab)
