# SPDX-License-Identifier: GPL-2.0
"""Units that the boot has given up start with their late volumes, unless somebody stopped them."""

from _common import expect, form
from _page import commands, show
from _service import holds

LAB = {'nodes': 2, 'disk': '48M', 'extra_disks': {'b': '48M', 'c': '48M'}, 'systemd': [1],
       'packages': ['cryptsetup-bin', 'lvm2'],
       'modules': ['dm_crypt', 'xts', 'ecb', 'aesni_intel', 'algif_skcipher']}
TIMEOUT = 900
LONG = True

# vol0 has a filesystem, 'secret' has LVM on LUKS, and 'pv' has LVM.
FORMAT = '''set -e
udevadm settle
printf 'a key' >/etc/key; chmod 600 /etc/key
cryptsetup luksFormat -q --type luks1 --pbkdf-force-iterations 1000 /dev/raftblk/secret /etc/key
cryptsetup open --key-file /etc/key /dev/raftblk/secret plain
vgcreate inner /dev/mapper/plain; lvcreate --yes --name db --size 8M inner
vgcreate data /dev/raftblk/pv; lvcreate --yes --name db --size 8M data
for device in raftblk/vol0 inner/db data/db; do mkfs.ext4 -q /dev/$device; done
udevadm settle; vgchange --activate n inner data; cryptsetup close plain
echo 'plain /dev/raftblk/secret /etc/key _netdev,headless' >/etc/crypttab
cat >/etc/fstab <<END
UUID=$(blkid -o value -s UUID /dev/raftblk/vol0) /srv/a-b ext4 defaults 0 0
/dev/inner/db /srv/inner ext4 _netdev 0 0
/dev/data/db /srv/data ext4 _netdev,x-systemd.requires=raftblk-lvm@data.service 0 0
END
mkdir /etc/systemd/system/raftblk-lvm@data.service.d
cat >/etc/systemd/system/raftblk-lvm@data.service.d/volume.conf <<END
[Unit]
Requires=dev-raftblk-pv.device
After=dev-raftblk-pv.device
END
echo DefaultDeviceTimeoutSec=30 >>/etc/systemd/system.conf
'''
UNIT = '''[Unit]
RequiresMountsFor={}
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=true
[Install]
WantedBy=multi-user.target
'''
NEEDS = {'web': '/srv/a-b', 'stopped': '/srv/a-b', 'disabled': '/srv/a-b', 'luks': '/srv/inner',
         'lvm': '/srv/data', 'both': '/srv/a-b /srv/data'}


def set_up(lab):
    n1, n2 = lab
    form(lab, '4M')
    for name, disk in ('secret', '/dev/vdb'), ('pv', '/dev/vdc'):
        n1.raftblk('create', name, disk, '--addr', n1.address, '--log-size', '4M', timeout=120)
        n2.raftblk('join', 'n1', disk, '--addr', n2.address, '--token',
                   n1.raftblk('token', name).out.strip(), timeout=120)
    n1.run(FORMAT, timeout=300)
    for name, paths in NEEDS.items():
        n1.run(f'cat >/etc/systemd/system/{name}.service', input=UNIT.format(paths))
    n1.run(['systemctl', 'enable', '--no-reload', 'remote-fs.target', 'remote-cryptsetup.target',
            *sorted(NEEDS.keys() - {'disabled'})])
    n1.run('sync', timeout=120)


def active(node):
    states = node.run(['systemctl', 'is-active', *NEEDS], check=False).out.split()
    return {name for name, state in zip(NEEDS, states) if state == 'active'}


def await_rest(node):
    node.lab.wait(lambda: holds(node, 'udevadm settle && test -z "$(systemctl list-jobs '
                                '--no-legend; systemctl --no-legend list-units raftblk-retry@*)"'),
                  120, 'systemd to come to rest', every=5)


def await_active(node, *names):
    try:
        node.lab.wait(lambda: active(node) >= set(names), 120, f'{names} to start', every=5)
    finally:
        show(node.run('journalctl -b -o cat -u raftblk-late -u "raftblk-retry@*"').out)
    await_rest(node)
    expect('the units that run', active(node), set(names))


def run(lab):
    n1, n2 = lab
    set_up(lab)
    for name in 'vol0', 'secret', 'pv':
        n2.raftblk('down', name, '--force', timeout=120)
    n1.kill()
    n1.start()
    await_active(n1)
    n1.run('systemctl stop stopped')

    lab.say('one volume comes')
    n2.raftblk('up', '/dev/vda')
    await_active(n1, 'web')

    lab.say('the volumes with layers come')
    n1.run('systemctl stop web')
    for disk in '/dev/vdb', '/dev/vdc':
        n2.raftblk('up', disk)
    await_active(n1, 'both', 'luks', 'lvm')
    expect('what is still noted', n1.run('systemctl --no-legend list-units raftblk-late@*').out, '')

    lab.say('with the option that we advise, LVM ends although LUKS waits for its volume')
    for name in 'secret', 'pv':
        n2.raftblk('down', name, '--force', timeout=120)
    lab.wait(lambda: not n1.status('secret')['leader'], 60, 'the leader to step down', every=2)
    n1.run(f'lvs {advised_option()}', timeout=120)
    lab.kill()


def advised_option():
    (_, command), = commands('A full thin pool', 'recovery-thin.md')
    return '--config ' + command.split('--config ')[1]
