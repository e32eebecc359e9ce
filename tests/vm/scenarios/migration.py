# SPDX-License-Identifier: GPL-2.0
"""libvirt migrates a guest that writes all the time, and restarts it when its host has died.

The commands are those of Documentation/virtual-machines.md.  MIGRATIONS in the environment says
how often the guest is migrated.
"""

import os
import re
import struct
import subprocess

from rblab import paths
from rblab.agent import TimedOut

from _common import DEVICE, VOLUME, all_there, expect, finish, form
from _page import commands

LAB = {'nodes': 3, 'disk': '96M', 'systemd': [1, 2], 'slow': 2, 'mem': 640,
       'packages': ['libvirt-daemon-system', 'qemu-system-x86', 'apparmor', 'dbus',
                    'openssh-server']}
TIMEOUT = 3600
LONG = True

PAGE = 'virtual-machines.md'
CONSOLE = '/var/log/libvirt/qemu/guest.console'
# Does the guest wait for the volume, is it paused, or has it crashed?
WHY_SILENT = f'''cat /sys/block/raftblk0/inflight; raftblk status {VOLUME}; tail -n 3 {CONSOLE}
virsh domstate --reason guest; virsh qemu-monitor-command --hmp guest info registers | head -n 12'''

# What the packages' scripts would have done, and an administrator for ssh.  Input: the key.
INSTALL = '''set -e
for user in libvirt-qemu:910 messagebus:911 sshd:912 polkitd:913 libvirt:914; do
    echo "${user%:*}:x:${user#*:}:${user#*:}::/nonexistent:/usr/sbin/nologin" >>/etc/passwd
    echo "${user%:*}:x:${user#*:}:" >>/etc/group
done
chown -R libvirt-qemu:libvirt-qemu /var/lib/libvirt/qemu
mkdir -p /etc/apparmor.d/local/abstractions
(cd /etc/apparmor.d/local
 touch usr.sbin.libvirtd usr.lib.libvirt.virt-aa-helper abstractions/libvirt-qemu)
touch /etc/apparmor.d/tunables/home.d/ubuntu /etc/apparmor.d/tunables/xdg-user-dirs.d/site.local
ln -s which.debianutils /usr/bin/which
mkdir -p /root/.ssh
cd /root/.ssh
(umask 077; cat >id_ed25519)
ssh-keygen -y -f id_ed25519 >authorized_keys
echo "* $(cat authorized_keys)" >known_hosts
printf 'HostKey /root/.ssh/id_ed25519\\nKexAlgorithms curve25519-sha256\\n' >/etc/ssh/sshd_config
'''
BOOT = 'systemctl start dbus.socket ssh.service libvirtd.socket'
CONFINE = '''set -e
apparmor_parser /etc/apparmor.d/usr.sbin.libvirtd /etc/apparmor.d/usr.lib.libvirt.virt-aa-helper
systemctl restart libvirtd
'''

# Without KVM, QEMU 7.2 can miss a guest's last stores when it migrates, and the guest then crashes.
# That happens only if the size of its memory is a multiple of 256 KiB.  libvirt rounds it to MiB.
ODD_MEMORY = """<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
<arg value='-object'/><arg value='memory-backend-ram,id=odd,size=8200K'/>
<arg value='-machine'/><arg value='memory-backend=odd'/><arg value='-m'/><arg value='8200K'/>
</commandline>"""

# What differs from the page.  The hosts are virtual machines themselves, and small.
HERE = {'apt install': ': apt install', "type='kvm'": "type='qemu'", '>1024<': '>8<',
        '</domain>': ODD_MEMORY + '</domain>', '--timeout 60': '--timeout 1'}


def type_adapted(node, command, target=None, check=True):
    """Type a command of the page.  It names n2 as the target of a migration."""
    for there, here in HERE.items():
        command = command.replace(there, here)
    if target:
        command = command.replace('//n2/', f'//{target.name}/')
    return node.run(command, timeout=120, check=check)


def type_chapter(hosts, heading):
    hosts[0].lab.say(heading)
    for who, command in commands(heading, PAGE):
        for node in hosts:
            if who in ('all', node.name):
                type_adapted(node, command)


def only_command(heading):
    (_, command), = commands(heading, PAGE)
    return command


def build_image(lab):
    image = f'{lab.state}/guest.raw'
    subprocess.run(['gcc', '-m32', '-nostdlib', '-static', '-o', image,
                    '-Wl,-Ttext=0x7c00,--oformat=binary,--build-id=none',
                    f'{paths.VM}/guest/counter.S'], check=True)
    return image


def install(lab, hosts):
    image = build_image(lab)
    key = hosts[0].run('ssh-keygen -q -t ed25519 -N "" -f /run/key && cat /run/key').out
    for node in hosts:
        node.run(INSTALL + BOOT, input=key, timeout=120)
    hosts[0].push(image, '/guest.raw')


