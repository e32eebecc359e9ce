# SPDX-License-Identifier: GPL-2.0
"""Tokens end, keys change under load, a removed machine is out, and no key shows anywhere."""

import base64
import errno
import os
import re
import socket
import struct

from rblab.lab import Lab
from rblab.node import Node
from rblab.oracle import Oracle, Round

from _common import (DEVICE, REMOVED_SAYS, VOLUME, back, expect, finish, form, is_removed, leader,
                     members, settled, up)
from _keys import (REFUSED, Claim, Disk, encrypted, new_token, peer, reaching, rotate,
                   secret_number, stored, verdict, with_token)
from _release import read_disk

LAB = {'nodes': 4, 'disk': '24M', 'mem': 256, 'slow': 2}
TIMEOUT = 400
DEBUG = True

LOOK = 1                # status of JOIN_REQ
TUNE = 5                # kind of CHANGE_REQ
UNKNOWN = 'does not know this token'


def join_words(node: Node, token: str) -> list[str]:
    return ['join', node.lab.node(1).address, node.device, '--addr', node.address, '--token', token]


def joins(node: Node, token: str) -> None:
    first = node.lab.node(1)
    node.raftblk(*join_words(node, token), timeout=120)
    node.lab.wait(lambda: members(first).get(node.number) == 'voter' and settled(first), 60,
                  f'{node.name} to vote')


def refusals(by: Node, node: Node) -> list[str]:
    """The lines in which a kernel says that it has refused this machine."""
    return [line for line in re.findall(r'\): (refused .*)', by.run('dmesg').out)
            if node.address in line]


def cannot_join(node: Node, token: str, because: str) -> None:
    """`join` says why, and nothing changes."""
    first = node.lab.node(1)
    before = members(first), first.status(VOLUME)['config_index'], read_disk(node)
    said = node.raftblk(*join_words(node, token), check=False, timeout=120)
    node.lab.say(said.err.strip())
    expect(f'exit code of join, and whether it says {because!r}', (said.rc, because in said.err),
           (1, True))
    expect('members and disk are as before',
           (members(first), first.status(VOLUME)['config_index'], read_disk(node)) == before)


def tokens(lab: Lab) -> list[str]:
    """n2 joins with a token for one join.  n3 and n4 share a plain one."""
    n1, n2, n3, n4 = lab
    brief = new_token(n1, '--expires', '1s')
    once = new_token(n1, '--once')
    joins(n2, once)
    n1.run('sleep 1')
    wrong = peer.write_token(peer.read_token(once)[0], os.urandom(32))
    for token, because, logged in ((once, 'was already used', 'was already used'),
                                   (brief, 'has expired', 'has expired'),
                                   (wrong, UNKNOWN, 'token is wrong')):
        cannot_join(n3, token, because)
        lab.wait(lambda: any(logged in line for one in (n1, n2) for line in refusals(one, n3)),
                 10, f'a kernel to name {n3.address}, and to say {logged!r}')
    plain = new_token(n2)
    not_in_process_list(n3, plain)
    joins(n3, plain)
    joins(n4, plain)
    return [brief, once, plain]


def not_in_process_list(node: Node, token: str) -> None:
    """Look while `join` waits for the network."""
    lab = node.lab
    lab.cut(1, node.number)
    command = node.spawn(['raftblk', *join_words(node, token)])
    lab.wait(lambda: 'SYN_SENT' in node.run('netstat -tn').out, 30, 'join to connect')
    listed = node.run('cat /proc/[0-9]*/cmdline', check=False).raw
    command.kill()
    command.wait(60)
    lab.heal()
    expect('join is in the process list', b'raftblk\0join\0' in listed)
    expect('parts of the token in the process list',
           [at for at in range(0, len(token) - 8) if token[at:at + 8].encode() in listed], [])


def ask(source: Node, claim: Claim, question: peer.Message) -> peer.Message:
    with reaching(source, leader(source.lab), claim) as args:
        return peer.Peer(args).ask(question)


