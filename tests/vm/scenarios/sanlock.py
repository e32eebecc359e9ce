# SPDX-License-Identifier: GPL-2.0
"""lvmlockd with sanlock gives a logical volume to one machine at a time.

Three machines compete for it, and raise a counter on it.  The holder loses its power or its
network.  CUTS in the environment says how often; 6 by default.
"""

from _common import DEVICE, back, expect, finish, form
from _shared import cuts, isolate, on_all

LAB = {'nodes': 3, 'disk': '512M', 'systemd': [1, 2, 3], 'mem': 512,
       'packages': ['lvm2', 'lvm2-lockd', 'sanlock'], 'modules': ['dm_mod', 'softdog']}
TIMEOUT = 7200
LONG = True

# With an I/O time-out of 3 s instead of 10 s, a lease is taken over after 84 s instead of 140 s.
INSTALL = '''set -e
echo 'sanlock:x:910:910::/run/sanlock:/usr/sbin/nologin' >>/etc/passwd
echo 'sanlock:x:910:' >>/etc/group
sed -i '/^disk:/s/$/sanlock/' /etc/group
echo 'sanlock_opts="-w 1"' >/etc/default/sanlock
mkdir -p /etc/systemd/system/lvmlockd.service.d
printf '[Service]\\nExecStart=\\nExecStart=/sbin/lvmlockd --foreground --sanlock-timeout 3\\n' \\
    >/etc/systemd/system/lvmlockd.service.d/lab.conf
cat >/etc/lvm/lvm.conf <<END
global { use_lvmlockd = 1 }
devices { types = [ "raftblk", 1 ] }
activation { monitoring = 0 }
local { host_id = $(hostname | tr -d n) }
END
systemctl daemon-reload
sync
'''
START = ('mkdir -p /run/lvm /run/lock/lvm && wdmd && systemctl start sanlock lvmlockd && '
         'until [ -S /run/lvm/lvmlockd.socket ]; do sleep 1; done')
# vgchange activates the logical volume with the leases, and does not wait for udev to make its
# link.  lvmlockd needs that link one second later, which is too soon for an emulated machine.  So
# make it first.  The kernel itself makes dm-0, and there is no other mapped device yet.
JOIN = ('test ! -e /dev/dm-0 && ln -s ../dm-0 /dev/mapper/vg-lvmlock && '
        'vgchange --lockstart vg')

# Prints each value that it has written.  It keeps the lease while /tmp/keep exists.
COUNTER = '''set -e
raise() {
    old=$(dd if=/dev/mapper/vg-lv bs=4k count=1 iflag=direct status=none | tr -d '\\0')
    new=$((${old:-0} + 1))
    echo $new | dd of=/dev/mapper/vg-lv bs=4k conv=sync oflag=direct status=none
    echo $new
    sleep 0.5
}
until [ -e /tmp/stop ]; do
    if lvchange -qq -aey vg/lv 2>/tmp/refusal; then
        raise; raise; raise
        while [ -e /tmp/keep ]; do touch /tmp/kept; raise; done
        until lvchange -qq -an vg/lv; do sleep 1; done
        sleep 4
    fi
    sleep 2
done
'''


class Counters:
    def __init__(self, lab):
        self.lab = lab
        self.all = []
        self.newest = {}

    def start(self, node):
        self.newest[node] = node.spawn(COUNTER)
        self.all.append(self.newest[node])

    def count(self, node):
        counter = self.newest[node]
        expect(f'the counter on {node.name} has ended: {counter.err}', counter.ended(), False)
        return counter.out.count('\n')

    def go_on(self, nodes):
        before = {node: self.count(node) for node in nodes}
        self.lab.wait(lambda: all([self.count(node) > before[node] for node in nodes]), 200,
                      'each machine to get the lease', every=0.5)
        values = self.values()
        expect('values that two holders have written',
               sorted({value for value in values if values.count(value) > 1}), [])

    def values(self):
        return [int(line) for counter in self.all for line in counter.out.split('\n')[:-1]]


def lose_holder(lab, counters, node, by_partition):
    node.run('touch /tmp/keep; until [ -e /tmp/kept ]; do sleep 0.5; done', timeout=120)
    if by_partition:
        isolate(lab, node)
    else:
        node.kill(keep=node.number)
    counters.go_on([other for other in lab if other is not node])
    expect(f'{node.name} still runs with its lease', node.alive(), False)
    node.kill()
    lab.heal()


def run(lab):
    n1, n2, n3 = lab
    # LVM's own units run before lvmlockd starts, and after it has stopped.
    lab.allow(r'^lvm\[\d+\]: +WARNING: lvmlockd process is not running')
    # With larger blocks, the leases would take 1 GiB.
    form(lab, '16M', create=['--shared', '--block-size', '512'])
    on_all(lab, INSTALL)
    on_all(lab, START)
    n1.run(f'vgcreate --shared vg {DEVICE} && lvcreate -L 4M -n lv vg && lvchange -an vg/lv',
           timeout=120)
    on_all([n2, n3], JOIN)
    counters = Counters(lab)
    for node in lab:
        counters.start(node)
    for number in range(cuts(lab)):
        counters.go_on(lab)
        node = lab.node(number % 3 + 1)
        lab.say(f'{number + 1}: {"partition" if number % 2 else "power cut"} of {node.name}')
        lose_holder(lab, counters, node, number % 2)
        lab.say(f'the others have got the lease, and {node.name} comes back')
        node.start()
        lab.wait(lambda: node.status(), 120, f'the member of {node.name} to come up', every=1)
        back(lab, node)
        node.run(f'rm -f /tmp/keep /tmp/kept; {START} && {JOIN}', timeout=240)
        counters.start(node)
    counters.go_on(lab)
    on_all(lab, 'touch /tmp/stop')
    for counter in counters.newest.values():
        counter.wait(120 * lab.patience(), check=True)
    values = counters.values()
    expect('each value was written once', len(set(values)), len(values))
    lab.say(f'the counter was raised {len(values)} times')
    on_all(lab, 'vgchange --lockstop vg')
    finish(lab)
