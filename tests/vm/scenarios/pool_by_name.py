# SPDX-License-Identifier: GPL-2.0
"""rescue and wipe take POOL/NAME, and destroy nothing else.  n2 has copies of an earlier pool."""

import re

import _pool
from _common import expect, refused
from _pool import POOL, SMALL, attach, create
from _pool_rescue import ROOT, check, write
from _shards import GROUP, logical_volumes

LAB = {'nodes': 2, 'disk': '256M', 'mem': 320}
TIMEOUT = 900
LONG = True


def path_of(node, name):
    found, = (one for one in logical_volumes(node) if re.fullmatch(f'{POOL}-{name}-.{{8}}', one))
    return f'/dev/{GROUP}/{found}'


def removed_by(node, command):
    before = set(logical_volumes(node))
    node.run(command, timeout=300)
    return {f'/dev/{GROUP}/{name}' for name in before - set(logical_volumes(node))}


def keep_those_in_use(node, old):
    refused(node, f'wipe {POOL}/web --yes --force', 'frees its copies by itself')
    refused(node, f'rescue {POOL}/web --yes', 'has a majority')
    node.raftblk('down', POOL, '--force', timeout=120)
    refused(node, f'wipe {POOL}/web --yes --force', 'frees its copies by itself')
    before = logical_volumes(node)
    for kind in '--pool', '--shards 1 --copies 1 --size 4M --log-size 4M':
        said = node.run(f'! raftblk create {POOL} --vg {GROUP} --addr {node.address} {kind}',
                        timeout=300)
        node.lab.say(said.err.strip())
    expect('what a failed create leaves', logical_volumes(node), before)
    node.run('mkdir /tmp/mute; echo "#!/bin/sh" >/tmp/mute/lvm; chmod +x /tmp/mute/lvm')
    said = node.run(f'PATH=/tmp/mute:$PATH raftblk wipe {old["web-uploads"]} --yes', check=False)
    expect('a report of LVM that says nothing is refused', 'cannot be understood' in said.err)


def wipe_without_pool(node, old):
    node.raftblk('wipe', ROOT, '--keep-copies', '--yes', timeout=300)
    node.run(f'dd if=/dev/zero of={old["torn"]} bs=8K count=1 conv=fsync')
    node.run(f'DM_DISABLE_UDEV=1 lvm vgchange --activate n {GROUP}', timeout=120)
    for name in f'{POOL}/we', f'{POOL}/uploads', f'{POOL}-web/uploads', 'other/web':
        refused(node, f'wipe {name} --yes', 'has no copy of')
    refused(node, f'wipe {POOL}/torn --yes --force', 'cannot be read')
    refused(node, f'wipe {POOL}/web', 'no terminal')
    wipe = f'cd /tmp; mkdir -p {POOL}/web; raftblk wipe {POOL}/web --yes'
    expect('what is wiped', removed_by(node, wipe), {old['web']})
    refused(node, f'wipe {POOL}/web --yes', 'has no copy of')


def beside_new_copies(n1, n2, old, oracle):
    for name in 'db', 'mail':
        create(n1, name, *SMALL, '--copies', '2')
    expect('what is wiped', removed_by(n2, f'raftblk wipe {POOL}/db --yes'), {old['db']})
    refused(n2, f'wipe {POOL}/db --yes', 'frees its copies by itself')
    refused(n2, f'rescue {POOL}/mail --force --yes', f'{old["mail"]}, left over')
    n2.raftblk('rescue', old['mail'], '--name', 'letters', '--yes', timeout=300)
    for name in 'mail', 'letters':
        said = n2.raftblk('rescue', f'{POOL}/{name}', '--dry-run', check=False, timeout=300)
        expect(f'{name} is found', 'has a majority' in said.err)
        expect('it is the renamed copy', old['mail'] in said.out, name == 'letters')
    n2.raftblk('rescue', f'{POOL}/web-uploads', '--yes', timeout=300)
    attach(n2, 'web-uploads')
    check(n2, 'web-uploads', oracle)


def wipe_namesake(node):
    """What the next boot has to know of the volume that is up stays."""
    tags = '/etc/raftblk/web-uploads.tags'
    node.run(f'set -e; export RAFTBLK_ALLOW_FILE=1; echo /dev/disk/by-label/web >{tags}; '
             'truncate -s 32M /tmp/old; raftblk create web-uploads /tmp/old --no-up --assume-zero '
             f'--log-size 4M --addr {node.address}; raftblk wipe /tmp/old --yes; test -e {tags}',
             timeout=120)


def spare_foreign_volume(node):
    own = f'/dev/{GROUP}/own'
    node.run(f'DM_DISABLE_UDEV=1 lvm lvcreate -V 4M -T {GROUP}/{POOL}-thin -n own && '
             f'echo precious | dd of={own} conv=fsync', timeout=120)
    node.raftblk('down', POOL, '--force', timeout=120)
    said = node.raftblk('wipe', ROOT, '--yes', timeout=300)
    expect('what is left', set(logical_volumes(node)), {'own', f'{POOL}-thin'})
    expect('its data', node.run(f'head -c 8 {own}').out, 'precious')
    expect('it says what goes', 'copies of volumes' in said.err)
    advice, = re.findall(r"'(lvremove .*?)'", said.out)
    node.run(f'DM_DISABLE_UDEV=1 lvm {advice} --yes', timeout=120)
    expect('what the advice leaves', logical_volumes(node), {})


def run(lab):
    n1, n2 = lab
    _pool.form(lab, [2])
    names = 'web', 'web-uploads', 'db', 'mail', 'torn'
    for name in names:
        create(n2, name, *SMALL, '--copies', '1')
    oracle = write(n2, 'web-uploads')
    old = {name: path_of(n2, name) for name in names}
    lab.say('copies of a pool that is up, or down')
    keep_those_in_use(n2, old)
    lab.say('copies of a pool that is gone')
    wipe_without_pool(n2, old)
    lab.say('a new pool has volumes of the same names')
    _pool.join(n2, _pool.form(lab, [1]))
    beside_new_copies(n1, n2, old, oracle)
    wipe_namesake(n2)
    lab.say('the thin pool has a logical volume of somebody else')
    spare_foreign_volume(n2)
