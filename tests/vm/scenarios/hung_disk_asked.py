# SPDX-License-Identifier: GPL-2.0
"""A disk hangs and its queue is full: commands get an answer, and the volume can be taken down."""

import signal

from _common import DEVICE, VOLUME, expect, form, up

LAB = {'nodes': 1, 'disk': '64M'}
TIMEOUT = 240
SUBMITTER = 'for p in /proc/[0-9]*; do grep -q raftblk-submit $p/comm && cat $p/stack; done'
WRITERS = f"grep -l '[o]f={DEVICE}' /proc/[0-9]*/cmdline"
READ = (f'fio --name=read --filename={DEVICE} --rw=randread --bs=4k --direct=1 --ioengine=libaio '
        '--iodepth=8 --time_based --runtime=1d --output-format=terse')


def inflight(node):
    return sum(map(int, node.run('cat /sys/block/vda/inflight').out.split()))


def hang(lab, node):
    """Stop the disk while reads fill its queue; then a write waits for a place there.

    The reads are under way before, because a disk that is known to hang gets none.  A flush of the
    worker's own may be in the queue already, and is not counted.  So one place may look free, and
    the first writes may still find it.
    """
    node.run('echo 4 > /sys/block/vda/queue/nr_requests')
    node.run('echo 0 > /proc/sys/kernel/hung_task_timeout_secs')    # they hang on purpose
    queues = lab.about['smp']       # each processor has its own
    for processor in range(queues):
        node.detach(f'{READ} --cpus_allowed={processor} --write_iolog=/tmp/reads{processor}')
    lab.wait(lambda: all(node.run(f'grep -q " read " /tmp/reads{processor}', check=False).rc == 0
                         for processor in range(queues)), 60, 'the reads to begin')
    node.disks[0].process.signal(signal.SIGSTOP)
    lab.wait(lambda: inflight(node) >= 4 * queues - 1, 10, 'the queue to be full')
    for i in range(4):
        node.detach(f'dd if=/dev/zero of={DEVICE} bs=4k count=1 oflag=direct conv=notrunc seek={i}')
    lab.wait(lambda: 'get_tag' in node.run(SUBMITTER, check=False).out, 20, 'a write to wait')


def run(lab):
    lab.allow(r'^(Buffer )?I/O error.* dev raftblk0',       # whom --force cuts off
              r'^raftblk0 \(vol0\): the volume is down, but /dev/vda stays in use until')
    node = form(lab, '8M')
    hang(lab, node)
    lab.wait(lambda: 'has not answered for' in node.raftblk('status', check=False, timeout=5).out, 20,
             'status to tell that the disk hangs')
    change = f'raftblk set {VOLUME} io-timeout=30s'
    expect('a command that waits can be killed',
           node.run(f'timeout -s KILL 1 {change}', check=False).rc, 137)
    for command in (change, f'raftblk verify {VOLUME}'):
        node.detach(command)
    said = node.raftblk('down', VOLUME, '--force', timeout=30).err
    expect('down does not wait for the disk', 'stays in use' in said)
    lab.wait(lambda: not node.run(WRITERS, check=False).out, 20, 'the writers to end')
    lab.wait(lambda: node.run(f'test -e {DEVICE}', check=False).rc, 20, 'the device to go')
    refused = node.raftblk('up', node.device, check=False, timeout=10)
    expect('up tells why not', 'has not finished its last requests' in refused.err)
    got = node.run('sleep 1; timeout -s KILL 60 modprobe nbd && timeout -s KILL 60 rmmod nbd',
                   check=False)
    expect('another family of generic netlink comes and goes', got.rc, 0)
    node.disks[0].process.signal(signal.SIGCONT)
    lab.wait(lambda: node.run('rmmod raftblk', check=False).rc == 0, 30,
             'every command to end and the volume to go')
    up(node)
