# SPDX-License-Identifier: GPL-2.0
"""The plugin for Proxmox, with QEMU 10: migration, lost nodes, snapshots, templates, containers.

Each story makes Proxmox's calls in Proxmox's order.  STORIES in the environment chooses some.
"""

import os

import _pool
from _common import each, expect, refused
from _pool import POOL
from _proxmox import GuestEnded, form, new_disk
from _service import LOST_SAYS
from storage import ID, dies

LAB = {'nodes': 3, 'disk': '1G', 'systemd': [1, 2, 3], 'suite': 'trixie', 'slow': 2, 'mem': 512,
       'packages': ['qemu-system-x86', 'perl', 'tar', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot']}
TIMEOUT = 3600
LONG = True
VARIANTS = {
    'proxmox_witness': {
        'TITLE': 'One of two nodes of Proxmox dies, and the witness lets the other run its guest.',
        'LAB': {'systemd': [1, 2]},
        'ARGS': {'stories': 'node_dies node_away'}},
}


def is_clean(host, *disks):
    """The pool has these volumes and no others, no snapshot, and nothing is shared."""
    node = host.node
    expect('volumes', sorted(one['name'] for one in _pool.catalog(node)['volumes']
                             if one['state'] != 'deleted'), sorted(disks))
    expect('snapshots', node.raftblk('snapshot', 'list', POOL, '--json'), [])
    expect('shared devices', [one['name'] for one in node.status() if one['shared']], [])
    expect('warnings', host.pve.warnings, [])


def checksum(host, disk):
    host.pve.activate_volume(disk)
    return host.node.run(f'dd if={host.pve.path(disk)} iflag=direct bs=1M count=2 | md5sum').out


def cannot_start(host, disk):
    try:
        host.start(disk)
    except GuestEnded as error:
        expect(f'{error} says that the disk is busy', 'busy' in str(error))
    else:
        raise AssertionError('the guest has started twice')


def migrate(n1, n2, n3, disk):
    n1.start(disk)
    n1.guest.writes_on(n1.node)
    n1.migrate(disk, n2)
    is_clean(n2, disk)
    cannot_start(n3, disk)
    n2.guest.writes_on(n2.node)

    n1.node.lab.say('a migration is broken off')
    n1.start(disk, source=n2)
    dies('', n3.pve.activate_volume, disk)
    n1.stop(disk, wait=False)
    n2.guest.writes_on(n2.node)
    is_clean(n1, disk)

    n1.node.lab.say('a disk in use is not freed, and its idle nodes stay able to run it')
    refused(n3.node, f'delete {POOL}/{disk} --yes', 'give --detach')
    dies('in use on n2', n3.pve.free_image, disk)
    dies('in use', n3.pve.create_base, disk)
    n2.migrate(disk, n1)
    n1.stop(disk)


def migrate_with_cache(n1, n2, _, disk):
    def caches(host):
        device = host.node.status(f'{POOL}/{disk}')
        queue = host.node.run(f'cat /sys/block/raftblk{device["minor"]}/queue/write_cache').out
        return (device['cache'], device['shared'], queue) == ('writeback', False, 'write back\n')

    for host in n1, n2:
        host.pve.config['raftblk-cache'] = 'writeback'
    n1.start(disk)
    n1.guest.writes_on(n1.node)
    expect('the cache before', caches(n1))
    n1.migrate(disk, n2)
    expect('the cache afterwards', caches(n2))
    n2.stop(disk)
    n1.pve.config['raftblk-cache'] = 'writethrough'
    n1.pve.activate_volume(disk)
    expect('the cache at the end', caches(n1), False)
    for host in n1, n2:
        del host.pve.config['raftblk-cache']


def node_away(n1, n2, n3, _):
    """The node with a view's only copy is away.  With two nodes, n3 is n2."""
    def fill(host, word):
        host.pve.activate_volume(disk)
        host.node.run(f'dd of={host.pve.path(disk)} conv=fsync', input=word)

    def read(host, snapshot=None):
        host.pve.activate_volume(disk, snapshot)
        return host.node.run(f'head -c 3 {host.pve.path(disk, snapshot)}', timeout=60).out

    lab, disk = n1.node.lab, n1.pve.alloc_image(103, 'raw', None, 4096)
    fill(n1, 'one')
    n1.pve.volume_snapshot(disk, 'one')
    for host in n1, n2, n3:
        expect('the view', read(host, 'one'), 'one')
    view = os.path.basename(n1.pve.path(disk, 'one'))
    holder, = _pool.places(n1.node)[view]
    away = next(host for host in (n1, n2, n3) if host.node.number == holder)
    here = n2 if away is n1 else n1
    away.dies()
    _pool.await_said(lab, here.node, 'Proxmox replaces it')
    lab.wait(lambda: not here.node.status(f'{POOL}/{view}')['quorum'], 60, 'the view to stop')
    lab.wait(lambda: {one['state'] for one in here.node.status()} == {'degraded'}, 60,
             'no more than DEGRADED', every=2)
    expect('the new view', read(here, 'one'), 'one')

    fill(here, 'two')
    here.pve.volume_snapshot(disk, 'two')
    fill(here, 'end')
    here.pve.volume_rollback_is_possible(disk, 'two', [])
    here.pve.volume_snapshot_rollback(disk, 'two')
    expect('the disk', read(here), 'two')
    away.returns(disk)
    expect('the disk and the view there', (read(away), read(away, 'one')), ('two', 'one'))
    here.pve.free_image(disk)


def node_dies(n1, n2, n3, disk):
    """With two nodes, n3 is n2."""
    n1.start(disk)
    n1.guest.writes_on(n1.node)
    n2.start(disk, source=n1)
    n1.dies()
    n2.stop(disk, wait=n3 is n2)
    n3.start(disk)
    n3.guest.writes_on(n3.node)
    spare = n3.pve.alloc_image(101, 'raw', None, 4096)
    n1.returns(spare)
    n3.stop(disk)
    n1.pve.free_image(spare)


def node_reboots(n1, n2, _, __):
    """The guest needs longer to shut down than `down --unmount` would wait for it."""
    disk = n1.pve.alloc_image(102, 'raw', None, 4096)
    n1.pve.activate_volume(disk)
    path = n1.pve.path(disk)
    n1.node.run(['systemd-run', '--unit=pve-guests', '-p', 'KillMode=mixed', 'sh', '-c',
                 f'exec 3<>{path}; trap "sleep 15; echo last >&3; sync {path}; exit" TERM; '
                 'touch /run/open; sleep 1d & wait'])
    n1.node.run('until [ -e /run/open ]; do sleep 1; done')
    n1.node.reboot(120)
    n1.boot()
    n1.pve.activate_volume(disk)
    expect("the guest's last write", n1.node.run(f'head -c 4 {path}').out, 'last')
    _pool.await_ok(n1.node.lab, n1.node)
    n2.pve.free_image(disk)


def snapshot_and_rollback(n1, n2, _, disk):
    n1.start(disk)
    n1.guest.writes_on(n1.node)
    state = n1.pve.alloc_image(100, 'raw', 'vm-100-state-before_the_next_upgrade', 16 << 10)
    n1.pve.activate_volume(state)
    n1.qemu.write(f'migrate -d "exec:dd of={n1.pve.path(state)} bs=1M conv=fsync status=none"\n')
    n1.ask('info status', 'postmigrate')
    n1.pve.volume_snapshot(disk, 'before_the_next_upgrade')
    then = checksum(n1, disk)
    n1.pve.deactivate_volume(state)
    n1.qemu.write('cont\n')
    n1.guest.writes_on(n1.node)
    n1.pve.volume_resize(disk, 40 << 20, 1)
    expect('its size', n1.node.run(['blockdev', '--getsize64', n1.pve.path(disk)]).out,
           f'{40 << 20}\n')
    dies('in use', n2.pve.free_image, disk)
    n1.pve.volume_rollback_is_possible(disk, 'before_the_next_upgrade', [])
    n1.stop(disk)
    n1.guest.check(n1.node, disk)
    n1.pve.volume_snapshot_rollback(disk, 'before_the_next_upgrade')
    expect('the disk', checksum(n2, disk), then)
    n1.guest.forget()
    n1.pve.activate_volume(state)
    n1.start(disk, state=n1.pve.path(state))
    n1.guest.writes_on(n1.node)
    n1.stop(disk)
    n2.pve.volume_snapshot_delete(disk, 'before_the_next_upgrade')
    n2.pve.free_image(state)


def container(n1, n2, _, __):
    root = n1.pve.alloc_image(200, 'raw', None, 16 << 10)
    n1.pve.activate_volume(root)
    n1.node.run(f'mkfs.ext4 -q {n1.pve.path(root)} && mount {n1.pve.path(root)} /mnt && '
                'echo kept >/mnt/file && sync -f /mnt', timeout=120)
    if n1.pve.call('volume_snapshot_needs_fsfreeze'):
        n1.node.run('fsfreeze -f /mnt')
    n1.pve.volume_snapshot(root, 'vzdump')
    n1.node.run('fsfreeze -u /mnt; echo later >/mnt/file && sync -f /mnt')
    n1.pve.activate_volume(root, 'vzdump')
    expect('what the backup reads', n1.node.run(
        f'mount -o ro,noload {n1.pve.path(root, "vzdump")} /srv && cat /srv/file && umount /srv'
    ).out, 'kept\n')
    n1.pve.volume_snapshot_delete(root, 'vzdump')
    n1.node.run('umount /mnt')
    n2.pve.free_image(root)


def template(n1, n2, n3, disk):
    before, clones = checksum(n1, disk), []
    base = n1.pve.create_base(disk)
    each([n1, n2, n3, n2.second(), n3.second()],
         lambda host: clones.append(host.pve.clone_image(base, 101)))
    expect('the clones', sorted(clones), [f'vm-101-disk-{number}' for number in range(5)])
    n2.pve.free_image(base)
    for clone in clones[1:]:
        expect(clone, checksum(n3, clone), before)
        n3.pve.free_image(clone)
    expect('the new name', n2.pve.rename_volume(clones[0], 100, disk), f'{ID}:{disk}')
    expect('the renamed disk', checksum(n1, disk), before)


def no_majority(n1, n2, n3, _):
    """The guest's volume group has the name of the host's."""
    lab = n1.node.lab
    disk = n1.pve.alloc_image(300, 'raw', None, 16 << 10)
    n1.pve.activate_volume(disk)
    path = n1.pve.path(disk)
    n1.node.run(['vgcreate', '--devices', path, '--config',
                 'devices { dir = "/srv" global_filter = "a/.*/" }', _pool.GROUP, path])
    holder = n1.node.spawn(f'exec 3<>{path}; echo open; cat')
    holder.read(600)
    lab.partition([2, 3])
    lab.wait(lambda: not n1.node.status(POOL)['quorum'], 60, 'the loss to show')
    expect('status', n1.pve.status(scalar=False), [0, 0, 0, 0])
    expect('it says why', 'is inactive: no majority' in n1.pve.warnings.pop())
    expect('volume groups', n1.node.run('lvs >/dev/null && vgs --noheadings -o name').out.split(),
           [_pool.GROUP])
    lab.heal()
    holder.close_stdin()
    _pool.await_ok(lab, n1.node)
    expect('the storage is active', n1.pve.status(scalar=False)[3], 1)
    n1.pve.free_image(disk)


STORIES = (migrate, migrate_with_cache, node_dies, node_away, node_reboots, snapshot_and_rollback,
           container, template, no_majority)


def run(lab, stories=None):
    lab.allow(*LOST_SAYS)
    hosts = form(lab)
    first = hosts[0]
    expect('QEMU', first.node.run('qemu-system-x86_64 --version').out.split()[3][:3], '10.')
    disk = new_disk(first, 100)
    for story in STORIES:
        if story.__name__ in (stories or os.environ.get('STORIES', story.__name__)).split():
            lab.say(story.__name__.replace('_', ' '))
            story(first, hosts[1], hosts[-1], disk)
            first.pve.activate_volume(disk)
            if first.guest.confirmed():
                first.guest.check(first.node, disk)
            is_clean(first, disk)
    first.pve.free_image(disk)
    is_clean(first)
