# SPDX-License-Identifier: GPL-2.0
"""A pool keeps a damaged copy, and believes no thin pool that has failed or was changed."""

import _pool
import _thin_faults
from _common import expect, refused
from _pool import POOL, attach, await_said, copies, create, down, tend_log
from _shards import GROUP, logical_volumes
from _thin_faults import drop_next_write, fail_commit, go_round, holds, write

LAB = {'nodes': 3, 'disk': '256M', 'mem': 320}
TIMEOUT = 1500
LONG = True
DEBUG = True

SIZE = ('--size', '16M', '--log-size', '4M')
THIN = f'{GROUP}-{POOL}--thin'


def path(node, name):
    return next(f'/dev/{GROUP}/{lv}' for lv in logical_volumes(node)
                if lv.startswith(f'{POOL}-{name}-'))


def device(node, name):
    return node.status(name)['device']


def await_rebuilt(lab, node, name, old_id):
    def rebuilt():
        found = node.raftblk('status', f'{POOL}/{name}', check=False)
        return not found.rc and old_id not in (
            member['id'] for member in node.status(f'{POOL}/{name}')['members'])
    lab.wait(rebuilt, 300, f'{node.name} to build its copy of {name} again', every=3)


def rescue_only_copy(node):
    refused(node, f'rescue {path(node, "one")} --yes', 'may have holes')
    node.raftblk('rescue', path(node, 'one'), '--yes', '--force', timeout=300)
    expect('the only copy has its data', holds(node, device(node, 'one'), 1, 'o'))


def superblocks_are_lost(lab, n1):
    old_id, one = n1.status('db')['node_id'], path(n1, 'one')
    down(n1)
    n1.run(f'dd if={one} of=/tmp/copy bs=64k iflag=direct conv=sparse', timeout=120)
    for copy in one, path(n1, 'db'):
        n1.run(f'dd if=/dev/zero of={copy} bs=8k count=1 oflag=direct')
    expect('up succeeds', n1.raftblk('up', POOL, check=False, timeout=300).rc == 0, False)
    expect('copies after up', copies(n1), ['db', 'one'])
    _pool.start_tend(n1)
    await_rebuilt(lab, n1, 'db', old_id)
    expect('the log has the ground', 'the other copies have admitted a new one' in tend_log(n1))
    await_said(lab, n1, 'has lost both superblocks')
    refused(n1, f'rescue {POOL}/one --yes --force', 'has lost both superblocks')
    expect('copies after tend', copies(n1), ['db', 'one'])
    down(n1)
    # A repair of the thin pool may drop all blocks.  Then the copy looks as if it was never made.
    n1.run(f'blkdiscard --force {one}')
    refused(n1, f'up {POOL}', 'has lost both superblocks')
    n1.raftblk('down', POOL, timeout=300)
    n1.run(f'dd if=/tmp/copy of={one} bs=64k oflag=direct conv=sparse,fsync', timeout=120)
    _pool.up(n1)
    expect('the only copy has its data', holds(n1, device(n1, 'one'), 1, 'o'))


def repair_crashes(lab, n1):
    """No tend runs, and nobody writes.  So only the tag shows that the thin pool has failed."""
    old_id = n1.status('db')['node_id']
    _pool.kill_tend(n1)
    fail_commit(n1, THIN)
    with _thin_faults.crashing_repair(n1):
        expect('the repair succeeds', _pool.repair_thin_pool(n1, up_fails=True), False)
    await_rebuilt(lab, n1, 'db', old_id)
    rescue_only_copy(n1)


