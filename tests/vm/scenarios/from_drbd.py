# SPDX-License-Identifier: GPL-2.0
"""The commands of from-drbd.md and backup.md, word for word: from a DRBD pair, and back to it."""

from _adopt import unattended
from _common import VOLUME, expect, members
from _page import follow, scaled
from _service import LOST_SAYS, put_unit, runs_on, says

LAB = {'nodes': 3, 'disk': '64M', 'extra_disks': {'b': '700M'}, 'mem': 384, 'systemd': [1, 2],
       'packages': ['drbd-utils', 'lvm2', 'tar'], 'modules': ['drbd', 'dm_snapshot', 'loop']}
TIMEOUT = 1800
LONG = True

PAGE = 'from-drbd.md'
PAIR = '''set -e
echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
cat >/etc/drbd.d/r0.res <<END
resource r0 {
    device /dev/drbd0;
    disk /dev/vg/data;
    meta-disk internal;
    on n1 { address 10.0.0.1:7789; }
    on n2 { address 10.0.0.2:7789; }
}
END
mkdir -p /srv/data /var/lib/drbd /var/backups /run/lock
vgcreate -q vg /dev/vdb; lvcreate -qy --name data --size 64M vg
drbdadm create-md r0; drbdadm up r0
'''
# Each line has its number.
APP = r'''[Service]
ExecStart=/bin/sh -c 'cd /srv/data; while sleep 0.5; do wc -l <log >>log; sync log; done'
'''


def with_small_witness(command):
    return unattended(scaled(command))


def on_small_lvm(command):
    return command.replace('/dev/sdb', '/dev/vg/data').replace(' 10G ', ' 100M ')


def lines(node, path='/srv/data/log'):
    got = node.run(f'cat {path}').out.split()
    expect('the lines of the log', got, [str(i) for i in range(len(got))])
    return len(got)


def goes_on(lab, node, count):
    """The service writes on this machine, and nothing is missing."""
    expect(f'{node.name} has the first {count} lines', lines(node) >= count)
    count = lines(node)
    lab.wait(lambda: lines(node) > count, 60, f'the service to write on {node.name}', every=1)
    node.run('cd /srv/data && md5sum -c big.sum')
    return count


def pair_in_use(lab):
    n1, n2, _ = lab
    for node in n1, n2:
        node.run(PAIR, timeout=180)
    put_unit([n1, n2], 'app.service', APP)
    lab.wait(lambda: 'Connected' in n1.run('drbdadm cstate r0').out, 60, 'DRBD', every=1)
    n1.run('set -e; drbdadm new-current-uuid --clear-bitmap r0/0; drbdadm primary r0; '
           'mkfs.ext4 -q /dev/drbd0; mount /dev/drbd0 /srv/data; cd /srv/data; touch log; '
           'head -c 8M /dev/urandom >big; md5sum big >big.sum; systemctl start app', timeout=180)


def back_up(lab, count):
    n2 = lab.node(2)
    for heading in 'From a snapshot', 'Without LVM':
        follow(lab, 'backup.md', heading, adapt=on_small_lvm)
        n2.run('set -e; rm -rf /tmp/x; mkdir /tmp/x; cd /tmp/x; tar -xf /var/backups/vol0.tar; '
               'md5sum -c big.sum; rm /var/backups/vol0.tar', timeout=120)
        expect('the backup has all that was written before', lines(n2, '/tmp/x/log') >= count)


def run(lab):
    n1, n2, _ = lab
    lab.allow(*LOST_SAYS, r'^(block )?drbd')
    lab.load()
    lab.node(3).run('mkdir -p /root')
    pair_in_use(lab)
    count = goes_on(lab, n1, 0)
    follow(lab, PAGE, '1. Look', adapt=unattended)
    follow(lab, PAGE, '2. Stop DRBD', adapt=unattended)
    follow(lab, PAGE, 'The way back, before step 4', adapt=unattended)
    count = goes_on(lab, n2, count)

    lab.say('DRBD is as it was at first')
    n1.run('drbdadm up r0', timeout=120)
    lab.wait(lambda: 'UpToDate/UpToDate' in n1.run('drbdadm dstate r0').out, 60, 'DRBD', every=1)
    n2.run('systemctl stop app && umount /srv/data && drbdadm secondary r0')
    n1.run('drbdadm primary r0 && mount /dev/drbd0 /srv/data && systemctl start app')
    follow(lab, PAGE, '2. Stop DRBD', adapt=unattended)
    follow(lab, PAGE, '3. Adopt the disk of n1', adapt=unattended)
    runs_on(n1)
    count = goes_on(lab, n1, count)
    follow(lab, PAGE, '4. Add n2, and a witness', adapt=with_small_witness)
    expect('members', sorted(members(n1).values()), ['voter', 'voter', 'witness'])
    count = goes_on(lab, n1, count)
    back_up(lab, count)

    lab.say('n1 dies')
    lab.wait(lambda: 'waits, because n1' in says(n2), 60, 'the second daemon', every=2)
    count = goes_on(lab, n1, count)
    n1.kill()
    lab.wait(lambda: 'runs here' in says(n2), 90, 'the service on n2', every=2)
    count = goes_on(lab, n2, count)
    n1.start()
    lab.wait(lambda: n1.loaded() and n1.status(), 120, 'n1 to be back', every=2)
    lab.wait(lambda: 'waits, because n2' in says(n1), 120, 'its daemon', every=2)
    n2.raftblk('service', 'move', VOLUME, timeout=120)
    count = goes_on(lab, n1, count)
    follow(lab, PAGE, 'The way back, at any later time', adapt=with_small_witness)
    goes_on(lab, n1, count)
    lab.wait(lambda: n2.run('drbdadm cstate r0').out.strip() in ('SyncTarget', 'Connected'), 60,
             'DRBD to copy to n2', every=2)
    lab.kill()
