# SPDX-License-Identifier: GPL-2.0
"""The host of an NVMe/TCP export loses nothing at a cut, a pause or a reset under a write.

n1 and n2 serve, as Documentation/export.md says.  n3 only keeps a copy, and n4 is the host.
"""

from _common import VOLUME, all_there, each, expect, form, modprobe, refused, shell_refused
from _page import commands, type_on
from _service import LOST_SAYS, says

LAB = {'nodes': 4, 'disk': '32M', 'systemd': [1, 2, 4], 'slow': 2, 'packages': ['nvme-cli']}
TIMEOUT = 1200
LONG = True

PAGE = 'export.md'
DISK = '/dev/nvme0n1'
EXPORT = '/usr/libexec/raftblk/nvme-export'
NVMET = 'ls /sys/kernel/config/nvmet/ports /sys/kernel/config/nvmet/subsystems'


def write(host, word):
    return host.spawn(f'echo {word} | dd of={DISK} bs=4k conv=sync oflag=direct status=none')


def finish(command, lab):
    command.wait(120 * lab.patience(), check=True)


def read(node, device=DISK):
    return node.run(f'dd if={device} bs=4k count=1 iflag=direct status=none | tr -d "\\0"',
                    timeout=120).out.strip()


def in_flight(node):
    return int(node.run('cat /sys/block/raftblk0/inflight').out.split()[1])


def server(lab, nodes):
    return lab.wait(lambda: next((node for node in nodes if 'runs here' in says(node)), None), 60,
                    'a machine to serve', every=2)


def refusals(node):
    """A start that is refused removes nothing that others have made."""
    start = f'HOSTS=nqn.x {EXPORT} start {VOLUME}'
    shell_refused(node, f'{EXPORT} start {VOLUME}', 'HOSTS is empty')
    for setting, back, why in (('shared=yes', 'shared=no', 'is shared'),
                               ('cache=writeback', 'cache=writethrough', 'cache=writeback'),
                               ('io-timeout=30s', 'io-timeout=0', 'io-timeout')):
        node.raftblk('set', VOLUME, setting)
        shell_refused(node, start, why)
        node.raftblk('set', VOLUME, back)
    node.run('mkdir /sys/kernel/config/nvmet/ports/4420')
    shell_refused(node, start, 'a PORT of its own')
    node.run(f'{EXPORT} stop {VOLUME} && rmdir /sys/kernel/config/nvmet/ports/4420')


def set_up(lab, servers, host):
    each(servers, modprobe, 'nvmet-tcp')
    modprobe(host, 'nvme-tcp')
    for node in *servers, host:     # The modules are loaded, but these machines lack their files.
        node.run('ln -sf /bin/true /usr/sbin/modprobe')
    for node in servers:
        node.run('mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config')
    refusals(servers[0])
    host.run('mkdir -p /etc/nvme && echo nqn.2026-01.com.example:n4 >/etc/nvme/hostnqn && '
             'cat /proc/sys/kernel/random/uuid >/etc/nvme/hostid')
    for _, command in commands('Serve the volume', PAGE):
        for node in servers:
            type_on(node, command)
    for setting in 'cache=writeback', 'io-timeout=30s':
        refused(servers[1], f'set {VOLUME} {setting}', 'is exported', 1)
    servers[1].raftblk('set', VOLUME, 'cache=writethrough', 'io-timeout=0')
    for _, command in commands('Connect the host', PAGE)[1:]:
        type_on(host, command)
    lab.wait(lambda: not host.run(f'test -b {DISK}', check=False).rc, 60, 'the disk', every=1)
    finish(write(host, 'first'), lab)
    server_address = server(lab, servers).address
    shell_refused(host, f'nvme connect -t tcp -a {server_address} -s 4420 '
                  '-q nqn.2026-01.com.example:other -I $(cat /proc/sys/kernel/random/uuid) '
                  f'-n nqn.2026-01.invalid.raftblk:{VOLUME}', '')


def stuck_write(lab, old, host, word):
    """The write has reached the serving machine, which has lost the other members."""
    for other in 1, 2, 3:
        if other != old.number:
            lab.cut(old.number, other)
    command = write(host, word)
    lab.wait(lambda: in_flight(old), 10, 'the write to wait', every=0.05)
    return command


def ends_with(lab, servers, host, word):
    lab.heal()
    all_there(lab, servers[0])
    for node in servers:
        lab.wait(lambda: not in_flight(node), 60, 'the old write to end', every=1)
    expect('what the host reads', read(host), word)
    expect('what the volume has', read(lab.node(3), '/dev/raftblk0'), word)
    server(lab, servers)


def cut(lab, servers, host):
    old = server(lab, servers)
    command = stuck_write(lab, old, host, 'old')
    lab.cut(old.number, host.number)
    finish(command, lab)
    finish(write(host, 'after the cut'), lab)
    ends_with(lab, servers, host, 'after the cut')


def pause(lab, servers, host):
    old = server(lab, servers)
    command = stuck_write(lab, old, host, 'old')
    old.pause()
    finish(command, lab)
    finish(write(host, 'after the pause'), lab)
    lab.heal()
    old.resume()
    ends_with(lab, servers, host, 'after the pause')


def reset(lab, servers, host):
    """The host repeats the write on a new connection to the same machine."""
    old = server(lab, servers)
    path = host.run(f'dirname $(grep -l "traddr={old.address}," /sys/class/nvme/*/address)').out
    command = stuck_write(lab, old, host, 'old')
    resetting = host.spawn(f'echo 1 >{path.strip()}/reset_controller')
    lab.wait(lambda: host.run(f'cat {path.strip()}/state').out != 'live\n', 10, 'the reset',
             every=0.05)
    lab.sleep(0.5)
    lab.heal()
    resetting.wait(120 * lab.patience())
    finish(command, lab)
    finish(write(host, 'after the reset'), lab)
    ends_with(lab, servers, host, 'after the reset')


def nobody_serves(lab, servers, host):
    """The host keeps its disk."""
    for node in servers:
        node.raftblk('service', 'pause', VOLUME, timeout=120)
    for node in servers:
        expect('what nvmet has', len(node.run(NVMET).out.split()), 2)
    command = write(host, 'later')
    lab.sleep(10)
    expect('the write waits', command.ended(), False)
    for node in servers:
        node.raftblk('service', 'resume', VOLUME, timeout=120)
    finish(command, lab)
    ends_with(lab, servers, host, 'later')


def run(lab):
    n1, n2, _, host = lab
    servers = [n1, n2]
    lab.allow(*LOST_SAYS, r'^nvme nvme\d+: ', r'^nvmet(_tcp)?: ', r'^block nvme0n1: no usable path')
    form(lab, '8M', members=[1, 2, 3])
    set_up(lab, servers, host)
    for story in reset, cut, pause, nobody_serves:
        lab.say(story.__name__.replace('_', ' '))
        story(lab, servers, host)
    expect("errors in the host's log", 'I/O error' in host.console(), False)
    for node in servers:
        node.raftblk('service', 'remove', VOLUME, timeout=120)
