# SPDX-License-Identifier: GPL-2.0
"""cache=writeback: what completes early, what waits, and what follows a lost write."""

from _cache import LOST_SAYS, QUEUE_FLAG, has_cache, held_open, no_commits, read, switch_on, write
from _clients import add, attach
from _common import DEVICE, VOLUME, caught_up, expect, expect_refusal, finish, form, pause, up

LAB = {'nodes': 3, 'disk': '32M', 'slow': 2}
TIMEOUT = 400
DEBUG = True

MEMBERS = [1, 2]
FLUSH = f'sync {DEVICE}'


def settings(lab, node):
    def sets(*words):
        return node.raftblk('set', VOLUME, *words, check=False)

    expect('the default', node.status(VOLUME)['cache'], 'writethrough')
    expect_refusal(sets('cache=on'), 'writethrough or writeback')
    expect('both change', sets('cache=WriteBack', 'shared=yes').rc, 0)
    expect('status says that the cache rests',
           'suspended' in node.raftblk('status', VOLUME, '--settings').out)
    expect('both change back', sets('shared=no', 'cache=writethrough').rc, 0)
    with held_open(node):
        expect('set says when it begins', 'next mounted' in sets('cache=writeback').err)
        expect('a cache in an open device', has_cache(node), False)
        all_wait(lab, node, write('early'))
    switch_on(lab)
    expect('status', 'cache=writeback' in node.raftblk('status', VOLUME, '--settings').out)


def all_wait(lab, node, *commands, before='true'):
    """`before` completes without a commit, and the commands do not.  Return what they print."""
    with no_commits(lab):
        node.run(before)
        running = [node.spawn(command) for command in commands]
        pause(1.5)
        expect('commands that have not waited',
               [text for text, command in zip(commands, running) if command.ended()], [])
    for command in running:
        command.wait(240)
    return [command.out.strip() for command in running]


def early_and_late(lab, node, other):
    lab.say(f'{node.name}: flush, FUA, read and close wait')
    with held_open(node):
        expect('the device has a cache', has_cache(node))
        said = all_wait(lab, node, read(), FLUSH, write('fua', 1, 'direct,dsync'),
                        before=f'{write("old")} && {write(node.name)}')
        expect('the read', said[0], node.name)
    all_wait(lab, node, write(f'last-{node.name}'))
    expect('after the close', other.run(read()).out.strip(), f'last-{node.name}')


def below_dm(lab, node):
    lab.say('the device mapper passes flushes on')
    top = '/dev/mapper/top'
    node.run(f'modprobe dm_mod && dmsetup create --noudevsync top --table "0 64 linear {DEVICE} 0"'
             ' && dmsetup mknodes')
    all_wait(lab, node, f'sync {top}', before=write('dm', device=top))
    node.run('dmsetup remove --noudevsync top')


def switched_off(lab, node):
    lab.say('switched off in use')
    with held_open(node):
        node.run(f'echo write through >{QUEUE_FLAG}')
        all_wait(lab, node, write('sysfs'))
        node.run(f'echo write back >{QUEUE_FLAG}')
        node.raftblk('set', VOLUME, 'cache=writethrough')
        all_wait(lab, node, write('setting'))
    switch_on(lab)


def lost(lab, node):
    lab.say('cached writes time out')
    with held_open(node):
        with no_commits(lab):
            node.run(f'{write("lost")} && {write("lost", 1)}')
            flush = node.spawn(FLUSH)
            setting = node.spawn(['raftblk', 'set', VOLUME, 'io-timeout=1s'])
            flush.wait(120, check=False)
        setting.wait(240, check=False)
        expect('the flush that waited', 'Input/output error' in flush.err)
        caught_up(lab, members=MEMBERS)
        node.raftblk('set', VOLUME, 'io-timeout=0')
        for _ in range(2):
            expect_refusal(node.run(FLUSH, check=False), 'Input/output error')
        expect_refusal(node.run(write('later'), check=False), 'Input/output error')
        expect('lost writes', node.status(VOLUME)['lost_writes'], 2)
        expect('status', '2 cached writes' in node.raftblk('status', check=False).out)
    expect_refusal(node.run(FLUSH, check=False), 'Input/output error')
    node.run(f'{write("again")} && {FLUSH}')
    expect('lost writes after a new open', node.status(VOLUME)['lost_writes'], 0)


def begin_close(lab, node):
    writes = node.status(VOLUME)['stats']['writes']
    closing = node.spawn(write('closed'))
    lab.wait(lambda: node.status(VOLUME)['stats']['writes'] > writes, 60, 'the write')
    return closing


def lost_at_close(lab, client, member):
    lab.say('a fence hits a close that waits')
    lab.net.mtu(client.number, 1, 1200)
    lab.net.mtu(client.number, 2, 1200)
    closing = begin_close(lab, client)
    member.raftblk('fence', VOLUME, client.name)
    closing.wait(120)
    lab.net.mtu(client.number, 1)
    lab.net.mtu(client.number, 2)
    expect('status', '1 cached write ' in client.raftblk('status', check=False).out)
    member.raftblk('unfence', VOLUME, client.name)
    with held_open(client):
        expect_refusal(client.run(FLUSH, check=False), 'Input/output error')
        client.run(FLUSH)


def forced_down(lab, node):
    lab.say('down --force ends a close that waits')
    with no_commits(lab):
        closing = begin_close(lab, node)
        node.raftblk('down', VOLUME, '--force')
        closing.wait(120, check=False)
    expect('the kernel log', '1 cached write may be lost' in node.run('dmesg').out)
    up(node)
    expect('the setting after a restart', node.status(VOLUME)['cache'], 'writeback')


def forced_down_in_time(lab, node):
    lab.say('down --force empties the cache if it can')
    caught_up(lab, members=MEMBERS)
    other = lab.node(2)
    with held_open(node):
        other.disks[0].delay(200000 * lab.about['slow'])
        node.run(f'dmesg -c; {write("kept")} && raftblk down {VOLUME} --force')
        other.disks[0].delay(0)
    expect('a loss in the kernel log', 'may be lost' in node.run('dmesg').out, False)
    up(node)


def run(lab):
    n1, n2, client = lab
    lab.allow(*LOST_SAYS)
    form(lab, '8M', members=MEMBERS)
    attach(client, *add(n1, client.name))
    settings(lab, n1)
    early_and_late(lab, client, n2)
    early_and_late(lab, n1, n2)
    below_dm(lab, n1)
    switched_off(lab, n1)
    lost(lab, n1)
    lost_at_close(lab, client, n1)
    forced_down(lab, n1)
    forced_down_in_time(lab, n1)
    finish(lab, members=MEMBERS)
