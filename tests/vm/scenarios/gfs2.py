# SPDX-License-Identifier: GPL-2.0
"""GFS2 with corosync, DLM and fence_raftblk, through power cuts and partitions.

CUTS in the environment says how many; 6 by default.
"""

import os
import re

from rblab import paths

from _common import DEVICE, VOLUME, back, expect, finish, form, leader, member
from _shared import COROSYNC, Files, cuts, isolate, on_all
from fence import FENCED_SAYS

LAB = {'nodes': 3, 'disk': '256M', 'systemd': [1, 2, 3], 'mem': 512,
       'packages': ['gfs2-utils', 'dlm-controld', 'corosync'], 'modules': ['gfs2']}
TIMEOUT = 7200
LONG = True

PAGE = os.path.join(paths.VM, '..', '..', 'Documentation', 'cluster-filesystem.md')
# The modules are loaded already, and are not on the system's disk.  udev has not seen them.
INSTALL = '''set -e
mkdir -p /etc/dlm /etc/systemd/system/dlm.service.d /var/log/corosync /var/lib/corosync
printf '[Service]\\nExecStartPre=\\nExecStartPre=udevadm trigger --settle -c add -s misc\\n' \\
    >/etc/systemd/system/dlm.service.d/lab.conf
printf '[Service]\\nType=oneshot\\nExecStart=/bin/true\\n' \\
    >/etc/systemd/system/modprobe@configfs.service
echo '{corosync}' >/etc/corosync/corosync.conf
echo '{dlm}' >/etc/dlm/dlm.conf
systemctl daemon-reload
sync
'''
# A machine that mounts before corosync has found the others can hang in DLM.
START = ('systemctl start dlm && '
         'until [ $(dlm_tool status | grep -c "^node . M") = 3 ]; do sleep 1; done')
# DLM of Linux 6.1 warns of a memcpy() of its own.  Other warnings still show by their first line.
DLM_SAYS = (r'^(WARNING|RIP): .*dlm_add_requestqueue', r'-\[ (cut here|end trace)',
            r'^Modules linked in:', r'^Call Trace:')
MOUNT = f'mount -t gfs2 {DEVICE} /mnt'
# What fsck says when it finds nothing.
FSCK_STEPS = (r'Initializing fsck|Validating resource group index\.|Level 1 .* are good\.|'
              r'\(level 1 passed\)|Starting \w+|\d+ percent complete\.|Reconciling bitmaps\.|'
              r'\w+ completed in [\d.]+s|fsck\.gfs2 complete')
# When GFS2 of Linux 6.1 replays a journal, it changes the totals that df shows without taking their
# lock.  So they are wrong after some power cuts, also on a plain shared disk.
FSCK_TOTALS = r'(?s)The statfs file is wrong:.*?The statfs file was not fixed\.'


def fsck_findings(said):
    return re.sub(FSCK_STEPS, '', re.sub(FSCK_TOTALS, '', said)).split()


def dlm_conf():
    with open(PAGE, encoding='utf-8') as page:
        return page.read().split('```\n')[1]


def is_fenced(asker, node):
    return member(asker, node.number)['fenced']


def lose(lab, files, node, by_partition):
    others = [other for other in lab if other is not node]
    if by_partition:
        isolate(lab, node)
    else:
        node.kill(keep=node.number)
    lab.wait(lambda: is_fenced(others[0], node), 120, f'DLM to fence {node.name}', every=1)
    files.go_on(others)
    if by_partition:
        # Its journal was replayed.  Now the writes that wait there could reach the leader.
        node.run('systemctl kill --signal STOP corosync')
        lab.heal()
        lab.wait(lambda: node.status(VOLUME)['fenced'], 60, f'{node.name} to learn of its fence')
        files.go_on(others)
        node.kill()


def come_back(lab, files, node):
    node.start()
    lab.wait(lambda: node.status(), 120, f'the member of {node.name} to come up', every=1)
    back(lab, node)
    node.run(START, timeout=120)
    lab.wait(lambda: not is_fenced(node, node), 60, f'DLM to unfence {node.name}', every=1)
    node.run(MOUNT, timeout=120)
    files.write(node)


def through_cuts(lab):
    form(lab, '16M', create=['--shared'])
    on_all(lab, INSTALL.format(corosync=COROSYNC, dlm=dlm_conf()))
    on_all(lab, START)
    lab.node(1).run(f'mkfs.gfs2 -q -O -K -p lock_dlm -t lab:all -j 3 -J 8 {DEVICE}', timeout=120)
    for node in lab:
        node.run(MOUNT, timeout=120)
    files = Files(lab)
    files.write(*lab)
    for number in range(cuts(lab)):
        files.go_on(lab, 5)
        node = leader(lab)
        if number % 3 == 2:
            node = lab.node(node.number % 3 + 1)
        lab.say(f'{number + 1}: {"partition" if number % 2 else "power cut"} of {node.name}')
        lose(lab, files, node, number % 2)
        come_back(lab, files, node)
    files.go_on(lab)
    files.stop(lab)
    files.check(lab)
    on_all(lab, 'umount /mnt')
    said = lab.node(1).run(f'fsck.gfs2 -n {DEVICE} 2>&1', check=False, timeout=300)
    expect(f'what fsck has found:\n{said.out}', fsck_findings(said.out), [])
    expect('the exit code of fsck', said.rc, 4 if re.search(FSCK_TOTALS, said.out) else 0)
    on_all(lab, 'systemctl stop dlm corosync')


def run(lab):
    lab.allow(*DLM_SAYS, *FENCED_SAYS, r'^(Buffer )?I/O error.* dev raftblk0',
              r'^gfs2: .*I/O error')
    try:
        through_cuts(lab)
    except Exception:
        for node in lab:
            if node.alive():
                lab.say(node.run('dlm_tool status; journalctl -n 15 -u dlm',
                                 check=False).out)
        raise
    finish(lab)
