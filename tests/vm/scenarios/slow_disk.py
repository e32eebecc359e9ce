# SPDX-License-Identifier: GPL-2.0
"""The writer's own disk becomes slow: followers read for it, and then another member leads.

fio checks each block that it reads, wherever that came from.
"""

from _common import DEVICE, VOLUME, bytes_read, caught_up, expect, finish, form, member

LAB = {'nodes': 3, 'disk': '128M', 'slow': 5}
TIMEOUT = 900
DEBUG = True
FIO = (f'fio --name=check --filename={DEVICE} --size=32M --bs=16k --iodepth=16 --direct=1 '
       '--thread --ioengine=libaio --verify=crc32c --verify_state_save=0 '
       '--output-format=terse')


def serve_in(lab, node, ms):
    """The disk takes one request after the other."""
    node.disks[0].model([0, 0, 0, ms * 1000 * lab.about['slow'], 0, 0, 0])


def followers_read(lab):
    n1 = lab.node(1)
    before = [bytes_read(node) for node in lab]
    n1.run(f'{FIO} --rw=randread --io_size=8M', timeout=300)
    own, *lent = (bytes_read(node) - was for node, was in zip(lab, before))
    print(f'# KiB read: {own >> 10} on n1, {[one >> 10 for one in lent]} on the others', flush=True)
    expect('the followers have read most of it', sum(lent) > own)


def reads_pass_writes(lab):
    """Writes that cannot be committed fill the budget.  A read must not wait for room there."""
    n1, *followers = lab
    for node in followers:
        node.disks[0].ask('stall')
    writer = n1.spawn(f'dd if=/dev/zero of={DEVICE} bs=24M count=1 seek=32M '
                      'oflag=direct,seek_bytes')
    lab.wait(lambda: n1.run('grep -qs raftblk_budget_wait /proc/[0-9]*/stack && echo full',
                            check=False).out, 120, 'the budget to be full', 0.2)
    n1.run(f'dd if={DEVICE} of=/dev/null bs=16k count=8 iflag=direct', timeout=120)
    serve_in(lab, n1, 0)
    for node in followers:
        node.disks[0].ask('go')
    writer.wait(300)
    caught_up(lab, 300)


def another_leads(lab):
    n1, n2, _ = lab
    writer = n1.spawn(f'{FIO} --rw=randwrite --loops=1000 --verify_backlog=1024 --verify_fatal=1 '
                      '--verify_backlog_batch=64')
    lab.wait(lambda: writer.ended() or 'disk-slow' in member(n2, 1).get('troubles', ()), 300,
             'n1 to hand over', 1)
    expect('fio goes on', writer.ended(), False)
    lab.wait(lambda: n1.status(VOLUME)['leader'] in (2, 3), 60, 'another leader')
    for node in n1, n2:
        said = node.raftblk('status', VOLUME, check=False).out
        expect(f'status on {node.name} says why', 'disk too slow to lead' in said)
    before = n1.status(VOLUME)
    lab.wait(lambda: writer.ended() or n1.status(VOLUME)['stats']['writes'] >
             before['stats']['writes'] + 2048, 300, 'the writes to go on', 1)
    expect('fio goes on', writer.ended(), False)
    expect('the term', n1.status(VOLUME)['term'], before['term'])
    writer.kill()
    writer.wait(120, False)


def run(lab):
    n1 = form(lab)
    holder = n1.spawn(f'exec 9<>{DEVICE} && echo open && cat')
    expect('n1 opens', bool(holder.read(90)))
    n1.run(f'{FIO} --rw=write --do_verify=0', timeout=300)
    caught_up(lab)
    serve_in(lab, n1, 20)
    lab.say('reads')
    followers_read(lab)
    lab.say('reads beside writes that wait')
    reads_pass_writes(lab)
    serve_in(lab, n1, 20)
    lab.say('writes')
    another_leads(lab)
    serve_in(lab, n1, 0)
    holder.close_stdin()
    holder.wait(60)
    caught_up(lab, 300)
    n1.run(f'{FIO} --rw=read', timeout=300)
    finish(lab)
