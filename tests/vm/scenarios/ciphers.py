# SPDX-License-Identifier: GPL-2.0
"""Each connection has the right cipher, and large writes survive that connections break.

n1 and n2 have AES in hardware, and n3 has not.  Work items send all the writes.
"""

from rblab import qemu
from rblab.lab import Lab
from rblab.node import Node
from rblab.oracle import Oracle

from _common import DEVICE, VOLUME, caught_up, expect, finish, form, heal, up
from _keys import REFUSED, encrypted, peer, reaching, secure, stored
from _shards import GROUP, make_groups

LAB = {'nodes': 3, 'disk': '32M', 'extra_disks': {'shards': '40M'}, 'smp': 2, 'slow': 2}
TIMEOUT = 400
DEBUG = True

BLOCK = 256 << 10
ENGINES = 32                                    # with two processors
STALE = peer.Message(peer.APPEND).encode()      # valid, and without effect


def choose_processors(lab: Lab) -> None:
    for node, aes in zip(lab, (True, True, False)):
        if aes != (' aes ' in node.run('cat /proc/cpuinfo').out):
            node.poweroff()
            node.power_on('-cpu', qemu.VECTOR_CPU if aes else qemu.PLAIN_CPU)
    for node in lab:
        node.wait_ready()


def gcm_records(node: Node) -> int:
    return int(node.run('cat /sys/kernel/debug/raftblk/gcm:records').out)


def to_itself(node: Node) -> None:
    """If there were records between a shard's client and its copy, they would use GCM."""
    make_groups([node], ['/dev/vdb'])
    node.raftblk('create', 'local', '--vg', GROUP, '--shards', '1', '--copies', '1', '--size', '4M',
                 '--log-size', '4M', '--addr', node.address, timeout=600)
    oracle = Oracle(DEVICE, blocks=8, bs=BLOCK)
    writer = oracle.write(node)
    writer.wait_acks(8)
    writer.stop()
    oracle.verify(node)
    expect('records from a machine to itself', gcm_records(node), 0)
    node.raftblk('down', 'local', timeout=120)


def second_implementation(lab: Lab) -> None:
    """n1 opens the records of peer.py.  It would stop at the first one that is wrong."""
    n1, n2, _ = lab
    with reaching(n2, n1, stored(n2).claim()) as args:
        client = peer.offering_gcm(args)
        expect('the flags of both sides', client.agreed, peer.GCM)
        before = gcm_records(n1)
        for step in (1, 7, 16, 1001, 4096, secure.GCM_TEXT_MAX):
            client.sock.sendall(client.sending.seal_stream(STALE * (1 + step // 20), step))
        while client.sending.count < lab.times(secure.REKEY_RECORDS + 100, 0):
            client.sock.sendall(client.sending.seal_stream(STALE * 100, 1))
        lab.wait(lambda: gcm_records(n1) >= before + client.sending.count, 300,
                 'all records to be opened')
        expect('the connection has ended', client.closed_within(1), False)
        client.close()
        peer.gcm_records(args)
        # Each of these takes the next engine, so the members' connections lose theirs.
        for _ in range(ENGINES):
            peer.bad_gcm_record(args, 'noise', lambda seal, text: seal(bytes(len(text))))


def breaks(lab: Lab) -> None:
    """Each follower resets its connections in the middle of the writes.  Then one falls silent."""
    n1, n2, n3 = lab
    oracle = Oracle(DEVICE, blocks=16, bs=BLOCK)
    writer = oracle.write(n1)
    for node in (n2, n3) * lab.times(3, 1):
        writer.wait_acks(writer.acks + 16, 120)
        node.raftblk('down', VOLUME, '--force', timeout=120)
        up(node)
    lab.wait(lambda: encrypted(n1) == {2: True, 3: True}, 60, 'n1 to encrypt for both')
    lab.partition([1, 3], [2])
    lab.wait(lambda: not encrypted(n1)[2], 60, 'n1 to give up its connections to n2')
    writer.wait_acks(writer.acks + 16, 120)
    writer.stop()
    expect('write errors', writer.errors, 0)
    heal(lab)
    oracle.verify(n1)


def in_use(lab: Lab) -> None:
    before = [gcm_records(node) for node in lab]
    lab.node(1).run(f'dd if=/dev/urandom of={DEVICE} bs=1M seek=4 count=2 oflag=direct')
    caught_up(lab)
    expect('who has used GCM for 2 MiB',
           [(gcm_records(node) - old) * secure.GCM_TEXT_MAX >= 2 << 20
            for node, old in zip(lab, before)], [True, True, False])


def run(lab: Lab) -> None:
    lab.allow(REFUSED)
    choose_processors(lab)
    to_itself(lab.node(1))
    form(lab, '16M')
    for step in (breaks, second_implementation, in_use):
        step(lab)
        lab.say(f'{step.__name__}: ok')
    finish(lab)
