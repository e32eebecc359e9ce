# SPDX-License-Identifier: GPL-2.0
"""A refusal names its true cause, for people and for programs such as the CSI driver."""

import json

import _pool
from _common import expect

LAB = {'nodes': 1, 'disk': '128M', 'slow': 2}
TIMEOUT = 600

# Command, exit code, cause, and words.  The CSI driver of 0.3 looks for these words.
FOR_THE_DRIVER = (
    ('delete tank/none --yes', 1, 'not-found', "has no volume '"),
    ('detach tank/none', 1, 'not-found', "has no volume '"),
    ('snapshot delete tank/db@none', 1, 'not-found', 'there is no snapshot'),
    ('create tank/new --from tank/db@none', 1, 'not-found', 'there is no snapshot'),
    ('create tank/new --size 8M --copies 2', 1, 'no-room', 'machines for its copies'),
    ('delete tank/db --yes', 1, 'in-use', 'has snapshots'),
    ('detach tank/open', 1, 'in-use', 'the device is open'),
    ('delete tank/open --yes', 1, 'in-use', 'the device is open'),
    ('resize tank/db 100T', 1, 'out-of-range', 'cannot grow beyond'),
    # The driver would take not-found for a success.
    ('delete other/db --yes', 1, 'not-up', 'no pool'))
WHEN_FULL = (
    ('create tank/new --size 8M --copies 1', 1, 'no-room', 'has no room'),
    ('create tank/new --from tank/db@monday --copies 1', 1, 'no-room', 'has no room'),
    ('snapshot create tank/db@tuesday', 1, 'no-room', 'has no room'))
FOR_PEOPLE = (
    ('create tank/db --size 8M --copies 1', 1, 'exists', 'already'),
    ('transfer tank 9', 1, 'not-found', 'no voter'),
    ('snapshot create tank/db@02:00', 2, 'invalid', "a snapshot's name"),
    ('attach 10.0.0.1/24', 2, 'invalid', 'prefix length'),
    ('create tank/7 --size 8M', 2, 'invalid', 'a number'),
    ('set tank replace_after=2h', 2, 'invalid', 'replace-after'),
    ('attach db', 2, 'invalid', 'write tank/db'),
    ('status db', 1, 'not-up', 'write tank/db'),
    ('create new --size 8M', 2, 'invalid', 'write tank/new'))
# Each verb with its exit code, and each bad form of a name with its words
VERBS = (('create {} --size 8M', 2), ('delete {} --yes', 2), ('attach {}', 2), ('detach {}', 2),
         ('resize {} 16M', 2), ('snapshot list {}', 2), ('status {}', 1), ('verify {}', 1),
         ('set {} shared=no', 1), ('fence {} n1', 1), ('transfer {} n1', 1), ('down {}', 1),
         ('backup {} /tmp/backups', 1), ('rescue {} --yes', 1), ('wipe {} --yes', 1))
FORMS = (('tank/db@monday', 'names a snapshot'), ('tank/', 'is missing'), ('tank/büro', 'ASCII'))


def wrong(node, cases):
    for command, code, cause, words in cases:
        said = node.run(f'raftblk {command} --json', check=False, timeout=120)
        text, _, last = said.err.rstrip().rpartition('\n')
        if said.rc != code or json.loads(last)['cause'] != cause or words not in text:
            node.lab.say(f'{command}: exit code {said.rc}: {said.err}')
            yield command


def fill(lab, node):
    """Leave less room than the log of a clone needs."""
    mib = _pool.catalog(node)['machines'][0]['size'] * 96 // 100 >> 20
    node.run('DM_DISABLE_UDEV=1 lvm lvcreate --name filler -V 1G --thinpool vg/tank-thin && '
             f'dd if=/dev/zero of=/dev/vg/filler bs=1M count={mib} oflag=direct', timeout=300)
    lab.wait(lambda: _pool.catalog(node)['machines'][0]['used_percent'] >= 95, 90,
             'tend to report it', every=3)
    _pool.await_said(lab, node, 'so it gets no new copies')


def run(lab):
    n1 = _pool.form(lab, size='80M')
    for name in 'db', 'open':
        _pool.create(n1, name, *_pool.SMALL, '--copies', '1')
    n1.raftblk('snapshot', 'create', 'tank/db@monday', timeout=300)
    user = n1.spawn(f'exec 3<>{_pool.attach(n1, "open")}; echo open; exec cat')
    lab.wait(lambda: user.out, 60, 'the device to be open')
    names = [(verb.format(name), code, 'invalid', words)
             for verb, code in VERBS for name, words in FORMS
             if not (verb.startswith('backup') and '@' in name)]
    found = list(wrong(n1, [*FOR_THE_DRIVER, *FOR_PEOPLE, *names]))
    user.close_stdin()
    fill(lab, n1)
    expect('wrong refusals', [*found, *wrong(n1, WHEN_FULL)], [])
    n1.run('DM_DISABLE_UDEV=1 lvm lvremove --yes vg/filler', timeout=120)
    expect('the copies', _pool.copies(n1), ['db', 'open'])
    n1.run(r"printf '10.0.0.1 b\374ro\n' >/etc/hosts")
    expect('a host that is not UTF-8', 'b?ro' in n1.run('raftblk status --json').raw.decode())
