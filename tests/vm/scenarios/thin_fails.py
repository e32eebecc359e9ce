# SPDX-License-Identifier: GPL-2.0
"""The thin pool below a plain member drops a write, or stops zeroing.  The member stops."""

from rblab import thin

import _shards
import _thin_faults
from _common import DEVICE, VOLUME, await_ok, caught_up, expect, refused, up
from _page import commands, type_on
from _shards import GROUP, logical_volumes
from _thin_faults import drop_next_write, go_round, holds, write

LAB = {'nodes': 3, 'disk': '128M'}
TIMEOUT = 600
LONG = True
DEBUG = True

PAGE = 'recovery-thin.md'
THIN = f'/dev/{GROUP}/{VOLUME}'


def lvm(node, words):
    node.run(f'DM_DISABLE_UDEV=1 lvm {words}', timeout=120)


def form(lab):
    n1, n2, n3 = lab
    lab.load()
    _shards.make_groups([n1])
    thin.install(n1)
    lvm(n1, f'lvcreate --yes --type thin-pool --size 64M --poolmetadatasize 4M --name thin {GROUP}')
    lvm(n1, f'lvcreate --thinpool thin --virtualsize 64M --name {VOLUME} {GROUP}')
    n1.raftblk('create', VOLUME, THIN, '--addr', n1.address, '--size', '32M', '--log-size', '4M')
    token = n1.raftblk('token', VOLUME).out.strip()
    for node in n2, n3:
        node.raftblk('join', n1.address, node.device, '--addr', node.address, '--token', token)
    caught_up(lab)


def await_stop(lab, node):
    lab.wait(lambda: node.status(VOLUME)['fault'], 60, f'{node.name} to stop')


def status_names_page(node):
    said = node.raftblk('status', VOLUME, check=False).out
    expect(f'status names the page, in {said!r}', PAGE in said)


def zeroing_ends_while_down(n1):
    n1.raftblk('down', VOLUME)
    lvm(n1, f'lvchange --zero n {GROUP}/thin')
    refused(n1, f'up {THIN}', 'no longer zeroes new blocks')
    lvm(n1, f'lvchange --zero y {GROUP}/thin')
    up(n1, THIN)
    await_ok(n1)


def only_thin_pool_is_active(n1):
    """The thin pool's own device begins with the member's first chunk, but it is no member."""
    n1.raftblk('down', VOLUME)
    lvm(n1, f'lvchange -an {GROUP}/{VOLUME}')
    refused(n1, f'up {VOLUME}', 'no member of volume')
    lvm(n1, f'lvchange -ay {GROUP}/{VOLUME}')
    n1.raftblk('up', VOLUME, '--force', '--yes')
    await_ok(n1)


def write_is_dropped(lab):
    """No tend runs, so only the module can notice."""
    n1, n2, _ = lab
    go_round(n1, DEVICE)
    drop_next_write(lab, n1, f'{GROUP}-thin-tpool', f'{GROUP}-thin_tmeta',
                    lambda: write(n1, DEVICE, 20, 'a'))
    await_stop(lab, n1)
    expect('n1 reads the write', holds(n1, DEVICE, 20, 'a'))
    expect('n2 reads the write', holds(n2, DEVICE, 20, 'a'))
    status_names_page(n1)


def repair(lab, while_down=lambda: None):
    """The page says to go on if thin_repair crashes.  Return False then."""
    n1, n2, _ = lab
    old_id = n1.status(VOLUME)['node_id']
    down, *lines, join = (command for _, command in commands('Replace the member', PAGE))
    # A thin pool that fails all I/O takes no mark.  Then only the repair leaves a trace.
    marked = _thin_faults.thin_state(n1, f'{GROUP}-thin') != ['Fail']
    type_on(n1, down, timeout=300)
    while_down()
    repaired = _thin_faults.type_repair(n1, lines, timeout=300)
    if marked or repaired:
        refused(n1, f'up {THIN}', 'may have lost data')
    join = join.replace('--replace 1', f'--replace {old_id}')
    type_on(n1, f'{join} --token {n2.raftblk("token", VOLUME).out.strip()}', timeout=300)
    await_ok(n1, 120)
    expect('n1 reads its own disk', n1.status(VOLUME)['diskless'], False)
    expect('the write is there', holds(n1, DEVICE, 20, 'a'))
    return repaired


