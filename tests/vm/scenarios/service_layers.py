# SPDX-License-Identifier: GPL-2.0
"""A service on LVM on LUKS, with mount options and a second volume, as failover.md says."""

from _common import expect, form
from _service import BEAT, LOST_SAYS, Beats, holds, put_unit, runs_on, says

LAB = {'nodes': 3, 'disk': '128M', 'extra_disks': {'b': '64M'}, 'systemd': [1, 2], 'slow': 2,
       'packages': ['cryptsetup-bin', 'lvm2'],
       'modules': ['dm_crypt', 'xts', 'ecb', 'aesni_intel', 'algif_skcipher']}
TIMEOUT = 900
LONG = True

KEY = '''printf 'a key' >/etc/key; chmod 600 /etc/key
echo 'plain /dev/raftblk/vol0 /etc/key noauto,_netdev' >/etc/crypttab
systemctl daemon-reload
'''
FORMAT = '''set -e
cryptsetup luksFormat -q --type luks1 --pbkdf-force-iterations 1000 /dev/raftblk/vol0 /etc/key
cryptsetup open --key-file /etc/key /dev/raftblk/vol0 plain
vgcreate data /dev/mapper/plain; lvcreate --yes --name db --size 16M data
mkfs.ext4 -q /dev/data/db; mkfs.ext4 -q /dev/raftblk/wal
udevadm settle; vgchange --activate n data; cryptsetup close plain; udevadm settle
'''
SERVICE = '''raftblk service vol0 --layer systemd-cryptsetup@plain --layer raftblk-lvm@data \
--mount '/dev/data/db /srv/db ext4 noatime' --mount '/dev/raftblk/wal /srv/wal' \
--start beat --wait 10s'''


def form_second(lab):
    n1 = lab.node(1)
    n1.raftblk('create', 'wal', '/dev/vdb', '--addr', n1.address, '--log-size', '8M', timeout=120)
    token = n1.raftblk('token', 'wal').out.strip()
    for node in lab.node(2), lab.node(3):
        node.raftblk('join', 'n1', '/dev/vdb', '--addr', node.address, '--token', token,
                     timeout=120)


def is_empty(node):
    return holds(node, '! ls -d /sys/block/dm-* && ! grep /srv/ /proc/mounts')


def run(lab):
    lab.allow(*LOST_SAYS)
    n1, n2, _ = lab
    form(lab, '8M')
    form_second(lab)
    beats = Beats(lab)
    for node in n1, n2:
        put_unit([node], 'beat.service', BEAT)
        node.run(KEY, timeout=120)
        beats.listen(node)
    n1.run(FORMAT, timeout=180)
    lab.wait(lambda: 'USAGE=crypto' in n1.run('udevadm info /dev/raftblk/vol0').out, 30, 'udev')
    refused = n1.run('raftblk service vol0 --mount /srv/db --start beat', check=False)
    expect('without the layer', 'because it is encrypted' in refused.err)
    n1.run(SERVICE, timeout=120)
    runs_on(n1)
    n1.run('grep -q "/srv/db .*noatime" /proc/mounts && echo one >/srv/db/a && echo 2 >/srv/wal/b')
    n2.run(SERVICE, timeout=120)
    lab.wait(lambda: 'waits, because n1' in says(n2), 30, 'the second daemon', every=2)

    lab.say('it is moved')
    moved = n1.raftblk('service', 'move', 'vol0', timeout=120)
    expect('what move says', moved.out.splitlines()[-1], 'the service runs on n2')
    expect('the files', n2.run('cat /srv/db/a /srv/wal/b').out, 'one\n2\n')
    n2.run('systemctl is-active beat')
    expect('all is closed on n1', is_empty(n1))

    lab.say('n2 is cut off')
    lab.partition([1, 3], [2])
    beats.next(3)
    lab.heal()
    lab.wait(lambda: 'waits, because n1' in says(n2), 40, 'n2 to take part again', every=2)
    expect('all is closed on n2', is_empty(n2))

    lab.say('n1 loses only the second volume')
    n1.raftblk('down', 'wal', '--force')
    beats.next(4)
    lab.wait(lambda: 'it needs wal' in says(n1), 30, 'the reason', every=2)
    n1.raftblk('up', '/dev/vdb')

    lab.say('n2 is switched off')
    runs_on(n2)
    n2.poweroff(90)
    beats.next(5)
    expect('the machines that ran it', beats.order, [1, 2, 1, 2, 1])
    n1.raftblk('service', 'remove', 'vol0', timeout=90)
    expect('all is closed on n1', is_empty(n1))
    lab.kill()
