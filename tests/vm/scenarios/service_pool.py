# SPDX-License-Identifier: GPL-2.0
"""A service in a pool runs on a client, and on a machine whose disk dies, but never on both."""

import _pool
from _common import expect
from _service import BEAT, LOST_SAYS, Beats, process_of, put_unit

LAB = {'nodes': 4, 'disk': '128M', 'systemd': [1, 4], 'modules': ['dm_mod', 'dm_thin_pool'],
       'packages': ['lvm2', 'thin-provisioning-tools'], 'slow': 2}
TIMEOUT = 900
LONG = True

SERVICE = 'raftblk service tank/db --mount /srv --start beat'
ALONE = 'no other machine could take the service'


def await_text(node, command, text, there=True):
    said = ['']

    def found():
        said[0] = node.run(f'raftblk {command}', check=False, timeout=120).out
        return (text in ' '.join(said[0].split())) == there
    try:
        node.lab.wait(found, 60, f'"{text}" to {"come" if there else "go"}', every=2)
    finally:
        node.lab.say(f'{node.name}# raftblk {command}\n{said[0]}')


def form(lab):
    n1, n2, n3, client = lab
    _pool.form_with_systemd(lab, n1)
    _pool.prepare(lab, [n2, n3])
    for node in n2, n3:
        _pool.join(node, n1)
    _pool.create(n1, 'db')
    client.load()
    token = n1.raftblk('client', 'add', 'tank', client.name).out.split()[-1]
    client.raftblk('attach', 'n1', '--token', token, timeout=120)
    for node in n1, client:
        _pool.attach(node, 'db')
    n1.run('mke2fs -q -t ext4 /dev/raftblk/db', timeout=120)
    put_unit([n1, client], 'beat.service', BEAT)


def on_client(lab, beats):
    n1, client = lab.node(1), lab.node(4)
    client.run(f'{SERVICE} --wait 6s', timeout=120)
    await_text(client, 'status db', ALONE)
    await_text(client, 'status tank', ALONE)
    expect('its notice', n1.status('db')['owner_wait'], 6000)
    expect('the advice', 'sets one up' in n1.raftblk('service', 'db', check=False).err)
    n1.run(f'{SERVICE} --prefer n4', timeout=120)
    await_text(client, 'service db', 'n1 stands by')
    await_text(client, 'status tank', ALONE, there=False)
    expect('the state on the standby', n1.status('db')['state'], 'ok')

    lab.say('the client is cut off')
    client.run('echo kept >/srv/a; sync /srv/a /srv')
    lab.partition([1, 2, 3], [4])
    beats.next(2)
    lab.heal()
    await_text(n1, 'service db', 'n4 stands by')
    expect('the machines that ran it', beats.order, [4, 1])


def disk_dies(lab, beats):
    n1, client = lab.node(1), lab.node(4)
    await_text(n1, 'service db', 'runs here')
    before = process_of(n1, 'beat')
    lab.say('the disk of n1 dies')
    n1.run('for name in $(dmsetup ls | grep -o "^[^[:space:]]*\\(_tdata\\|-root\\)"); do '
           'dmsetup wipe_table --noudevsync --nolockfs $name; done; '
           'cp /srv/a /srv/b; sync /srv/b /srv')
    lab.wait(lambda: n1.status('db')['owner'] == 2000001, 30, 'the device to move', every=2)
    lab.sleep(5)
    expect('the process', process_of(n1, 'beat'), before)
    moved = n1.raftblk('service', 'move', 'db', timeout=120)
    expect('the move', 'the service runs on client' in moved.out)
    beats.next(3)
    expect('the file', client.run('cat /srv/b').out, 'kept\n')

    lab.say('n1 takes it back without a disk')
    client.raftblk('service', 'pause', 'db', timeout=120)
    beats.next(4)
    await_text(n1, 'service db', ALONE)
    n1.raftblk('service', 'pause', 'db', timeout=120)
    await_text(client, 'status db', 'DEGRADED: the service runs nowhere')
    expect('the cause', client.status('db')['cause'], 'no-service')
    await_text(client, 'status tank', 'the service runs nowhere')
    expect('the machines that ran it', beats.order, [4, 1, 4, 1])


def run(lab):
    lab.allow(*LOST_SAYS, r'has stopped', r'go on without its disk', r'device-mapper: thin',
              r'failed: error 5', r'could not be repaired', r'may have lost data')
    form(lab)
    beats = Beats(lab)
    for number in 1, 4:
        beats.listen(lab.node(number))
    try:
        on_client(lab, beats)
        disk_dies(lab, beats)
    finally:
        for number in 1, 4:
            lab.say(lab.node(number).run('journalctl -o short-monotonic -u raftblk-service@db').out)
    lab.kill()
