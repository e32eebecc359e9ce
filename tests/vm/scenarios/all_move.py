# SPDX-License-Identifier: GPL-2.0
"""Documentation/recovery.md is followed word for word: a disk moves, then all addresses change.

Before that, one address changes while another member is off.
"""

import shutil

from _common import DEVICE, VOLUME, caught_up, expect, form, leader, members, up
from _page import commands
from _recovery import PAGE, files_are_there, type_adapted, write_file

LAB = {'nodes': 4, 'disk': '48M', 'mem': 256}
TIMEOUT = 900
LONG = True


def one_moves(lab):
    n1, n2, _, _ = lab
    lab.say('n1 has a new address and leads; n2, which has to connect to it, knows only the old one')
    n2.kill()
    n1.raftblk('down', VOLUME)
    n1.run('ip addr add 10.0.0.11/24 dev eth0')
    n1.raftblk('up', n1.device, '--addr', '10.0.0.11', timeout=120)
    leader(lab)
    n1.raftblk('member', 'set', VOLUME, '1', '--addr', '10.0.0.11', timeout=60)
    if leader(lab) is not n1:
        n1.raftblk('transfer', VOLUME, '1', timeout=60)
    n2.start()
    up(n2)
    caught_up(lab, members=[1, 2, 3])


def disk_moves(lab):
    n1, _, n3, n4 = lab
    lab.say('n3 is dead, and its disk is put into n4')
    n3.kill()
    n4.kill()
    shutil.copyfile(n3.disk_path, n4.disk_path)
    n4.start()
    n4.load()
    said = n4.raftblk('up', n4.device, check=False).err
    expect('what it is told', [word in said for word in ('another machine', '--force', 'rescue')],
           [True, True, True])
    for _, text in commands('The disk moves to another machine', PAGE):
        type_adapted(n4, text)
    expect('address of node 3', n1.status(VOLUME)['members'][2]['address']['ip'], n4.address)
    caught_up(lab, members=[1, 2, 4])
    expect('members', members(n1), {1: 'voter', 2: 'voter', 3: 'voter'})


def all_move(lab):
    nodes = [lab.node(i) for i in (1, 2, 4)]
    lab.say('all machines are off, and have new addresses when they come back')
    uuid = nodes[0].status(VOLUME)['uuid']
    for node in nodes:
        node.kill()
    lab.start(1, 2, 4)
    (_, text), = commands('New addresses everywhere', PAGE)
    for number, node in enumerate(nodes, 1):
        node.run('ip addr flush dev eth0 && ip link set eth0 up && '
                 f'ip addr add 10.1.0.{number}/24 dev eth0')
        node.load()
        said = node.raftblk('up', VOLUME, check=False)
        expect('exit code without the address', said.rc, 6)
        expect('the line to fill in', '--addr 1=ADDR,2=ADDR,3=ADDR' in said.err)
        type_adapted(node, text)
    leader(lab)
    caught_up(lab, members=[1, 2, 4])
    expect('the volume', nodes[0].status(VOLUME)['uuid'], uuid)


def run(lab):
    n1 = lab.node(1)
    form(lab, '8M', members=[1, 2, 3])
    one_moves(lab)
    n1.run(f'mkfs.ext4 -q {DEVICE} && mkdir -p /mnt && mount {DEVICE} /mnt', timeout=120)
    write_file(n1, 'one')
    disk_moves(lab)
    write_file(n1, 'two')
    all_move(lab)
    files_are_there(n1, 'one', 'two')
    n1.run('umount /mnt', timeout=120)
    caught_up(lab, members=[1, 2, 4])
    lab.unload_all()