def token_rights(lab: Lab, token: str) -> None:
    """A token is good for a join, and for nothing else."""
    n1, _, _, n4 = lab
    claim, disk = with_token(token), stored(n4)
    joiner = struct.pack('<IBBH16s16s24x', 0, 0, 4, 7450, socket.inet_aton('10.0.0.99'),
                         claim['incarnation'])
    look = ask(n4, claim, peer.Message(peer.JOIN_REQ, joiner, status=LOOK, ctx=peer.FEATURES))
    expect('the answer to a look', (look.type, look.status, look.body[:16]),
           (peer.JOIN_RESP, 0, disk.uuid))
    expect('keys in that answer', found(disk.all_keys(), look.body), [])

    change = peer.Message(peer.CHANGE_REQ, struct.pack('<BB2xI4xI16x', TUNE, 1, 1, 777000))
    before = n1.status(VOLUME)['config_index']
    newest = {**disk.claim(), 'private': os.urandom(32), 'incarnation': os.urandom(16)}
    expect('CHANGE_REQ with a token', ask(n4, claim, change).status, errno.EKEYREJECTED)
    expect('CHANGE_REQ with the newest secret alone', ask(n4, newest, change).status,
           errno.EKEYREVOKED)
    expect('the configuration', n1.status(VOLUME)['config_index'], before)
    expect('the same with the key of a member', ask(n4, disk.claim(), change).status, 0)
    lab.wait(lambda: n1.status(VOLUME)['config_index'] > before, 60, 'that change to arrive')
    n1.raftblk('set', VOLUME, 'io-timeout=0')

    try:
        ended = verdict(n4, n1, {**claim, 'id': 1000})
    except peer.Closed:
        ended = 'closed'
    expect('the connection of a newcomer with a token', ended, 'closed')


def goes_on(writer: Round) -> None:
    writer.wait_acks(writer.acks + 10)
    expect('write errors', writer.errors, 0)


def comes_back(node: Node) -> None:
    lab = node.lab
    up(node)
    back(lab, node)
    lab.wait(lambda: secret_number(node) == secret_number(lab.node(1))
             and set(encrypted(node).values()) == {True}, 60, f'{node.name} to have all keys')


def rotation(lab: Lab, writer: Round, token: str) -> None:
    n1, n2, n3, n4 = lab
    lab.say('the key changes under load, and again while n3 is away')
    expect('the token, before', verdict(n4, n1, with_token(token), peer.JOIN), 'accepted')
    rotate(n1)
    expect('the token, after', verdict(n4, n1, with_token(token), peer.JOIN), 'ENOKEY')
    goes_on(writer)
    n3.raftblk('down', VOLUME)
    lab.wait(lambda: secret_number(n2) == secret_number(n1), 60, 'n2 to have the new secret')
    rotate(n2)
    goes_on(writer)
    comes_back(n3)


def removal(lab: Lab, writer: Round) -> tuple[str, Disk]:
    """n4 is removed.  It keeps its disk and a token, and it knows that n3 is away."""
    n1, n2, n3, n4 = lab
    token, old, away = new_token(n4), stored(n4), stored(n3)
    newcomer = {**old.claim(), 'id': 1000, 'incarnation': os.urandom(16), 'private': os.urandom(32)}
    expect('a newcomer with its secret, before', verdict(n4, n2, newcomer), 'accepted')
    lab.say('n4 is removed while n3 is away')
    n3.raftblk('down', VOLUME)
    n1.raftblk('member', 'remove', VOLUME, '4')
    lab.wait(lambda: all(secret_number(node) > old.number for node in (n1, n2)), 60, 'a new secret')
    lab.wait(lambda: is_removed(n4), 60, 'n4 to learn that it was removed')
    n4.raftblk('down', VOLUME)
    new = stored(n1)
    expect('the new secret is on the disk of n4', new.secrets[new.number] in read_disk(n4), False)

    as_n3 = {**old.claim(), 'id': 3, 'incarnation': away.incarnation}
    attempts = {
        'as itself': (old.claim(), peer.CONTROL, 'EIDRM'),
        'as n3': (as_n3, peer.CONTROL, 'EKEYREVOKED'),
        'as a newcomer': (newcomer, peer.CONTROL, 'EKEYREVOKED'),
        'with secret 0': ({**newcomer, 'number': 0, 'key': old.first}, peer.DATA, 'EKEYREVOKED'),
        'as if it had the new secret': ({**newcomer, 'number': new.number}, peer.CONTROL, 'EACCES'),
        'to ask the leader': (old.claim(), peer.JOIN, 'EKEYREVOKED'),
        'with its token': (with_token(token), peer.JOIN, 'ENOKEY'),
        'in the old way': ({**as_n3, 'version': 1, 'key': old.first}, peer.CONTROL,
                           'EPROTONOSUPPORT'),
    }
    for what, (claim, role, refusal) in attempts.items():
        expect(f'n4 comes {what}', [verdict(n4, node, claim, role) for node in (n1, n2)],
               [refusal] * 2)
    goes_on(writer)
    comes_back(n3)
    expect('members', sorted(members(n1)), [1, 2, 3])
    return token, old


