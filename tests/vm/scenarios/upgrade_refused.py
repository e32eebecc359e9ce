# SPDX-License-Identifier: GPL-2.0
"""What each release may do with a volume before and after its upgrade, and what is refused."""

from rblab.agent import TERMINAL
from rblab.oracle import Oracle
from rblab.release import Release, releases

from _common import DEVICE, REMOVED_SAYS, VOLUME, each, expect, finish, members, opens, up
from _release import all_ok, down_all, form, join, read_disk, refuses_disk, switch, write_disk
from _upgrade import BEFORE_FEATURE, FEATURE, features, has_feature, is_marked, refuses_upgrade

LAB = {'nodes': 3, 'disk': '24M'}
TIMEOUT = 1200
LONG = True

LONG_JOB = 'lock', VOLUME, 'job', '--grace', '1m', '--', 'true'
TURNED_AWAY = rf'refused a machine that wants to join, because it lacks features .*{FEATURE}'
TOO_NEW = r'^raftblk: /dev/vda: this disk needs a feature \(0x\w+\) of raftblk [\d.]+; install that'


def written(node):
    oracle = Oracle(DEVICE, blocks=256)
    writer = oracle.write(node)
    writer.wait_acks(200)
    writer.stop()
    expect('write errors', writer.errors, 0)
    return oracle


def on_terminal(node, *words, answer=None):
    command = node.spawn(['raftblk', *words], TERMINAL)
    if answer:
        node.lab.wait(lambda: command.out, 60, 'the question')
        command.write(answer, 60)
    return command.wait(60 * node.lab.patience())


def cannot_join(node, first):
    """The machine is turned away, and neither its disk nor the volume changes."""
    disk, before = read_disk(node), members(first)
    said = join(node, first, check=False)
    print(f'# {node.name}: {said.err.strip()}', flush=True)
    expect('join fails', said.rc != 0)
    expect('members', members(first), before)
    expect('its disk is unchanged', read_disk(node) == disk)


def start_over(lab):
    each(lab, lambda node: node.unload())
    each(lab, write_disk)


def new_tool_old_module(lab, old, new):
    n1, n2, n3 = lab
    each(lab, new.install_tool)
    each(lab, old.install_module)
    form([n1, n2])
    oracle = written(n1)
    down_all([n2])
    up(n2)
    all_ok([n1, n2])
    before = features(n1)
    expect('the newest feature is on', FEATURE in (before or []), False)
    said = n1.raftblk('upgrade', VOLUME, check=False)
    print(f'# {n1.name}: {(said.out + said.err).strip()}', flush=True)
    # A module that knows of features has all of its own, so nothing is to be done.
    expect('exit code of upgrade', said.rc, 1 if before is None else 0)
    expect('features', features(n1), before)
    oracle.verify(n2)
    return before


def new_volume(lab, old, new):
    n1, n2, n3 = lab
    each([n1, n2], new.install)
    form([n1, n2])
    has_feature([n1, n2])
    switch(n3, old)
    cannot_join(n3, n1)
    new.install_tool(n3)
    cannot_join(n3, n1)


def compatible_volume(lab, old, new, version, has):
    n1, n2, n3 = lab
    old.install(n3)
    form(lab.nodes, '--compat', version)
    expect('features', [features(node) for node in lab], [has or [], has or [], has])
    oracle = written(n3)
    oracle.verify(n1)
    for node in (n1, n2):
        refuses_upgrade(node, because=n3)
    said = n1.raftblk(*LONG_JOB, check=False)
    expect(f'a long job gets {said.err!r}', (said.rc, 'raftblk upgrade' in said.err),
           (0, False) if 'grace' in (has or []) else (1, True))
    switch(n3, new)
    up(n3)
    all_ok(lab)

    lab.say('a member is away')
    down_all([n2])
    lab.wait(lambda: any('away' in one for one in n1.status(VOLUME)['members']), 60,
             'n2 to be away')
    refuses_upgrade(n1, because=n2)
    up(n2)
    all_ok(lab)

    lab.say('at a terminal it asks')
    said = on_terminal(n1, 'upgrade', VOLUME, answer='no\n')
    expect(f'upgrade fails, and says {said.out!r}', said.rc != 0)
    expect('disks that are marked', any(is_marked(node) for node in lab), False)
    said = on_terminal(n1, 'upgrade', VOLUME, '--yes')
    expect(f'exit code of upgrade, which says {said.out!r}', said.rc, 0)
    has_feature(lab)
    n1.raftblk(*LONG_JOB)
    return oracle


def old_module_after(lab, old, new):
    n3 = lab.node(3)
    switch(n3, old)
    refuses_disk(n3)
    new.install_tool(n3)
    refuses_disk(n3)
    switch(n3, new)
    up(n3)
    all_ok(lab)


def old_tool_after(lab, old, new, knows_keys):
    n1, n2, n3 = lab
    old.install_tool(n3)
    all_ok([n3])
    said = n3.raftblk('set', VOLUME, 'io-timeout=90s', check=False)
    # A volume with keys refuses the handshake of 0.1, so that tool cannot ask the leader.
    expect(f'exit code of set, which says {said.err!r}', said.rc, 0 if knows_keys else 1)
    expect('it says what to install', 'Install the same version' in said.err, not knows_keys)
    expect('io_timeout', n3.status(VOLUME)['io_timeout'], 90000)
    down_all([n3])
    expect('volumes that are up', n3.status(), [])
    up(n3)
    all_ok(lab)

    expect('n1 opens', opens(n1).rc, 0)
    down_all([n3])
    n1.raftblk('member', 'remove', VOLUME, '3')
    lab.wait(lambda: set(members(n1)) == {1, 2}, 60, 'n3 to be removed')
    write_disk(n3)
    cannot_join(n3, n1)
    new.install_tool(n3)
    join(n3, n1)
    expect('features of the new member', FEATURE in features(n3))
    expect('its disk is marked', is_marked(n3))


def token_lasts(lab):
    """Without the feature "keys", a token outlives the removal of a member, as in release 0.1."""
    n1, n2, _ = lab
    each(lab, Release(lab).install)
    form([n1, n2], '--compat', '0.1')
    token = n1.raftblk('token', VOLUME).out.strip()
    n1.raftblk('member', 'remove', VOLUME, '2')
    lab.wait(lambda: set(members(n1)) == {1}, 60, 'n2 to be removed')
    lab.node(3).load()
    join(lab.node(3), n1, token=token)


def meets_today(lab, release):
    both = Release(lab, release.commit), Release(lab)
    lab.say('the new tool with the old module')
    has = new_tool_old_module(lab, *both)
    start_over(lab)
    lab.say('a new volume has all features')
    new_volume(lab, *both)
    start_over(lab)
    lab.say('create --compat')
    oracle = compatible_volume(lab, *both, release.version, has)
    lab.say('the old module after the upgrade')
    old_module_after(lab, *both)
    lab.say('the old tool after the upgrade')
    old_tool_after(lab, *both, knows_keys='keys' in (has or []))
    oracle.verify(lab.node(3))


def run(lab):
    lab.allow(TURNED_AWAY, TOO_NEW, *REMOVED_SAYS)
    lab.say('a token of a volume for release 0.1')
    token_lasts(lab)
    for release in reversed(releases.COMPATIBLE):
        if release.format > BEFORE_FEATURE.format:      # it has all features, so nothing is refused
            continue
        start_over(lab)
        lab.say(f'release {release.version}')
        meets_today(lab, release)
    finish(lab)
