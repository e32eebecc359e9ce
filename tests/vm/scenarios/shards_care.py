# SPDX-License-Identifier: GPL-2.0
"""Looking after a volume with shards: status, set, verify, and at last a rescue."""

import json
import os
import re
import subprocess

from rblab import paths

import _shards
from _clients import add, attach, listed
from _common import DEVICE, VOLUME, expect, expect_refusal, refused
from _shards import GROUP, ROOT, copy_path

LAB = {'nodes': 5, 'disk': '96M'}
TIMEOUT = 1800
LONG = True

MEMBERS = [1, 2, 3, 4]
SHARDS = 4
MIB = 1 << 20
SUM = f'dd if={DEVICE} bs=1M count=8 iflag=direct 2>/dev/null | md5sum'
SAYS = (r'verify has ended', r'differs in sectors', r'differed from another member')
LVM = 'DM_DISABLE_UDEV=1 lvm'
HALF_TAGS = '''#!/bin/sh
PATH=${PATH#*:}
case $* in *--deltag*) ;; *) exec lvm "$@" ;; esac
for word; do
    shift
    case $word in *-shard-[34]) ;; *) set -- "$@" "$word" ;; esac
done
lvm "$@"
exit 5
'''


def await_state(node, state):
    node.lab.wait(lambda: node.status(VOLUME)['state'] == state, 90, f'{state} on {node.name}',
                  every=1)
    said = node.raftblk('status', VOLUME, '--shards', check=False)
    node.lab.say(said.out)
    subprocess.run([os.path.join(paths.TOP, 'tests/tool/check-json'),
                    os.path.join(paths.TOP, 'userspace/dist/status.schema.json')],
                   input=json.dumps({'volumes': node.status()}), text=True, check=True)
    return said


def held(node):
    """The shards of which a machine has a copy."""
    return [g['shard'] for g in node.status(VOLUME)['groups']
            if 'copy' in g and not g['copy']['removed']]


def leaders(node):
    return [[h['machine'] for h in g['holders'] if h['leads']]
            for g in node.status(VOLUME)['groups']]


def dump(node, path):
    return node.raftblk('dump', path, '--json')


def showing(lab):
    n1, _, _, n4, client = lab
    for node in n1, client:
        expect('the verdict', 'survives any 1 machine' in await_state(node, 'ok').out)
    expect('copies', [m['copies'] for m in n1.status(VOLUME)['members']], [3] * 4)
    client.run(f'dd if=/dev/urandom of={DEVICE} bs=1M count=8 oflag=direct', timeout=300)
    expect('bytes written', client.status(VOLUME)['stats']['write_bytes'], 8 * MIB)
    lab.wait(lambda: n1.status(VOLUME)['stats']['apply_bytes'] >= 6 * MIB, 30, 'the counters')
    expect('a metric', 'raftblk_shard_good_copies{volume="vol0",shard="4"} 3\n'
           in n1.raftblk('metrics').out)
    expect_refusal(n1.raftblk('status', f'{VOLUME}/1', check=False), 'handled as a whole')

    n4.kill()
    for node in n1, client:
        # A new leader reports the loss at once, and the others only after their time-out.
        lab.wait(lambda node=node: sum(group['good_copies'] == 2
                                       for group in node.status(VOLUME)['groups']) == 3,
                 90, 'three shards to miss their copy')
        said = await_state(node, 'degraded')
        expect('the verdict', (said.rc, '3 of 4 shards have 2 of 3 copies' in said.out), (11, True))
    # The leaders report the loss before the client's own connection has timed out.
    lab.wait(lambda: 'n4 does not answer' in client.raftblk('status', VOLUME, check=False).out,
             90, 'the client to miss n4', every=1)
    advice = client.status(VOLUME)['next']
    expect(f'the advice on a client ({advice})', ('start n4' in advice, 'raftblk' in advice),
           (True, False))
    n4.start()
    _shards.up(n4)
    await_state(n1, 'ok')


def setting(lab):
    n1, n2, _, _, client = lab
    n1.raftblk('set', VOLUME, 'io-timeout=5m', 'read-mode=quorum', 'election=paxos', 'rate-min=64M',
               timeout=300)
    n2.raftblk('upgrade', VOLUME, timeout=300)
    expect_refusal(client.raftblk('set', VOLUME, 'io-timeout=1m', check=False), 'on a member')
    shard = held(n1)[0]
    n1.raftblk('down', VOLUME, timeout=300)
    saved = max(dump(n1, copy_path(shard))['checkpoints'], key=lambda c: c['generation'])
    expect('a shard has the election', 'election' in [s['name'] for s in saved['sections']])
    expect('its machines', all(m['machine'] for m in saved['config']['members']))
    expect_refusal(n1.raftblk('clone', ROOT, '--addr', n1.address, check=False), 'only a part')
    expect_refusal(n1.raftblk('rescue', copy_path(shard), check=False), f'has only shard {shard}')
    n1.raftblk('up', VOLUME, timeout=300)
    await_state(n1, 'ok')
    n1.raftblk('set', VOLUME, 'read-mode=lease', 'election=raft', timeout=300)


