# SPDX-License-Identifier: GPL-2.0
"""Two members write large writes once, and one twice; nothing else tells them apart."""

from rblab.compare import compare_data_areas, dump
from rblab.lab import Lab
from rblab.node import Node
from rblab.oracle import Oracle

from _common import (DEVICE, VOLUME, await_ok, back, bytes_written, caught_up, each, expect,
                     power_cycle, settled, up, voters)

LAB = {'nodes': 3, 'disk': '192M'}
TIMEOUT = 420
DEBUG = True

MIB = 1 << 20
KINDS = {1: 'once', 2: 'once', 3: 'twice'}
# The parts of the volume, in MiB.  A stream is larger than the log.
LOG = 8
STREAM = 12
MIXED_AT = 2 * STREAM
SMALL_AT = MIXED_AT + 4
SCRATCH_AT = SMALL_AT + 1
SIZE = SCRATCH_AT + 1
GROWTH = 4

# Small writes, a discard and reads hit units before, while and after their slots are filled.
MIXED = f'''set -e
dd if=/dev/urandom of=/tmp/noise bs=1M count=2
dd if=/dev/zero of=/tmp/copy bs=1M count=4
put() {{     # KiB: where, how much, from where in the noise
    from="if=/tmp/noise bs=$2k count=1 skip=$3k iflag=skip_bytes conv=notrunc"
    dd $from of={DEVICE} seek=$(({MIXED_AT * 1024} + $1))k oflag=direct,seek_bytes
    dd $from of=/tmp/copy seek=$1k oflag=seek_bytes
}}
same() {{ dd if={DEVICE} bs=1M skip={MIXED_AT} count=4 iflag=direct | cmp - /tmp/copy; }}
put 0 1024 0; put 8 4 1500
put 1024 512 4; put 1028 4 1600; put 1536 512 516
put 2560 4 1700; put 2048 768 8; put 2816 768 776; same; put 3584 512 12
put 0 1024 16; blkdiscard -f -o {MIXED_AT * MIB + 65536} -l 65536 {DEVICE}
dd if=/dev/zero of=/tmp/copy bs=64k seek=1 count=1 conv=notrunc
same; sha256sum < /tmp/copy'''


