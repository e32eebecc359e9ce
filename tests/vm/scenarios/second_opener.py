# SPDX-License-Identifier: GPL-2.0
"""One writer at a time: a second one gets EBUSY, and can open the device when the first is done."""

from rblab.oracle import Oracle

from _common import DEVICE, expect, finish, form, opens

# On a busy host, time has to pass slower, or the writer may count as gone.
LAB = {'nodes': 3, 'disk': '96M', 'slow': 5}
TIMEOUT = 240
DEBUG = True


def run(lab):
    form(lab, '16M')
    oracle = Oracle(DEVICE, blocks=256, qd=2)
    writer = oracle.write(lab.node(1))
    writer.wait_acks(20)
    for node in (lab.node(2), lab.node(3)):
        refused = opens(node)
        expect(f'{node.name} says busy', 'busy' in refused.out.lower())
        expect(f'{node.name} says who has it', 'node 1 has it open' in node.run('dmesg').out)
        # reading is allowed, and sees what was written
        node.run(f'dd if={DEVICE} of=/dev/null bs=64k count=4 iflag=direct 2>/dev/null')
    expect('a second writer on the same machine', opens(lab.node(1)).rc, 0)
    writer.stop()
    expect('write errors', writer.errors, 0)
    # A program that only reads does not keep the volume from the others, or old data from them.
    reader = lab.node(1).spawn(f'exec 9<{DEVICE}; echo open; cat')
    next(reader.lines(60))
    expect('n1 opens beside a reader', opens(lab.node(1)).rc, 0)
    for number in (2, 3, 1):
        expect(f'n{number} opens', opens(lab.node(number)).rc, 0)
    oracle.verify(lab.node(3))
    holder = lab.node(2).raftblk('hold', DEVICE).out.strip()
    for word in ('first', 'second'):
        lab.node(2).run(f'echo {word} | dd conv=fsync of={DEVICE}')
        expect('what n1 reads', lab.node(1).run(f'head -n 1 {DEVICE}').out, f'{word}\n')
    lab.node(2).run(f'kill {holder}')
    reader.kill()
    finish(lab)
