# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL's pgbench as a workload, on ext4 at the start of a system's device.

Debian's PostgreSQL is on the last disk of n1, and runs there in a chroot.  The database is made
once and kept in build/bench, and each system gets a copy.
"""

import contextlib
import hashlib
import os
import signal
import subprocess

from rblab import paths
from rblab.disk import copy_image, system_image

import ext4
import fio
import hardware

DISK = 'system'
MEMORY = 192            # MB that the machines need for this
WORKLOADS = [
    fio.Workload('pgbench', 'pgbench, simple-update, 4 clients', 'iodepth=4', 'TPS'),
    fio.Workload('pgbench-new', 'pgbench on a new volume', 'iodepth=4', 'TPS',
                 needs=fio.NEW_VOLUME),
    fio.Workload('pgbench-snapshots', 'pgbench with snapshots', 'iodepth=4', 'TPS',
                 needs=fio.SNAPSHOT_UNDER_LOAD),
]

ROOT = '/postgres'
INSIDE = ['chroot', ROOT, 'setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', 'env',
          'PATH=/usr/lib/postgresql/15/bin:/bin', 'PGHOST=/tmp', 'PGDATABASE=postgres', 'LANG=C']
MOUNT = f'''set -e
modprobe ext4
mkdir {ROOT}
mount -t ext4 -o noatime {{disk}} {ROOT}
mount --bind /dev {ROOT}/dev
mount -t tmpfs none {ROOT}/tmp
'''
# All that decides about durability stays as PostgreSQL has it.
CREATE = '''set -e
initdb -D /tmp/first -A trust --wal-segsize=4 --no-sync
cat >>/tmp/first/postgresql.conf <<END
listen_addresses = ''
unix_socket_directories = '/tmp'
shared_buffers = 32MB
max_wal_size = 48MB
min_wal_size = 16MB
autovacuum = off
jit = off
END
pg_ctl -D /tmp/first -l /tmp/log -t 600 start
pgbench -iq
pg_ctl -D /tmp/first -t 600 stop
'''
START = 'pg_ctl -D /mnt/data -l /tmp/log -t 600 start'
STOP = 'pg_ctl -D /mnt/data -t 600 stop'
RUN = 'exec pgbench -n -b simple-update -M prepared -c 4 -T {seconds} -l --log-prefix=/tmp/times'


class Postgres:
    """The server and its client, both on one machine."""

    def __init__(self):
        self.node = None
        self.image = system_image('postgresql-15')
        key = hashlib.sha256((os.path.basename(self.image) + CREATE).encode()).hexdigest()[:16]
        self.kept = os.path.join(paths.BUILD, 'bench', f'postgres-{key}.img')

    def shell(self, script, timeout=300):
        return self.node.run([*INSIDE, 'sh', '-c', script], timeout=timeout).out

    def install(self, node):
        """The machine's last disk is still blank, so it can be filled behind its back."""
        self.node = node
        known, disk = os.path.exists(self.kept), hardware.device(len(node.disks) - 1)
        copy_image(self.kept if known else self.image, node.disks[-1].image)
        node.run(MOUNT.format(disk=disk))
        if not known:
            self.shell(CREATE)
            node.run(f'mv {ROOT}/tmp/first {ROOT}')
        node.run(f'mount -o remount,ro {ROOT} && sync {disk}')
        if not known:
            os.makedirs(os.path.dirname(self.kept), exist_ok=True)
            subprocess.run(['cp', '--sparse=always', node.disks[-1].image, f'{self.kept}.new'],
                           check=True)
            os.rename(f'{self.kept}.new', self.kept)

    def copy_to(self, device):
        with ext4.mounted(self.node, device):
            self.node.run(f'cp -a {ROOT}/first /mnt/data', timeout=300)

    @contextlib.contextmanager
    def serving(self, device):
        """The server runs on this device inside.  Its tables are in memory, as on a warm one."""
        with contextlib.ExitStack() as undo:
            undo.enter_context(ext4.mounted(self.node, device, f'{ROOT}/mnt'))
            self.shell(START)
            undo.callback(self.shell, STOP)
            self.shell('cat /mnt/data/base/5/* /mnt/data/global/* >/dev/null')
            yield

    def run(self, seconds):
        self.shell(RUN.format(seconds=seconds), seconds + 60)
        return figures(self.take_log())

    def start(self):
        return self.node.spawn([*INSIDE, 'sh', '-c', RUN.format(seconds=86400)])

    def stop(self, command):
        """pgbench takes this signal for the end of its time."""
        command.kill(signal.SIGALRM)
        command.wait(600, check=True)
        return self.take_log()

    def take_log(self):
        return parse(self.node.run(f'cd {ROOT}/tmp && cat times.* && rm times.*').out)


def parse(log):
    """(time of its end, microseconds) of each transaction"""
    return [(int(seconds) + int(us) / 1e6, int(latency))
            for _, _, latency, _, seconds, us in map(str.split, log.splitlines())]


def figures(ended):
    """Those of fio.run()."""
    if not ended:
        raise ValueError('pgbench finished no transaction')
    times = sorted(latency for _, latency in ended)
    rate = len(times) / (max(ended)[0] - min(end - latency / 1e6 for end, latency in ended))
    return {'rate': rate, 'iops': rate, 'ops': len(times), 'max_us': times[-1],
            **{field: times[int(len(times) * float(percent) / 100)]
               for field, percent in fio.PERCENTILES.items()}}
