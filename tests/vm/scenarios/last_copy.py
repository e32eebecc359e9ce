# SPDX-License-Identifier: GPL-2.0
"""Documentation/recovery.md is followed word for word: one copy is left, and an old one returns."""

from _common import DEVICE, VOLUME, caught_up, expect, form, join_words, members, up, voters
from _page import commands
from _recovery import PAGE, files_are_there, type_adapted, write_file

LAB = {'nodes': 3, 'disk': '48M', 'mem': 256}
TIMEOUT = 900


def one_is_left(lab):
    n1, n2, n3 = lab
    section = commands('One copy is left', PAGE)
    expect('steps', [text.split()[0] for _, text in section],
           ['raftblk', 'umount', 'raftblk', 'raftblk', 'fsck', 'mount', 'raftblk'])
    lab.say('n3 is gone, and n1 believes to be alone, but is not')
    lab.allow(r'.*raftblk0.*', r'.*EXT4-fs.*', r'.*Aborting journal.*', r'.*Buffer I/O.*',
              r'.*access beyond end of device.*')
    n3.kill()
    lab.cut(1, 2)
    n1.raftblk('down', VOLUME, '--force')
    n1.run('umount /mnt', check=False)
    lab.heal()
    said = type_adapted(n1, section[3][1], may_fail=True)
    expect('refused, because n2 is up', 'another member is up' in said)
    up(n1)
    caught_up(lab, members=[1, 2])
    files_are_there(n1, 'one')
    write_file(n1, 'two')

    lab.say('now it is')
    n2.kill()
    for _, text in section:
        said = type_adapted(n1, text, may_fail=text.startswith('fsck'))
    files_are_there(n1, 'one', 'two')
    expect('members', members(n1), {1: 'voter'})
    expect('features', n1.status(VOLUME)['features'],
           ['sections', 'history', 'paxos', 'writers', 'locks', 'keys', 'clients', 'hashes', 'grace',
            'cache', 'catalog', 'devices', 'witnesses'])
    write_file(n1, 'three')
    return join_words(said)


def old_one_returns(lab, join):
    n1, n2 = lab.node(1), lab.node(2)
    lab.say('n2 comes back with its old disk, and stays outside')
    n2.start()
    up(n2)
    term = n1.status(VOLUME)['term']
    lab.wait(lambda: n2.status(VOLUME)['role'] == 'precandidate', 60, 'n2 to look for the others')
    expect('n2 leads or follows', n2.status(VOLUME)['leader'], 0)
    expect('members', (members(n1), n1.status(VOLUME)['term']), ({1: 'voter'}, term))
    n2.raftblk('down', VOLUME)

    lab.say('its data is looked at')
    before = n2.run(f'sha256sum {n2.device}', timeout=120).out
    n2.run('mkdir -p /mnt /var/tmp && modprobe loop && modprobe dm_snapshot')
    section = commands('Look without changing the disk', PAGE)
    for _, text in section[:2]:
        type_adapted(n2, text)
    files_are_there(n2, 'one', 'two')
    for _, text in section[2:-1]:
        type_adapted(n2, text)
    expect('the disk', n2.run(f'sha256sum {n2.device}', timeout=120).out, before)
    type_adapted(n2, section[-1][1])
    n2.raftblk('down', VOLUME)

    lab.say('it joins the new volume')
    n2.raftblk('wipe', n2.device, '--yes')
    words = [n2.device if w == 'DEVICE' else n2.address if w == 'ADDRESS' else w for w in join]
    n2.raftblk(*words, timeout=240)
    lab.wait(lambda: len(voters(n1)) == 2, 60, 'n2 to vote')


def run(lab):
    n1 = lab.node(1)
    form(lab, '8M')
    n1.run(f'mkfs.ext4 -q {DEVICE} && mkdir -p /mnt && mount {DEVICE} /mnt', timeout=120)
    write_file(n1, 'one')
    join = one_is_left(lab)
    old_one_returns(lab, join)
    files_are_there(n1, 'one', 'two', 'three')
    n1.run('umount /mnt', timeout=120)
    caught_up(lab, members=[1, 2])
    lab.unload_all()