def stream(size: int, at: int, mib: int = STREAM) -> Oracle:
    return Oracle(DEVICE, blocks=mib * MIB // size, bs=size, qd=1, offset=at * MIB)


def write_through(node: Node, oracle: Oracle) -> None:
    writer = oracle.write(node, sequential=True, no_scan=True, count=oracle.blocks).wait(120)
    expect('writes that completed', writer.acks, oracle.blocks)


class Content:
    """All that was written to the volume."""

    def __init__(self) -> None:
        self.large = stream(MIB, 0)
        self.medium = stream(128 << 10, STREAM)
        self.small = Oracle(DEVICE, blocks=256, qd=1, offset=SMALL_AT * MIB)
        self.added = stream(MIB, SIZE, GROWTH)
        self.mixed = ''

    def verify(self, node: Node) -> None:
        for oracle in (self.large, self.medium, self.small, self.added):
            oracle.verify(node, timeout=180)
        found = node.run(f'dd if={DEVICE} bs=1M skip={MIXED_AT} count=4 iflag=direct | sha256sum')
        expect('the part with mixed writes', found.out, self.mixed)


def check_kind(node: Node) -> None:
    once = KINDS[node.number] == 'once'
    # A new voter may still be late, and status then exits with 10.
    await_ok(node)
    expect(f'{node.name} writes once', node.status(VOLUME)['writes_once'], once)
    expect('status says so', 'large writes once' in node.raftblk('status').out, once)


def create(node: Node) -> None:
    node.raftblk('create', VOLUME, node.device, '--addr', node.address, '--size', f'{SIZE}M',
                 '--log-size', f'{LOG}M', '--large-writes', KINDS[node.number], timeout=300)
    node.raftblk('set', VOLUME, 'encrypt=off')      # It takes an emulated machine too long.
    check_kind(node)


def join(lab: Lab, node: Node) -> None:
    n1 = lab.node(1)
    node.raftblk('join', n1.name, node.device, '--addr', node.address,
                 '--token', n1.raftblk('token', VOLUME).out.strip(),
                 '--large-writes', KINDS[node.number], timeout=300)
    lab.wait(lambda: len(voters(n1)) == node.number and settled(n1), 60, f'{node.name} to vote')
    check_kind(node)


def check_cost(lab: Lab, oracle: Oracle, most: float) -> None:
    """With two members.  A third one may lag, and then the leader has to copy."""
    before = {node: bytes_written(node) for node in (lab.node(1), lab.node(2))}
    write_through(lab.node(1), oracle)
    caught_up(lab, members=(1, 2))
    costs = [round((bytes_written(node) - was) / (STREAM * MIB), 3) for node, was in before.items()]
    lab.say(f'bytes to the disk for each byte, on n1 and n2: {costs}')
    expect(f'costs that are not from 1 to {most}', [c for c in costs if not 1 <= c <= most], [])


def cut_power(lab: Lab, content: Content, keep: int | None) -> None:
    writers = [oracle.write(lab.node(1), sequential=oracle is not content.small, no_scan=True)
               for oracle in (content.medium, content.small)]
    writers[0].wait_acks(45, 120)
    power_cycle(lab, *writers, keep=keep)
    each(lab, up)
    content.verify(lab.node(2))
    caught_up(lab)


def catch_up(lab: Lab, content: Content) -> None:
    n1, n2, _ = lab
    back(lab, n1)
    n2.raftblk('down', VOLUME)
    write_through(n1, content.large)
    # These are just too small for slots, so they push the stream out of the log.
    n1.run(f'for i in $(seq {LOG + 1}); do dd if=/dev/zero of={DEVICE} bs=60k count=17 '
           f'seek={SCRATCH_AT}M oflag=direct,seek_bytes || exit; done', timeout=120)
    up(n2)
    caught_up(lab)
    expect('n2 has fetched blocks', n2.status(VOLUME)['stats']['fetch_bytes'] > 0)


def compare_disks(lab: Lab) -> None:
    lab.unload_all()
    expect('data areas that differ', compare_data_areas(lab), [])
    for node in lab:
        moved = dump(node.disk_path).get('place_map', {}).get('moved_units', 0)
        expect(f'units have moved on {node.name}', moved > 0, KINDS[node.number] == 'once')


def rescue(lab: Lab, content: Content) -> None:
    """n3 stays down, so n1 has every write that has completed."""
    n1, n2, _ = lab
    each((n1, n2), up)
    writer = content.medium.write(n1, sequential=True, no_scan=True)
    writer.wait_acks(21, 120)
    lab.kill(1, keep=5)
    writer.died()
    n2.raftblk('down', VOLUME, '--force')
    n1.start()
    n1.load()
    n1.raftblk('rescue', n1.device, '--yes', timeout=180)
    content.verify(n1)


def run(lab: Lab) -> None:
    n1, n2, n3 = lab
    content = Content()
    lab.allow(r'^raftblk0 \(vol0\): verify has ended: 0 blocks differed, ')
    lab.load()
    create(n1)
    join(lab, n2)
    lab.say('writes of 1 MiB')
    check_cost(lab, content.large, 1.05)
    lab.say('writes of 128 KiB')
    # On the debug kernel, these writes are so far apart that the stream counts as paused.
    check_cost(lab, content.medium, 2.2 if lab.kernel.debug else 1.15)
    lab.say('n3 joins')
    join(lab, n3)
    lab.say('small writes and reads in between')
    content.mixed = n1.run(MIXED, timeout=120).out
    lab.say('the volume grows')
    n1.raftblk('resize', VOLUME, f'{SIZE + GROWTH}M', timeout=180)
    write_through(n1, content.added)
    for keep in (7, None)[:lab.times(2, 1)]:
        lab.say('all machines lose power in a stream')
        cut_power(lab, content, keep)
    lab.say('n2 misses a stream')
    catch_up(lab, content)
    lab.say('since the restart, the units that were added can move as well')
    write_through(n1, content.added)
    caught_up(lab)
    lab.say('verify')
    n1.raftblk('verify', VOLUME, timeout=240)
    compare_disks(lab)
    lab.say('n1 loses power in a stream, and is all that is left')
    rescue(lab, content)
