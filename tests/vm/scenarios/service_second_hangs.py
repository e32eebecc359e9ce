# SPDX-License-Identifier: GPL-2.0
"""Only the disk of a service's second volume hangs.  The service moves all the same."""

from _common import expect, form
from _service import BEAT, LOST_SAYS, Beats, put_unit, runs_on, says

LAB = {'nodes': 3, 'disk': '64M', 'extra_disks': {'b': '64M'}, 'systemd': [1, 2], 'slow': 2,
       'modules': ['dm_mod']}
TIMEOUT = 600
LONG = True

SERVICE = "raftblk service vol0 --mount /srv/db --mount '/dev/raftblk/wal /srv/wal' --start beat"


def run(lab):
    lab.allow(*LOST_SAYS, r'has not answered', r'answers again')
    n1, n2, n3 = lab
    form(lab, '8M')
    n1.run("modprobe dm_mod; dmsetup create under --table '0 131072 linear /dev/vdb 0'; "
           'dmsetup mknodes')
    n1.raftblk('create', 'wal', '/dev/mapper/under', '--addr', n1.address, '--log-size', '8M',
               timeout=120)
    token = n1.raftblk('token', 'wal').out.strip()
    for node in n2, n3:
        node.raftblk('join', 'n1', '/dev/vdb', '--addr', node.address, '--token', token,
                     timeout=120)
    n1.run('mkfs.ext4 -q /dev/raftblk/vol0; mkfs.ext4 -q /dev/raftblk/wal; udevadm settle',
           timeout=120)
    beats = Beats(lab)
    for node in n1, n2:
        put_unit([node], 'beat.service', BEAT)
        beats.listen(node)
    n1.run(SERVICE, timeout=120)
    runs_on(n1)
    n2.run(SERVICE, timeout=120)
    lab.wait(lambda: 'waits, because n1' in says(n2), 30, 'the second daemon', every=2)
    n1.run('echo kept >/srv/wal/a; sync; dmsetup suspend --nolockfs --noflush under')
    n1.detach('echo waits >/srv/wal/b; sync /srv/wal/b')
    beats.next(2)
    expect('the machines that ran it', beats.order, [1, 2])
    expect('the file', n2.run('cat /srv/wal/a').out, 'kept\n')
    lab.kill()
