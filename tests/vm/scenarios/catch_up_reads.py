# SPDX-License-Identifier: GPL-2.0
"""A new member does not read its blank disk.  What a member has missed is read only once."""

from _common import DEVICE, VOLUME, bytes_read, caught_up, expect, finish, heal, up

LAB = {'nodes': 2, 'disk': '64M', 'slow': 2}
TIMEOUT = 480

FILLED = 32 << 20
MISSED = 6 << 20


def write(node, how):
    node.run(f'fio --name=w --thread --filename={DEVICE} --size={FILLED} --direct=1 {how} '
             '--ioengine=libaio --iodepth=16 --refill_buffers >/dev/null', timeout=240)
    node.lab.wait(lambda: (state := node.status(VOLUME))['checkpoint'] == state['last'], 60,
                  'a checkpoint')


def fetched(node):
    return node.status(VOLUME)['stats']['fetch_bytes']


def joins(lab, source, new):
    """The source holds its chunks back until the new member has read its metadata."""
    token = source.raftblk('token', VOLUME).out.strip()
    source.raftblk('set', VOLUME, 'rate-min=256K', 'rate-max=256K')
    joining = new.spawn(['raftblk', 'join', source.address, new.device, '--addr', new.address,
                         '--role', 'learner', '--token', token])
    lab.wait(lambda: new.status() and fetched(new), 120, 'the first chunk')
    before, had = bytes_read(new), fetched(new)
    source.raftblk('set', VOLUME, 'rate-max=none')
    joining.wait(240)
    caught_up(lab)
    read, rest = bytes_read(new) - before, fetched(new) - had
    lab.say(f'new: fetched {rest >> 10} KiB, read {read >> 10} KiB')
    expect('most chunks were counted', rest > FILLED / 2)
    expect('bytes that the new member has read', read, 0)


def comes_back(lab, source, away):
    away.raftblk('down', VOLUME, timeout=60)
    write(source, f'--rw=randwrite --bs=4k --io_size={MISSED} --randseed=2')
    lab.partition()
    up(away)
    before = {node: bytes_read(node) for node in lab}
    heal(lab)
    there, here = (bytes_read(node) - before[node] for node in (source, away))
    lab.say(f'back: missed {MISSED >> 10} KiB, read {there >> 10} + {here >> 10} KiB')
    expect('bytes fetched', fetched(away), MISSED)
    expect('bytes that the member has read', here, 0)
    expect('the source has read at most 1.2 times what was missed', there <= 1.2 * MISSED)


def run(lab):
    n1, n2 = lab
    lab.form(members=[1], create=['--log-size', '4M'])
    write(n1, '--rw=write --bs=512k')
    joins(lab, n1, n2)
    comes_back(lab, n1, n2)
    finish(lab)