def verifying(lab):
    n1, n2, *_ = lab
    shard = min(set(held(n1)) & set(held(n2)))
    n2.raftblk('down', VOLUME, timeout=300)
    start = dump(n2, copy_path(shard))['super']['data_start'] * 512
    # This is in the shard's second stripe.
    n2.run(f'dd if=/dev/zero of={copy_path(shard)} bs=4k seek={(start + MIB) // 4096 + 1} count=1 '
           'oflag=direct')
    n2.raftblk('up', VOLUME, timeout=300)
    await_state(n1, 'ok')

    before = leaders(n1)
    said = n1.raftblk('verify', VOLUME, check=False, timeout=600)
    lab.say(said.out + said.err)
    at = (SHARDS + shard - 1) * MIB + 4096
    expect('the exit code', said.rc, 1)
    expect('the finding', f'bytes {at} to {at + 4095}: node 2 differs' in said.out)
    left, = set(range(1, SHARDS + 1)) - set(held(n1))
    expect('what is left', bool(re.search(rf'For shard {left}, run this command on n\d', said.out)))
    lab.wait(lambda: leaders(n1) == before, 30, 'the leaders to be back')
    expect('the cause', n1.status(VOLUME)['cause'], 'differ')
    found = n1.raftblk('verify', VOLUME, '--repair', '--json', timeout=600)
    expect('the repair', (found['differ'], found['mended'], found['left']), (1, 1, [left]))

    timer = ['verify', VOLUME, '--repair', '--if-leader', '--json']
    timers = [lab.node(number).raftblk(*timer, timeout=600) for number in MEMBERS]
    expect('what the timers compare', sorted(s for t in timers if t for s in t['shards']),
           list(range(1, SHARDS + 1)))
    expect('what they find', sum(t['differ'] for t in timers if t), 0)


def bring(source, target, shard, advice):
    """Follow the advice, without ssh."""
    path = copy_path(shard)
    size = _shards.logical_volumes(source)[os.path.basename(path)]
    *aside, create, _, tag = re.findall(r'^    (.*)$', advice, re.M)
    for command in aside:
        target.run(f'{LVM} {command}', timeout=120)
    target.run(f'{LVM} ' + create.replace('SIZE', f'{size}b --yes'), timeout=120)
    target.run(f'cat >{path}', input=source.run(f'cat {path}', timeout=300).raw, timeout=300)
    target.run(f'{LVM} {tag}', timeout=120)


def rescuing(lab):
    """The root of n1 is older than the copy that it gets from n2, which has later claims."""
    n1, n2, n3, n4, client = lab
    left, = set(range(1, SHARDS + 1)) - set(held(n1))
    data, old = n1.run(SUM, timeout=300).out, n1.status(VOLUME)['uuid']
    n1.kill()
    for _ in range(5):
        n2.run(f'dd if=/dev/null of={DEVICE} conv=notrunc', timeout=120)
    n1.start()
    n1.load()
    n1.run(f'{LVM} vgchange -ay {GROUP}', timeout=120)
    for node in client, n3, n4:
        node.kill()
    n2.raftblk('down', VOLUME, '--force', timeout=300)

    rescue = ['rescue', ROOT, '--yes']
    said = n1.raftblk(*rescue, '--force', check=False, timeout=300)
    expect_refusal(said, f'has no usable copy of shard {left}')
    bring(n2, n1, left, said.err)
    expect_refusal(n1.raftblk(*rescue, check=False, timeout=300), 'not from one moment')

    lab.say('the rescue ends when half of the tags are changed')
    n1.run('cat >/tmp/lvm; chmod +x /tmp/lvm', input=HALF_TAGS)
    said = n1.run(f'PATH=/tmp:$PATH raftblk {" ".join(rescue)} --force', check=False, timeout=600)
    expect('it fails', said.rc, 1)
    said = n1.raftblk(*rescue, '--force', timeout=600).out
    lab.say(said)
    expect('copies that were done', said.count('taken into the new volume already'), SHARDS)
    expect('the data', n1.run(SUM, timeout=300).out, data)
    expect('a new volume', n1.status(VOLUME)['uuid'] != old)
    n1.run(f'dd if={DEVICE} of={DEVICE} bs=1M count=8 iflag=direct oflag=direct', timeout=300)
    lab.wait(lambda: not listed(n1), 30, 'the clients to go')
    expect('the verdict', '4 of 4 shards have 1 of 3 copies' in await_state(n1, 'degraded').out)

    n1.raftblk('down', VOLUME, timeout=300)
    refused(n1, [*rescue, '--force'], 'nothing has to be rescued')
    n1.raftblk('up', VOLUME, timeout=300)
    n2.raftblk('wipe', ROOT, '--yes', timeout=300)
    _shards.join(n2, n1)
    expect('the data on a new member', (held(n2), n2.run(SUM, timeout=300).out), (held(n1), data))
    for node in n2, n1:
        node.raftblk('down', VOLUME, '--force', timeout=300)


def run(lab):
    lab.allow(*SAYS, *_shards.REMOVED_SAYS)
    n1 = _shards.form(lab, members=MEMBERS, shards=SHARDS, size='16M')
    lab.load()
    attach(lab.node(5), *add(n1, 'n5'))
    for step in showing, setting, verifying, rescuing:
        lab.say(step.__name__)
        step(lab)
