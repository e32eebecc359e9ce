# SPDX-License-Identifier: GPL-2.0
"""Somebody between two members reads and changes their traffic, and gains nothing.

The volume has two members, so no write completes without the connections that are attacked.
"""

import os
import statistics
import struct
import time
from collections.abc import Callable

from rblab.compare import place
from rblab.lab import Lab
from rblab.oracle import Oracle, Round

from _common import DEVICE, VOLUME, caught_up, expect, finish, form
from _keys import REFUSED, encrypted, peer, secret_number, secure, stored

from between import CLIENT, SERVER, STEPS, Between, Link, is_message

LAB = {'nodes': 2, 'disk': '32M', 'mem': 256, 'extra_disks': {'old': '24M'}}
TIMEOUT = 400
DEBUG = True

STEP_NAMES = dict(enumerate(('HELLO', 'OFFER', 'NOISE_1', 'NOISE_2', 'NOISE_3', 'VERDICT'), 1))
ROLE_NAMES = {peer.CONTROL: 'control', peer.DATA: 'data'}
DAMAGED = 'the connection to node {} was closed because a message arrived damaged'
OTHER_VERSION = r'^raftblk\d+ \(\w+\): node \d+ runs another version of raftblk, so it is not '

HEADER = peer.HEADER.size
BLOCK = 4096
SPARE = 300             # a block that the writer leaves alone
SETTLED = 2.2           # seconds after which the loss of a connection causes no long pause

# The polynomial of CRC-32C.  Adding it to data, at any place, does not change the CRC.
SAME_CRC = (0x82f63b78 << 1 | 1).to_bytes(5, 'little')

Change = Callable[[bytes], bytes]


def add(unit: bytes, at: int, bits: bytes) -> bytes:
    """Flip bits.  In a record, this flips the same bits of the text."""
    flipped = bytes(a ^ b for a, b in zip(unit[at:], bits))
    return unit[:at] + flipped + unit[at + len(bits):]


def in_body(at: int, bits: bytes) -> Change:
    """Flip bits in the body of a step of the handshake, and correct the CRC in its header."""
    def change(unit: bytes) -> bytes:
        start = 0 if is_message(unit) else secure.FRAME.size
        size = len(unit) - (start and start + secure.TAG_BYTES)
        crc = peer.crc32c(add(bytes(size), HEADER + at, bits)) ^ peer.crc32c(bytes(size))
        return add(add(unit, start + HEADER + at, bits), start + 4, struct.pack('<I', crc))
    return change


def drop(_: bytes) -> bytes:
    return b''


def repeat(unit: bytes) -> bytes:
    return unit * 2


def shorten(unit: bytes) -> bytes:
    return unit[:-20] + unit[-19:]


def swap() -> Change:
    """Each unit comes after the next one."""
    held: list[bytes] = []

    def change(unit: bytes) -> bytes:
        held.append(unit)
        return held.pop() + held.pop() if len(held) == 2 else b''
    return change


class Attack:
    """An edit for Between.  It changes the first `count` matching units of one connection."""

    def __init__(self, wanted: Callable[[Link, int, bytes], bool], change: Change,
                 count: int = 1) -> None:
        self.wanted, self.change, self.left = wanted, change, count
        self.link: Link | None = None
        self.when = 0.0         # of the last change

    def __call__(self, link: Link, side: int, unit: bytes) -> bytes:
        if not self.left or self.link not in (None, link) or not self.wanted(link, side, unit):
            return unit
        self.link, self.when = link, time.monotonic()
        self.left -= 1
        return self.change(unit)


class Wire:
    """The connections that n2 makes to n1."""

    def __init__(self, lab: Lab, between: Between) -> None:
        self.lab, self.between = lab, between
        self.n1, self.n2 = lab

    def is_ours(self, link: Link, role: int) -> bool:
        return link.ends[CLIENT] is self.n2 and link.role() == role

    def working(self, role: int) -> Link:
        """The open connection of this role, once there is one."""
        def find() -> Link | None:
            return next((link for link in reversed(self.between.all_links())
                         if self.is_ours(link, role) and link.greeted and not link.closed), None)
        return self.lab.wait(find, 60, f'a {ROLE_NAMES[role]} connection', every=0.01)

    def ends(self, attack: Attack, what: str) -> Link:
        """Wait until the attack has struck, and a member has closed that connection."""
        link = self.lab.wait(lambda: attack.link, 60, f'{what}: a chance', every=0.01)
        self.lab.wait(lambda: link.closed, 30, f'{what}: the connection to end', every=0.01)
        expect(f'{what}: a member has closed it', link.closed_by is not None)
        return link

    def in_handshake(self, role: int, step: int, change: Change, what: str) -> Link:
        """Make n2 connect again, and change one step.  Return that connection."""
        old = self.working(role)
        attack = self.between.edit = Attack(
            lambda link, side, _: self.is_ours(link, role) and link.step(side) == step, change)
        self.between.cut(old)
        return self.ends(attack, what)

    def replaced(self, attack: Attack, role: int, what: str) -> float:
        """Seconds from the change until the handshake of the next connection is complete."""
        self.ends(attack, what)
        return self.working(role).greeted - attack.when

    def all_are(self, secret: bool, volume: str = VOLUME) -> None:
        self.lab.wait(lambda: [encrypted(node, volume) for node in self.lab]
                      == [{2: secret}, {1: secret}], 60, f'encrypted to be {secret} on both sides')


