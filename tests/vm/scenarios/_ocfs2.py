# SPDX-License-Identifier: GPL-2.0
"""OCFS2 on machines without systemd."""

from _common import DEVICE, expect
from _shared import on_all

CLUSTER = 'cluster:\n\theartbeat_mode = local\n\tnode_count = 3\n\tname = lab\n' + ''.join(
    f'\nnode:\n\tnumber = {n}\n\tcluster = lab\n\tip_port = 7777\n\tip_address = 10.0.0.{n}\n'
    f'\tname = n{n}\n' for n in (1, 2, 3))

# What the package's service does.  A machine counts as dead after 20 s instead of 60 s.
START = f'''set -e
echo 6 >/proc/sys/kernel/printk
mkdir -p /etc/ocfs2 /dlm
echo '{CLUSTER}' >/etc/ocfs2/cluster.conf
for module in ocfs2_stack_o2cb ocfs2_dlmfs ocfs2; do modprobe $module; done
grep -q configfs /proc/mounts || mount -t configfs none /sys/kernel/config
mount -t ocfs2_dlmfs none /dlm
echo o2cb >/sys/fs/ocfs2/cluster_stack
o2cb register-cluster lab
echo 11 >/sys/kernel/config/cluster/lab/heartbeat/dead_threshold
echo 15000 >/sys/kernel/config/cluster/lab/idle_timeout_ms
'''
MKFS = f'mkfs.ocfs2 -q -N 3 -b 4096 -J size=4M --nodiscard {DEVICE}'
MOUNT = f'mount -t ocfs2 {DEVICE} /mnt'


def make(lab):
    on_all(lab, START)
    lab.node(1).run(MKFS, timeout=120)
    on_all(lab, MOUNT)


def await_recovery(lab, dead):
    """Wait until another machine has replayed the journal of this one."""
    def replays():
        return [node.console().count(f'End replay journal (node {dead.number},') for node in lab]

    before = replays()
    lab.wait(lambda: replays() != before, 120, f'the journal of {dead.name} to be replayed',
             every=0.5)


def fsck(node):
    """It asks before each repair, so a question means that it has found something."""
    said = node.run(f'fsck.ocfs2 -fn {DEVICE} 2>&1', timeout=300).out
    expect(f'fsck is content:\n{said}', 'All passes succeeded' in said and '?' not in said)