def repair_crashes(lab):
    n1 = lab.node(1)
    _thin_faults.fail_commit(n1, f'{GROUP}-thin')
    write(n1, DEVICE, 22, 'c')
    await_stop(lab, n1)
    with _thin_faults.crashing_repair(n1):
        expect('the repair succeeds', repair(lab), False)
    expect('the last write is there', holds(n1, DEVICE, 22, 'c'))


def all_io_fails(lab):
    """In this mode, the device mapper does not say which thin pool a device is in."""
    n1 = lab.node(1)
    _thin_faults.fail_commit(n1, f'{GROUP}-thin', whole=True)
    write(n1, DEVICE, 23, 'd')
    await_stop(lab, n1)
    status_names_page(n1)
    tend = n1.spawn(f'raftblk tend {VOLUME}')
    lab.sleep(2)

    def while_down():
        expect('the exit code of tend', tend.wait(120).rc, 0)
        refused(n1, f'up {THIN}', PAGE)
        refused(n1, f'up {VOLUME}', PAGE)

    repair(lab, while_down)
    expect('the last write is there', holds(n1, DEVICE, 23, 'd'))


def zeroing_ends_while_up(lab):
    n1, n2, n3 = lab
    tend = n1.spawn(f'raftblk tend {VOLUME}')
    write(n1, DEVICE, 21, 'b')
    lvm(n1, f'lvextend --size +4M {GROUP}/thin')
    lab.sleep(2)
    expect('a harmless change stops the member', n1.status(VOLUME)['fault'], 0)
    lvm(n1, f'lvchange --zero n {GROUP}/thin')
    await_stop(lab, n1)
    n1.raftblk('down', VOLUME)
    tend.wait(120)
    lvm(n1, f'lvchange --zero y {GROUP}/thin')
    refused(n1, f'up {THIN}', 'may have lost data')

    lab.say('it is the last copy')
    for node in n2, n3:
        node.raftblk('down', VOLUME)
    refused(n1, f'rescue {THIN} --yes', 'may have holes')
    n1.raftblk('rescue', THIN, '--yes', '--force', timeout=120)
    expect('the data is there', holds(n1, DEVICE, 20, 'a') and holds(n1, DEVICE, 21, 'b'))


def repair_while_down(n1):
    """As if thin_check had failed at boot.  The first repair is older than this member."""
    n1.raftblk('down', VOLUME)
    lvm(n1, f'lvcreate --size 4M --name thinner_meta0 {GROUP}')
    refused(n1, f'rescue {THIN} --yes', 'nothing has to be rescued')
    up(n1, THIN)
    before = set(logical_volumes(n1))
    for _, command in commands('Replace the member', PAGE)[:-1]:
        type_on(n1, command, timeout=300)
    for verb in 'rescue', 'release', f'clone --addr {n1.address}':
        refused(n1, f'{verb} {THIN} --yes', 'may have holes')
    said = n1.raftblk('rescue', THIN, '--dry-run', check=False).out
    expect(f'a dry run names the holes, in {said!r}', 'thin pool has dropped' in said)
    refused(n1, f'up {THIN}', 'its thin pool was repaired')
    old_metadata, = set(logical_volumes(n1)) - before
    lvm(n1, f'lvremove --yes {GROUP}/{old_metadata}')
    refused(n1, f'up {THIN}', 'may have lost data')


def run(lab):
    lab.allow(*_thin_faults.SAYS, *_shards.REMOVED_SAYS, r'starts on /dev/mapper/')
    form(lab)
    zeroing_ends_while_down(lab.node(1))
    only_thin_pool_is_active(lab.node(1))
    write_is_dropped(lab)
    repair(lab)
    repair_crashes(lab)
    all_io_fails(lab)
    zeroing_ends_while_up(lab)
    repair_while_down(lab.node(1))