def write_is_dropped(lab, n1):
    db, old_id = device(n1, 'db'), n1.status('db')['node_id']
    n1.raftblk('snapshot', 'create', f'{POOL}/one@before', timeout=300)
    go_round(n1, db)
    drop_next_write(lab, n1, f'{THIN}-tpool', f'{THIN}_tmeta', lambda: write(n1, db, 12, 'a'))
    await_said(lab, n1, 'has failed')
    expect('n1 reads the write', holds(n1, db, 12, 'a'))
    _pool.kill_tend(n1)
    _pool.repair_thin_pool(n1, up_fails=True)
    await_rebuilt(lab, n1, 'db', old_id)
    await_said(lab, n1, 'holes')
    rescue_only_copy(n1)
    lab.wait(lambda: 'holes' not in n1.raftblk('status', POOL, check=False, timeout=120).out, 20,
             'status to advise no second rescue', every=3)
    rollback = n1.raftblk('snapshot', 'rollback', f'{POOL}/one@before', check=False, timeout=300)
    lab.say(rollback.err)
    expect('a rollback to a suspect snapshot', rollback.rc, 1)
    expect('the volume has stayed', holds(n1, device(n1, 'one'), 1, 'o'))


def zeroing_ends(lab, n2):
    old_id = n2.status(f'{POOL}/db')['node_id']
    n2.run(f'DM_DISABLE_UDEV=1 lvm lvchange --zero n {GROUP}/{POOL}-thin', timeout=120)
    advice = f'lvchange --zero y {GROUP}/{POOL}-thin'
    await_said(lab, n2, advice)
    expect('copies', copies(n2), ['db'])
    n2.run(f'DM_DISABLE_UDEV=1 lvm {advice}', timeout=120)
    await_rebuilt(lab, n2, 'db', old_id)


def repair_goes_unseen(lab, n3):
    """As if thin_check had failed at boot.  Only what the repair leaves behind shows it."""
    old_id = n3.status(f'{POOL}/db')['node_id']
    _pool.kill_tend(n3)
    _pool.repair_thin_pool(n3)
    await_rebuilt(lab, n3, 'db', old_id)
    new_id = n3.status(f'{POOL}/db')['node_id']
    down(n3)
    _pool.up(n3)
    expect('the same repair counts twice', n3.status(f'{POOL}/db')['node_id'], new_id)


def await_good_copies(lab, node, wanted):
    lab.wait(lambda: wanted == {volume['name']: volume['good_copies']
                                for volume in (_pool.catalog(node) or {}).get('volumes', [])},
             120, f'status on {node.name} to count these good copies: {wanted}', every=3)


def thin_pool_is_needed(lab, n1):
    """The manual lets a thin pool be removed only if each volume has good copies elsewhere."""
    down(n1)
    await_good_copies(lab, lab.node(2), {'db': 2, 'one': 0})
    _pool.up(n1)


def thin_pool_is_removed(lab, n3):
    """recovery-thin.md advises this if the repair fails."""
    old_id = n3.status(f'{POOL}/db')['node_id']
    down(n3)
    await_good_copies(lab, lab.node(2), {'db': 2, 'one': 1})
    n3.run(f'DM_DISABLE_UDEV=1 lvm lvremove --yes {GROUP}/{POOL}-thin; : >/tmp/tend.log',
           timeout=120)
    _pool.up(n3)
    await_rebuilt(lab, n3, 'db', old_id)
    expect('tend has missed its new thin pool', 'has no thin pool' in tend_log(n3), False)


def run(lab):
    n1, n2, n3 = lab
    lab.allow(*_thin_faults.SAYS)
    _pool.form(lab)
    create(n1, 'db', *SIZE)
    create(n1, 'one', *SIZE, '--copies', '1')
    write(n1, attach(n1, 'db'), 1, 'd')
    write(n1, attach(n1, 'one'), 1, 'o')
    for step, node in ((superblocks_are_lost, n1), (repair_crashes, n1), (write_is_dropped, n1),
                       (zeroing_ends, n2), (repair_goes_unseen, n3), (thin_pool_is_needed, n1),
                       (thin_pool_is_removed, n3)):
        lab.say(step.__name__.replace('_', ' '))
        step(lab, node)
    for node in lab:
        db = attach(node, 'db')
        expect(f'the data on {node.name}', holds(node, db, 12, 'a'))
        node.raftblk('verify', f'{POOL}/db', '--if-leader', timeout=300)
