# SPDX-License-Identifier: GPL-2.0
"""PostgreSQL's pgbench as a workload, on ext4 at the start of a system's device.

Debian's PostgreSQL is on the last disk of n1, and runs there in a chroot.  The database is made
once, and each system gets a copy.
"""

import contextlib
import os
import subprocess

from rblab import paths

import fio
import hardware

ROOM = 160 << 20        # bytes of the filesystem
DISK = '512M'           # as mksystem makes it
MEMORY = 192            # MB that the machines need for this
WORKLOAD = fio.Workload('pgbench', 'pgbench, simple-update, 4 clients', '', 'TPS')

ROOT = '/postgres'
INSIDE = ['chroot', ROOT, 'setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', 'env',
          'PATH=/usr/lib/postgresql/15/bin:/bin', 'PGHOST=/tmp', 'PGDATABASE=postgres', 'LANG=C']
MOUNT = f'''set -e
modprobe ext4
mkdir {ROOT}
mount -t ext4 -o ro {{disk}} {ROOT}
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
COPY = f'''set -e
mkfs.ext4 -qF -b 4096 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 {{device}} {ROOM >> 10}k
mount -t ext4 {{device}} {ROOT}/mnt
cp -a {ROOT}/tmp/first {ROOT}/mnt/data
umount {ROOT}/mnt
'''
START = 'pg_ctl -D /mnt/data -l /tmp/log -t 600 start'
STOP = 'pg_ctl -D /mnt/data -t 600 stop'
RUN = ('cd /tmp && pgbench -n -b simple-update -M prepared -c 4 -T {seconds} -l --log-prefix=times '
       '>&2 && cat times.* && rm times.*')


class Postgres:
    """The server and its client, both on one machine."""

    def __init__(self):
        self.node = None
        self.image = subprocess.run([os.path.join(paths.VM, 'guest', 'mksystem'), 'postgresql-15'],
                                    check=True, text=True, stdout=subprocess.PIPE).stdout.strip()

    def shell(self, script, timeout=300):
        return self.node.run([*INSIDE, 'sh', '-c', script], timeout=timeout).out

    def install(self, node):
        """The machine's last disk is still blank, so it can be filled behind its back."""
        self.node = node
        subprocess.run(['dd', f'if={self.image}', f'of={node.disks[-1].image}', 'bs=1M',
                        'conv=notrunc,sparse', 'status=none'], check=True)
        node.run(MOUNT.format(disk=hardware.device(len(node.disks) - 1)))
        self.shell(CREATE)

    def copy_to(self, device):
        self.node.run(COPY.format(device=device), timeout=300)

    @contextlib.contextmanager
    def serving(self, device):
        """The server runs on this device inside.  Its tables are in memory, as on a warm one."""
        with contextlib.ExitStack() as undo:
            self.node.run(['mount', '-t', 'ext4', '-o', 'noatime', device, f'{ROOT}/mnt'])
            undo.callback(self.node.run, ['umount', f'{ROOT}/mnt'])
            self.shell(START)
            undo.callback(self.shell, STOP)
            self.shell('cat /mnt/data/base/5/* /mnt/data/global/* >/dev/null')
            yield

    def run(self, seconds, ramp):
        return parse(self.shell(RUN.format(seconds=ramp + seconds), ramp + seconds + 60), ramp)


def parse(log, ramp):
    """The figures of fio.run(), from pgbench's line for each transaction.

    'all_ops' counts those of the ramp too.
    """
    ended = [(int(seconds) + int(us) / 1e6, int(latency))
             for _, _, latency, _, seconds, us in map(str.split, log.splitlines())]
    begin = min(end - latency / 1e6 for end, latency in ended) + ramp
    times = sorted(latency for end, latency in ended if end > begin)
    if not times:
        raise ValueError('pgbench finished no transaction after its ramp')
    rate = len(times) / (max(ended)[0] - begin)
    return {'rate': rate, 'iops': rate, 'ops': len(times), 'all_ops': len(ended),
            'max_us': times[-1],
            **{field: times[int(len(times) * float(percent) / 100)]
               for field, percent in fio.PERCENTILES.items()}}
