# SPDX-License-Identifier: GPL-2.0
"""All machines are switched off at once, and come back one by one; the first one's address is late."""

from rblab.lab import Together

from _common import DEVICE, VOLUME, expect, finish, form, leader
from _service import holds

LAB = {'nodes': 3, 'disk': '128M', 'systemd': [1, 2, 3]}
TIMEOUT = 900
LONG = True

# systemd does not wait for as long as it takes here.
FSTAB = 'UUID=$(blkid -o value -s UUID {}) /srv ext4 x-systemd.device-timeout=5s 0 2'
NO_ADDRESS = 'auto eth0\\niface eth0 inet manual\\n\\tup ip link set eth0 up\\n'


def clean(node):
    """Whether the filesystem had been unmounted."""
    return 'recovery complete' not in node.run('dmesg').out


def run(lab):
    owner = form(lab, '16M')
    owner.run(f'mkfs.ext4 -q {DEVICE}; echo "{FSTAB.format(DEVICE)}" >/etc/fstab; '
              'systemctl daemon-reload; systemctl start srv.mount; '
              'dd if=/dev/urandom of=/srv/file bs=1M count=20; md5sum /srv/file >/root/sum')

    lab.say('all off: whoever is needed waits until the filesystem is unmounted')
    owner.run(f'printf "{NO_ADDRESS}" >/etc/network/interfaces')
    # udev looks at the volume once more when it is unmounted, and the others are going.
    lab.allow(r'Buffer I/O error on dev raftblk0, .* async page read')
    Together([lambda node=node: node.poweroff(240) for node in lab]).join()

    lab.say('one comes back, without its address')
    owner.start()
    lab.wait(lambda: holds(owner, 'systemctl show raftblk@vda | grep -q ExecMainStatus=6'), 60,
             'the first try')
    expect('up without its address', owner.status(), [])
    owner.run('ip addr add 10.0.0.1/24 dev eth0')
    lab.wait(owner.status, 60, 'the member to come up')
    lab.wait(lambda: holds(owner, 'test -z "$(systemctl list-jobs --no-legend)"'), 60,
             'systemd to give up')
    expect('mounted without a majority', holds(owner, 'mountpoint /srv'), False)

    lab.say('the others follow')
    lab.start(2, 3)
    lab.wait(lambda: holds(owner, 'mountpoint /srv'), 120, 'the mount')
    owner.run('md5sum -c /root/sum')
    expect('it had been unmounted', clean(owner))

    lab.say('mounted by hand, where systemd takes it for a local filesystem')
    owner.run(f'umount /srv; >/etc/fstab; mount {DEVICE} /mnt; echo one >/mnt/other')
    owner.run('printf "auto eth0\\niface eth0 inet static\\n\\taddress 10.0.0.1/24\\n" '
              '>/etc/network/interfaces')
    owner.reboot()
    lab.wait(owner.status, 60, 'the member to come up')
    leader(lab)
    expect('what was not synced', owner.run(f'mount {DEVICE} /mnt; cat /mnt/other').out, 'one\n')
    expect('it had been unmounted', clean(owner))

    lab.say('the unit: it refuses to stop while somebody uses the volume')
    expect('stopped', holds(owner, 'cd /mnt; systemctl stop raftblk@vda'), False)
    owner.run('systemctl is-active raftblk@vda; systemctl reload raftblk@vda; cat /mnt/other')
    owner.run('systemctl stop raftblk@vda')
    expect('up after its unit was stopped', owner.status(), [])
    owner.raftblk('up', VOLUME)
    lab.wait(lambda: holds(owner, 'systemctl is-active raftblk@vda'), 60, 'the unit to start')
    finish(lab)
