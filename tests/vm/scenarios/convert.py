# SPDX-License-Identifier: GPL-2.0
"""Clusters of format 0 in which each member has led are converted, and have all their data."""

from rblab.compare import compare_data_areas
from rblab.oracle import Oracle
from rblab.release import Release

from _common import DEVICE, VOLUME, caught_up, each, expect, power_cycle, up
from _release import (FORMAT_0, FORMAT_1, all_ok, convert, down_all, form, refuses_disk, switch,
                      up_all, write_disk)

LAB = {'nodes': 3, 'disk': '24M'}
TIMEOUT = 600
LONG = True

ADVICE = 'raftblk convert'


def old_cluster(lab):
    """Each member writes, and so leads.  The last one is still writing."""
    old = Release(lab, FORMAT_0)
    each(lab, lambda node: switch(node, old))
    each(lab, write_disk)
    form(lab.nodes)
    oracle, writer = Oracle(DEVICE, blocks=256, qd=4), None
    for node in lab:
        if writer:
            writer.stop()
            oracle.verify(node)
        writer = oracle.write(node, pause=2000)
        writer.wait_acks(100)
        expect(f'role of {node.name}', node.status(VOLUME)['role'], 'leader')
    return oracle, writer


def convert_all(lab, nodes):
    each(nodes, lambda node: switch(node, Release(lab)))
    each(nodes, convert)


def is_whole(lab, oracle):
    """All three take part, have all data, and can lead."""
    all_ok(lab)
    for node in lab:
        oracle.verify(node)
        writer = oracle.write(node)
        writer.wait_acks(20)
        writer.stop()
    expect('write errors', oracle.errors, 0)
    oracle.verify(lab.node(1))
    caught_up(lab)
    down_all(lab)
    expect('data areas that differ', compare_data_areas(lab), [])


def stopped(lab):
    oracle, writer = old_cluster(lab)
    writer.stop()
    convert_all(lab, lab.nodes)
    n1 = lab.node(1)
    for commit in (FORMAT_0, FORMAT_1):
        switch(n1, Release(lab, commit))
        refuses_disk(n1)
    switch(n1, Release(lab))
    up_all(lab)
    is_whole(lab, oracle)


def power_cut(lab, keep):
    oracle, writer = old_cluster(lab)
    power_cycle(lab, writer, keep=keep)
    convert_all(lab, lab.nodes)
    up_all(lab)
    is_whole(lab, oracle)


def meet(lab, first):
    """One member is converted while the others go on.  It says why it cannot reach them."""
    oracle, writer = old_cluster(lab)
    writer.stop()
    others = [node for node in lab if node is not first]
    convert_all(lab, [first])
    seen = len(first.console())
    first.raftblk('up', first.device, check=False)
    lab.wait(lambda: ADVICE in first.raftblk('status', VOLUME, check=False).out, 60,
             'status to say what to do')
    lab.wait(lambda: ADVICE in first.console()[seen:], 60, 'the kernel to say what to do')
    oracle.verify(others[0])
    writer = oracle.write(others[0])
    writer.wait_acks(50)
    writer.stop()
    convert_all(lab, others)
    each(others, up)
    is_whole(lab, oracle)


def run(lab):
    lab.allow(rf'^raftblk0 \(vol0\): .*{ADVICE}')
    lab.say('stopped in order')
    stopped(lab)
    for keep in (None, 5):
        lab.say('stopped by a power cut')
        power_cut(lab, keep)
    for number in (1, 3):
        lab.say(f'n{number} is converted first, and meets the old members')
        meet(lab, lab.node(number))