def goes_on(writer: Round) -> None:
    writer.wait_acks(writer.acks + 5)
    expect('write errors', writer.errors, 0)


def fails(link: Link, step: int, what: str) -> None:
    """The client has sent nothing after the handshake.  Before step 6, there was no verdict."""
    expect(f'{what}: the client has gone on', len(link.units[CLIENT]) > STEPS // 2, False)
    if step < STEPS:
        expect(f'{what}: the server has gone on', all(map(is_message, link.units[SERVER])))


def handshakes(wire: Wire, writer: Round) -> None:
    """Each fault at each step.  A short run changes each step, and does each other fault once."""
    earlier = wire.working(peer.DATA).units
    for step, name in STEP_NAMES.items():
        sent = earlier[(step - 1) % 2]
        index = (step - 1) // 2
        faults = {
            # The last byte of the body is part of a nonce, of the gate, or of a tag.
            'changed': in_body(87 if step == STEPS else len(sent[index]) - HEADER - 1, b'\1'),
            'dropped': drop,
            'replaced by that of an earlier handshake': lambda _: sent[index],
            'repeated': repeat,
            'overtaken by a later step': lambda unit: sent[(index + 1) % 3] + unit,
            'a byte too short': shorten,
        }
        for number, (fault, change) in enumerate(faults.items()):
            if wire.lab.times(False, number not in (0, step)):
                continue
            role = (step + number) % 2
            what = f'{name} of {ROLE_NAMES[role]} is {fault}'
            wire.lab.say(what)
            link = wire.in_handshake(role, step, change, what)
            if change is not repeat or step < 5:    # Otherwise the first copy completes it.
                fails(link, step, what)
            wire.working(role)
            goes_on(writer)


def downgrades(wire: Wire, writer: Round) -> None:
    """Neither an older version nor the flag for encrypt=off can be put in."""
    changes = {'HELLO offers only version 1': (1, in_body(41, b'\3\3')),
               'OFFER names version 1': (2, in_body(20, b'\3')),
               'the client seems to have encrypt=off': (5, in_body(48 + 80, b'\1')),
               'the server seems to have encrypt=off': (6, in_body(80, b'\1'))}
    for what, (step, change) in changes.items():
        wire.lab.say(what)
        fails(wire.in_handshake(peer.DATA, step, change, what), step, what)
        wire.all_are(True)
        goes_on(writer)


def records(wire: Wire, writer: Round) -> None:
    """Each fault in each stream that a writer on n1 keeps busy.  A short run takes turns."""
    streams = ((peer.DATA, SERVER), (peer.CONTROL, CLIENT), (peer.CONTROL, SERVER))
    faults: dict[str, tuple[Change, int]] = {
        'changed': (lambda unit: add(unit, len(unit) // 2, SAME_CRC), 1),
        'dropped': (drop, 1),
        'repeated': (repeat, 1),
        'swapped with the next': (swap(), 2),
        'given another tag': (lambda unit: add(unit, len(unit) - 1, b'\1'), 1),
        'given another length': (lambda unit: add(unit, 0, b'\x10'), 1),
        'a byte too short': (shorten, 1),
    }
    times = []
    for number, (fault, (change, count)) in enumerate(faults.items()):
        for role, sender in wire.lab.times(streams, [streams[number % len(streams)]]):
            what = f'a record of {ROLE_NAMES[role]} from n{2 - sender} is {fault}'
            old = wire.working(role)
            time.sleep(max(0, old.greeted + SETTLED - time.monotonic()))
            attack = wire.between.edit = Attack(
                lambda link, side, _: (wire.is_ours(link, role) and side == sender
                                       and link.step(side) > STEPS), change, count)
            times.append(wire.replaced(attack, role, what))
            wire.lab.say(f'{what}: the connection was replaced after {times[-1]:.2f} s')
            goes_on(writer)
    wire.lab.say(f'{len(times)} connections were replaced: median {statistics.median(times):.2f} '
                 f's, longest {max(times):.2f} s')
    expect('n1 has said why', DAMAGED.format(2) in wire.n1.console())
    expect('n2 has said why', DAMAGED.format(1) in wire.n2.console())


def write_spare(wire: Wire, data: bytes) -> bytes:
    """Write a block on n1.  Return what the data area of n2 has there afterwards."""
    wire.n1.run(f'dd of={DEVICE} bs={BLOCK} seek={SPARE} count=1 iflag=fullblock oflag=direct',
                input=data)
    caught_up(wire.lab)
    at = place(wire.n2.disk_path, SPARE * BLOCK) // BLOCK
    return bytes(wire.n2.run(f'dd if={wire.n2.device} bs={BLOCK} skip={at} count=1 '
                             'iflag=direct').raw)


def can_read_and_forge(wire: Wire) -> tuple[bool, bool]:
    """Does a written block show in the traffic?  Does a change that no CRC finds reach n2?"""
    pattern = os.urandom(16)
    data = pattern * (BLOCK // len(pattern))
    wire.between.capture()
    attack = wire.between.edit = Attack(
        lambda link, _, unit: wire.is_ours(link, peer.DATA) and len(unit) > BLOCK,
        lambda unit: add(unit, len(unit) - BLOCK // 2, SAME_CRC))
    arrived = write_spare(wire, data)
    expect('the block was changed on the way', attack.left, 0)
    return pattern in wire.between.capture(), arrived != data


def setting(wire: Wire) -> None:
    """With encrypt=off both attacks succeed.  That shows that these checks can fail."""
    n1, n2 = wire.lab
    expect('can be read, can be forged', can_read_and_forge(wire), (False, False))
    expect('messages outside of records, so far',
           [unit[9] for link in wire.between.all_links() for side in link.units
            for unit in side[STEPS // 2:] if is_message(unit)], [])

    wire.lab.say('encrypt=off')
    n2.raftblk('set', VOLUME, 'encrypt=off')
    wire.all_are(False)
    expect('the setting', [node.status(VOLUME)['encrypt'] for node in wire.lab], [False] * 2)
    expect('can be read, can be forged', can_read_and_forge(wire), (True, True))
    number = secret_number(n1)

    wire.lab.say('encrypt=on')
    n2.raftblk('set', VOLUME, 'encrypt=on')
    wire.all_are(True)
    wire.lab.wait(lambda: all(secret_number(node) > number for node in wire.lab), 60,
                  'a new secret')
    expect('the new secret was sent in the clear',
           stored(n1).claim()['key'] in wire.between.capture(), False)
    expect('the setting', [node.status(VOLUME)['encrypt'] for node in wire.lab], [True] * 2)
    expect('can be read, can be forged', can_read_and_forge(wire), (False, False))


def before_upgrade(wire: Wire) -> None:
    """A volume without the feature `keys` offers version 1, too.  Nobody can force that."""
    what = 'HELLO of a volume that was not upgraded offers only version 1'
    wire.lab.say(what)
    wire.lab.form('old', create=['--log-size', '8M', '--compat', '0.1'], device='/dev/vdb')
    wire.all_are(True, 'old')
    link = wire.in_handshake(peer.DATA, 1, in_body(42, b'\3'), what)
    expect('what the server has sent', [unit[9] for unit in link.units[SERVER]], [peer.CHALLENGE_T])
    expect('what the client has sent', [unit[9] for unit in link.units[CLIENT]], [peer.HELLO_T])
    wire.working(peer.DATA)
    wire.all_are(True, 'old')
    wire.lab.unload_all()


def run(lab: Lab) -> None:
    n1, n2 = lab
    lab.allow(REFUSED, OTHER_VERSION)
    with Between(n1, n2) as between:
        wire = Wire(lab, between)
        before_upgrade(wire)
        form(lab, '8M')
        wire.all_are(True)
        oracle = Oracle(DEVICE, blocks=64, qd=2)
        writer = oracle.write(n1, pause=20000)
        goes_on(writer)
        records(wire, writer)
        handshakes(wire, writer)
        downgrades(wire, writer)
        writer.stop()
        expect('write errors', writer.errors, 0)
        setting(wire)
        oracle.verify(n1)
        oracle.verify(n2)
        finish(lab)