def found(keys: dict[str, bytes], data: bytes) -> list[str]:
    """The keys of which a half is in the data: as it is, in hex, in base 64, or as in a token."""
    # Dumps put spaces and colons between the digits.
    digits = re.sub(rb'[\s:-]', b'', data.lower())

    def shows(key: bytes) -> bool:
        in_token = peer.write_token(bytes(16), key)[30:56].encode()
        return (any(half in data or half.hex().encode() in digits for half in (key[:16], key[16:]))
                or base64.b64encode(key[:15]) in data or in_token in digits)
    return [name for name, key in keys.items() if shows(key)]


def prints_none(node: Node, keys: dict[str, bytes], *commands: str) -> None:
    for command in commands:
        said = node.run(command)
        expect(f'{command!r} prints something', bool(said.raw))
        expect(f'{node.name}: keys in {command!r}', found(keys, said.raw + said.err.encode()), [])


def nothing_shows(node: Node, keys: dict[str, bytes]) -> None:
    own = stored(node)
    shown = {m['id']: m['public_key'] for m in node.status(VOLUME)['members']}
    expect('the public key in the status', shown[own.id], own.public_key().hex())
    prints_none(node, keys, 'raftblk status', 'raftblk status --json', f'raftblk key list {VOLUME}',
                'dmesg', 'grep -ras "" /sys/block/raftblk0/ /sys/module/raftblk/parameters || true')
    node.raftblk('down', VOLUME)
    prints_none(node, keys, *(f'raftblk dump {node.device} {options}'
                              for options in ('', '--records', '--records --json')))
    comes_back(node)


def wiped(node: Node, keys: dict[str, bytes]) -> None:
    own = Disk(node.disk_path).all_keys()
    expect('keys on the disk, before', found(own, read_disk(node)), list(own))
    node.raftblk('wipe', node.device, '--yes')
    expect('keys on the disk, after wipe', found({**keys, **own}, read_disk(node)), [])


def run(lab: Lab) -> None:
    n1, n2, n3, n4 = lab
    lab.allow(REFUSED, *REMOVED_SAYS)
    form(lab, '8M', members=[1])
    made = tokens(lab)
    token_rights(lab, made[-1])

    oracle = Oracle(DEVICE, blocks=64, qd=1)
    writer = oracle.write(n1, pause=100000)
    rotation(lab, writer, made[-1])
    token, removed = removal(lab, writer)
    writer.stop()
    expect('write errors', writer.errors, 0)
    oracle.verify(n3)

    lab.say('no key shows')
    made += [token, new_token(n1, '--once')]
    keys = {f'token {text[-8:]}': peer.read_token(text)[1] for text in made}
    expect('the search finds tokens', found(keys, ' '.join(made).encode()), list(keys))
    for disk in (removed, *map(stored, (n1, n2, n3))):
        keys.update(disk.all_keys())
    for node in lab.times((n1, n2), (n2,)):
        nothing_shows(node, keys)
    wiped(n4, keys)
    cannot_join(n4, token, UNKNOWN)
    finish(lab, members=[1, 2, 3])