class Guest:
    """What tests/vm/guest/counter.S says, on whichever host.  It is heard at once, from outside."""

    def __init__(self, lab):
        self.lab = lab
        self.consoles = []

    def listen(self, node):
        self.consoles.append((node, node.spawn(f'rm -f {CONSOLE}; exec tail -n +1 -F {CONSOLE}')))

    def confirmed(self, host=None):
        said = ''.join(console.out + '\n' for node, console in self.consoles
                       if host in (None, node))
        expect('the guest has seen an error', '!' in said, False)
        return [int(number, 16) for number in re.findall(r'\[(\w{4}) \1\]', said)]

    def writes_on(self, host):
        last = max(self.confirmed(), default=0)
        try:
            self.lab.wait(lambda: max(self.confirmed(host), default=0) > last + 5, 60,
                          f'the guest to write on {host.name}', every=0.3)
        except TimedOut:
            self.lab.say(host.run(WHY_SILENT, timeout=60, check=False).out)
            raise

    def forget(self):
        """After a rollback, the guest confirms some sectors again."""
        consoles, self.consoles = self.consoles, []
        for node, console in consoles:
            if not console.ended():
                console.kill()
                self.listen(node)

    def check(self, node, volume=VOLUME):
        """A sector that is confirmed twice was missing when the guest booted."""
        numbers = self.confirmed()
        expect('sectors that were confirmed twice', len(numbers) - len(set(numbers)), 0)
        last = max(numbers)
        disk = node.run(f'dd if=/dev/raftblk/{volume} iflag=direct bs=1M '
                        f'count={last // 2048 + 1}').raw
        expect('confirmed sectors that are missing',
               [n for n in range(1, last + 1)
                if disk[512 * n:512 * (n + 1)] != struct.pack('<H', n) * 256], [])
        self.lab.say(f'all {last} sectors are there')


def state(node):
    return node.run('virsh domstate guest').out.strip()


def token(node):
    return node.status(VOLUME)['owner_token']


def migrate(source, target, check=True):
    return type_adapted(source, only_command('Migrate it'), target, check)


def start(node, check=True):
    return type_adapted(node, only_command('When a host dies'), check=check)


def is_refused(guest, source, target, got, why):
    """The command has failed, and the guest goes on at the source."""
    guest.lab.say(got.err.strip())
    expect(f'it fails with "{why}"', bool(got.rc and re.search(why, got.err)))
    guest.writes_on(source)
    expect('the guest on the target', state(target), 'shut off')


def break_off(guest, source, target):
    """While the memory is copied, over a link that is too slow to finish."""
    lab = guest.lab
    lab.slow(source.number, target.number, rate=0.2, oneway=True)
    command = source.spawn(only_command('Migrate it').replace('//n2/', f'//{target.name}/'))
    lab.wait(lambda: 'Memory processed' in source.run('virsh domjobinfo guest').out, 60,
             'the copy to begin', every=1)
    source.run('virsh domjobabort guest')
    lab.heal()
    # Either host may be the first to report it.
    is_refused(guest, source, target, command.wait(60 * lab.patience()),
               'canceled|load of migration failed')


def fail_at_the_switch(guest, source, target):
    """The source has given the volume up, and must take it again."""
    before = token(source)
    target.run(f'blockdev --setro {DEVICE}')
    is_refused(guest, source, target, migrate(source, target, check=False), "'cont'")
    target.run(f'blockdev --setrw {DEVICE}')
    expect('the source has a new token', token(source) > before)


def is_cut_off(guest, host, other):
    """The administrator takes a host for dead that is not."""
    lab = guest.lab
    lab.allow(r'I/O fails here until the device is closed', r'I/O error')
    lab.partition([node.number for node in lab if node is not host])
    start(other)
    guest.writes_on(other)
    lab.heal()
    lab.wait(lambda: state(host) == 'paused', 60, 'the old guest to be paused', every=1)
    host.run('virsh destroy guest')
    all_there(lab, host)


def power_cut(host):
    host.run('sync -f /')       # the volume is not mounted, so this is only about its system
    host.kill()


def returns(guest, host):
    host.start()
    host.run(BOOT, timeout=120)
    guest.listen(host)
    all_there(guest.lab, host)


def dies(guest, host, other):
    power_cut(host)
    start(other)
    guest.writes_on(other)
    guest.check(other)
    returns(guest, host)
    other.run('virsh destroy guest')


def as_a_service(guest, hosts):
    lab = guest.lab
    type_chapter(hosts, 'Restart it automatically')
    first, second = hosts
    guest.writes_on(first)
    first.raftblk('service', 'move', VOLUME, timeout=120)
    guest.writes_on(second)
    expect('the guest on the first host', state(first), 'shut off')
    lab.say(f'{second.name} dies')
    power_cut(second)
    guest.writes_on(first)
    returns(guest, second)
    for node in second, first:
        node.raftblk('service', 'remove', VOLUME, timeout=120)
    expect('the guest without the service', state(first), 'shut off')
    guest.check(first)


def with_apparmor(guest, source, target):
    """Debian has it by default.  It comes last, because it makes each start of QEMU slow."""
    guest.lab.say('with AppArmor')
    for node in source, target:
        node.run(CONFINE, timeout=120)
    start(source)
    guest.writes_on(source)
    migrate(source, target)
    guest.writes_on(target)
    expect('the guest is confined', 'enforcing' in target.run('virsh dominfo guest').out)
    target.run('virsh destroy guest')
    guest.check(target)


def run(lab):
    hosts = source, target = lab.node(1), lab.node(2)
    form(lab, '16M', create=['--block-size', '512'])
    install(lab, hosts)
    guest = Guest(lab)
    for node in hosts:
        guest.listen(node)
    type_chapter(hosts, 'Prepare the hosts')
    type_chapter(hosts, 'Make a guest')
    guest.writes_on(source)
    is_refused(guest, source, target, start(target, check=False), 'Device or resource busy')

    count = int(os.environ.get('MIGRATIONS', lab.times(20, 2)))
    for number in range(count):
        if number == count // 2:
            break_off(guest, source, target)
            fail_at_the_switch(guest, source, target)
        lab.say(f'migration {number + 1}, to {target.name}')
        migrate(source, target)
        guest.writes_on(target)
        source, target = target, source
    guest.check(source)

    lab.say(f'{source.name} is cut off')
    is_cut_off(guest, source, target)
    lab.say(f'{target.name} dies')
    dies(guest, target, source)
    as_a_service(guest, hosts)
    with_apparmor(guest, source, target)
    finish(lab)
