# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: the faults that need more than three machines.  The victim writes to db."""

import contextlib
import os

import _pool
from _common import expect
from _pool import POOL
from _snapshots import listed


def other_machine(r):
    return next(node for node in r.site.nodes if node is not r.victim)


def machine_ids(nodes):
    """A spare has a new one each time, and so has a machine with a new root."""
    return sorted(node.status(POOL)['node_id'] for node in nodes)


def voters(r):
    return _pool.voters(other_machine(r), 'db', ('voter', 'witness'))


def expect_voters(r, nodes):
    expect('the machines that vote for db', voters(r), machine_ids(nodes))


def without_victim(r, spare):
    return {*r.site.nodes, spare} - {r.victim}


@contextlib.contextmanager
def spares(r, count, options=()):
    """They join with blank disks.  At the end they give their copies back, and are removed."""
    nodes, member = r.site.spares[:count], other_machine(r)
    for node in nodes:
        node.disks[0].create(r.lab.about['disk'])
        node.start()
    _pool.prepare(r.lab, nodes)
    for node in nodes:
        _pool.join(node, member, *options)
    r.lab.wait(lambda: all(machine['size'] or machine['witness']
                           for machine in _pool.catalog(member)['machines']), 30,
               'the spares to report their room', every=3)
    r.write_on_victim()
    yield nodes
    r.admin.mend()
    for node in nodes:
        r.admin.type(member, f'raftblk balance {POOL} --drain {node.name}')
        r.admin.type(member, f'raftblk member remove {POOL} {node.name} --yes')
        node.kill()
    expect_voters(r, r.site.nodes)


def spare_like_victim(r):
    return spares(r, 1, ('--role', 'witness') if r.hits_witness else ())


def await_replacement(r, spare):
    member, wanted = other_machine(r), machine_ids(without_victim(r, spare))
    r.admin.type(member, f'raftblk set {POOL} replace-after=10s')
    r.lab.wait(lambda: voters(r) == wanted, 40, 'the copy to be replaced', every=5)
    r.admin.type(member, f'raftblk set {POOL} replace-after=2h')
    expect('status names the victim', r.victim.name in r.admin.look(member))


def disk_dies(r):
    """It works again after a restart, as if its controller had failed."""
    with spare_like_victim(r) as (spare,):
        r.get_busy()
        r.victim.disks[0].ask(f'fail 0 {os.path.getsize(r.victim.disk_path)} rwf')
        await_replacement(r, spare)
        r.db_goes_on()
        r.read()
        if not r.hits_witness:
            r.end_writers()
        r.site.keep_system(r.victim)
        r.cut([r.victim])


def cut_off(r):
    with spare_like_victim(r) as (spare,):
        r.get_busy()
        r.lab.partition([node.number for node in without_victim(r, spare)])
        await_replacement(r, spare)
        r.lab.heal()
        r.db_goes_on()


def order(r, command):
    """A job begins after the order, because a snapshot that is being taken holds the copies."""
    node = r.random.choice(r.site.nodes)
    r.start_writers()
    r.lab.say(f'{node.name}# {command}')
    running = node.spawn(command)
    r.lab.wait(lambda: running.ended() or len(_pool.places(node)['db']) > len(r.site.servers), 30,
               'the order', every=2)
    r.perhaps_start_job()
    running.wait(300 * r.lab.patience(), check=True)
    r.db_goes_on()
    r.admin.mend()


def release_copy(r):
    """placement.md: a copy stays on the last machine that has one of its snapshots."""
    state, victim = r.site.state, machine_ids([r.victim])
    if state.snapshot and set(listed(r.victim)[f'db@{state.snapshot[0]}']) <= set(victim):
        r.admin.type(r.victim, f'raftblk snapshot delete {POOL}/db@{state.snapshot[0]}')
        state.snapshot = ()


def copy_moves(r):
    release_copy(r)
    with spare_like_victim(r) as (spare,):
        order(r, f'raftblk balance {POOL}/db --from {r.victim.name} --to {spare.name}')
        expect_voters(r, without_victim(r, spare))
        r.read()
        r.admin.type(spare, f'raftblk balance {POOL}/db --from {spare.name} --to {r.victim.name}')
        expect_voters(r, r.site.nodes)


def count_changes(r):
    """The spares have not attached db, so their copies go.  A witness leaves, and comes back."""
    servers = r.site.servers
    with spares(r, 1 if r.site.witness else 2) as nodes:
        order(r, f'raftblk set {POOL}/db copies={len(servers + nodes)}')
        expect_voters(r, servers + nodes)
        r.admin.type(r.victim, f'raftblk set {POOL}/db copies={len(servers)} --yes')
        if r.site.witness:
            r.admin.mend()
        expect_voters(r, r.site.nodes)
