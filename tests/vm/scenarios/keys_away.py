# SPDX-License-Identifier: GPL-2.0
"""A member comes back although all others are new to it, or the key has changed 20 times."""

from rblab.lab import Lab
from rblab.node import Node
from rblab.oracle import Oracle

from _common import (DEVICE, REMOVED_SAYS, VOLUME, caught_up, expect, finish, form, join_words,
                     members, settled, up)
from _keys import REFUSED, Disk, encrypted, rotate, secret_number

LAB = {'nodes': 5, 'disk': '24M', 'mem': 256}
TIMEOUT = 400
LONG = True

ROTATIONS = 20          # more than the keyring has places for
LEFT = [3, 4, 5]


def write(oracle: Oracle, node: Node) -> None:
    writer = oracle.write(node)
    writer.wait_acks(100)
    writer.stop()
    expect('write errors', writer.errors, 0)


def replace(old: Node, new: Node, through: Node) -> None:
    """The removal brings a new secret."""
    lab = old.lab
    lab.say(f'{new.name} replaces {old.name}')
    before = secret_number(through)
    printed = through.raftblk('member', 'replace', VOLUME, str(old.number)).out
    new.raftblk(*({'DEVICE': new.device, 'ADDRESS': new.address}.get(word, word)
                  for word in join_words(printed)), timeout=120)
    lab.wait(lambda: old.number not in members(new) and settled(new)
             and secret_number(new) > before, 60, f'{old.name} to be out')
    old.unload()


def comes_back(node: Node, other: Node, oracle: Oracle) -> None:
    lab = node.lab
    lab.say(f'{node.name} comes back with secret {Disk(node.disk_path).number}; '
            f'the others have secret {secret_number(other)}')
    node.start()
    up(node)
    lab.wait(lambda: encrypted(node) == {n: True for n in LEFT if n != node.number}
             and secret_number(node) == secret_number(other), 60, f'{node.name} to be back')
    caught_up(lab, members=LEFT)
    oracle.verify(node)


def run(lab: Lab) -> None:
    n1, n2, n3, n4, n5 = lab
    lab.allow(REFUSED, *REMOVED_SAYS)
    form(lab, '8M', members=[1, 2, 3])
    oracle = Oracle(DEVICE, blocks=64, qd=4)
    write(oracle, n1)
    n3.kill()
    replace(n1, n4, through=n2)
    replace(n2, n5, through=n4)
    rotate(n5)
    write(oracle, n4)
    comes_back(n3, n5, oracle)

    # n4 connects to n3, and n5 connects to n4.  Without n4, nothing is committed unless n3 counts.
    lab.say(f'n4 loses power, and the key changes {ROTATIONS} times')
    n4.kill()
    write(oracle, n3)
    for _ in range(ROTATIONS):
        rotate(n3)
    write(oracle, n3)
    comes_back(n4, n3, oracle)
    finish(lab, members=LEFT)
