# SPDX-License-Identifier: GPL-2.0
"""The commands of cluster-filesystem.md, word for word, and a reboot."""

import _ocfs2
from _common import VOLUME, expect, finish, form
from _page import follow
from _shared import on_all

LAB = {'nodes': 3, 'disk': '256M', 'systemd': [1, 2, 3], 'packages': ['ocfs2-tools', 'mawk'],
       'modules': ['ocfs2_stack_o2cb', 'ocfs2_dlmfs', 'ocfs2']}
TIMEOUT = 1200
LONG = True

PAGE = 'cluster-filesystem.md'
# The package is unpacked already.  This is what the scripts of the packages would have done.
INSTALL = ('ln -sf mawk /usr/bin/awk; printf "O2CB_ENABLED=false\\nO2CB_BOOTCLUSTER=ocfs2\\n" '
           '>/etc/default/o2cb; ln -sf /proc/mounts /etc/mtab')


def run(lab):
    n1, _, n3 = lab
    form(lab, '16M')
    follow(lab, PAGE, 'The steps', together=True, timeout=120,
           adapt=lambda command: INSTALL if command.startswith('apt install') else command)
    expect('status', 'shared, open for writing on n1, n2 and n3' in
           n1.raftblk('status', VOLUME).out)
    said = n1.raftblk('service', VOLUME, '--mount', '/mnt', check=False)
    expect('a service', (said.rc, 'vol0 is shared' in said.err), (1, True))

    lab.say('n3 mounts it at boot')
    n3.reboot(120)
    lab.wait(lambda: ' /data ' in n3.run('cat /proc/mounts').out, 120, 'the mount', every=2)
    expect('the files', sorted(n3.run('cat /data/hello-*').out.split()), ['n1', 'n2', 'n3'])

    on_all(lab, 'umount /data')
    # udev reads the volume when the last writer has closed it, and a fence would fail those reads.
    lab.wait(lambda: 'open for writing on' not in n3.raftblk('status', VOLUME).out, 60, 'the close')
    n3.run('udevadm settle')
    follow(lab, PAGE, 'Fencing', together=True, timeout=120)
    _ocfs2.fsck(n3)
    # All go down at once, so udev must not be reading the volume.
    on_all(lab, 'ln -s /dev/null /etc/udev/rules.d/60-raftblk.rules && udevadm control --reload '
                '&& udevadm settle')
    finish(lab)
