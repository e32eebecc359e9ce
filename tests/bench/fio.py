# SPDX-License-Identifier: GPL-2.0
"""The workloads, and what one run of fio reports about one of them."""

import json
import signal
import statistics

from rblab import CommandFailed
from rblab.disk import parse_size

COMMON = ['--name=bench', '--direct=1', '--ioengine=libaio', '--thread',
          '--norandommap', '--output-format=json', '--output=/tmp/fio.json']
SLACK = 30          # seconds fio may take beyond its runtime before it counts as stuck
PERCENTILES = {'p50_us': '50.000000', 'p90_us': '90.000000', 'p95_us': '95.000000',
               'p99_us': '99.000000', 'p999_us': '99.900000'}
# What a workload needs of a thin volume
BLANK, SNAPSHOT, NEW_VOLUME = 'blank blocks', 'a snapshot before', 'a new volume'
SNAPSHOT_UNDER_LOAD = 'a snapshot before each window'


class FioError(Exception):
    """fio ran, but its report is not a measurement."""


class Workload:
    """Options of fio, and the unit of its speed.

    many    how many times as many requests as usual it takes to count their instructions
    usual   measured also if nobody names it
    needs   the state of a thin volume that it runs on, if it is about thin pools
    span    the bytes of a new volume and of its working area, if not the usual ones
    """

    def __init__(self, name, title, options, unit='IOPS', many=1, usual=True, needs='', span=0):
        self.needs, self.span = needs, span
        self.name, self.title, self.unit, self.many, self.usual = name, title, unit, many, usual
        self.options = [f'--{option}' for option in options.split()]
        self.values = dict(option.split('=') for option in options.split())
        self.bytes = parse_size(self.values.get('bs', 0))       # of a request
        self.side = ('read' if 'rw=randread' in options else
                     'mixed' if 'unified_rw_reporting' in options else 'write')
        self.depth = int(self.values.get('iodepth', 1))
        self.is_raw = 'iodepth' in self.values and bool(self.bytes)     # without a filesystem
        self.scale = self.bytes / 1e6 if unit == 'MB/s' else 1          # of requests a second
        self.writes = 0 if self.side == 'read' else 1 - int(self.values.get('rwmixread', 0)) / 100

    def requests_to_write(self, size):
        return round(size / self.bytes / self.writes)

    def requests(self, usual):
        """How many to count: whole batches, and enough to fill the queue."""
        return max(round(usual * self.many / self.depth), 1) * self.depth


WORKLOADS = [
    Workload('randwrite-qd1', '4 KiB random write, QD 1', 'rw=randwrite bs=4k iodepth=1'),
    Workload('randwrite-qd32', '4 KiB random write, QD 32', 'rw=randwrite bs=4k iodepth=32'),
    Workload('seqwrite-qd8', '128 KiB sequential write, QD 8', 'rw=write bs=128k iodepth=8',
             'MB/s'),
    # Reads are so cheap that few of them would be less than what idle machines do.
    Workload('randread-qd32', '4 KiB random read, QD 32', 'rw=randread bs=4k iodepth=32', many=20),
    Workload('write-fsync', '4 KiB random write, each with fsync',
             'rw=randwrite bs=4k iodepth=1 fsync=1'),
    Workload('overwrite-qd32', '4 KiB random write within 1 MiB, QD 32',
             'rw=randwrite bs=4k iodepth=32 size=1m'),
    Workload('rewrite-qd32', '4 KiB random write within 16 MiB, QD 32',
             'rw=randwrite bs=4k iodepth=32 size=16m', many=8),
    Workload('randwrite-qd8', '4 KiB random write, QD 8', 'rw=randwrite bs=4k iodepth=8',
             usual=False),
    # With a mere depth, it is chance how many writes arrive together.
    Workload('randwrite-batch8', '4 KiB random write, 8 at once',
             'rw=randwrite bs=4k iodepth=8 iodepth_batch_submit=8 iodepth_batch_complete_min=8',
             usual=False),
    Workload('randwrite-batch32', '4 KiB random write, 32 at once',
             'rw=randwrite bs=4k iodepth=32 iodepth_batch_submit=32 iodepth_batch_complete_min=32',
             usual=False),
    Workload('randwrite-qd256', '4 KiB random write, QD 256', 'rw=randwrite bs=4k iodepth=256',
             usual=False),
    Workload('randread-qd1', '4 KiB random read, QD 1', 'rw=randread bs=4k iodepth=1', usual=False),
    Workload('seqwrite-1m', '1 MiB sequential write, QD 8', 'rw=write bs=1m iodepth=8', 'MB/s',
             many=1 / 40, usual=False),
    Workload('mixed-qd32', '4 KiB, 70 % reads, 30 % writes, QD 32',
             'rw=randrw rwmixread=70 bs=4k iodepth=32 unified_rw_reporting=1', usual=False),
    Workload('mixed-batch32', '4 KiB, 70 % reads, 32 at once',
             'rw=randrw rwmixread=70 bs=4k iodepth=32 unified_rw_reporting=1 '
             'iodepth_batch_submit=32 iodepth_batch_complete_min=32', usual=False),
]
USUAL = [one.name for one in WORKLOADS if one.usual]
# Each of these writes goes to another chunk of a thin pool.
CHUNK = 64 << 10
STRIDE = f'rw=write:{CHUNK - 4096} bs=4k'
STRIDING = [
    Workload('first-write', '4 KiB first write, QD 32', f'{STRIDE} iodepth=32', needs=BLANK),
    Workload('first-write-fsync', '4 KiB first write, each with fsync',
             f'{STRIDE} iodepth=1 fsync=1', needs=BLANK),
    Workload('after-snapshot', '4 KiB write after a snapshot, QD 32', f'{STRIDE} iodepth=32',
             needs=SNAPSHOT),
    Workload('after-snapshot-fsync', '4 KiB write after a snapshot, each with fsync',
             f'{STRIDE} iodepth=1 fsync=1', needs=SNAPSHOT),
]
# In so large a volume, nearly each random write is the first to its chunk.
THIN = [*STRIDING,
        Workload('first-write-large', '4 KiB random first write in 250 GiB, QD 32',
                 'rw=randwrite bs=4k iodepth=32', needs=NEW_VOLUME, span=250 << 30)]


def named(name):
    return next(one for one in WORKLOADS if one.name == name)


def run(node, device, workload, size, seconds, ramp=0, offset=0):
    """Run a workload; return {'rate', 'ops', 'p50_us', 'p99_us', ...}.

    ramp: seconds that it runs before anything counts; offset: where the working area begins
    """
    return measure(node, device, workload, size, ramp + seconds + SLACK,
                   ['--time_based', f'--runtime={seconds * 1e3:.0f}ms',
                    f'--ramp_time={ramp * 1e3:.0f}ms', f'--offset={offset}'])


def run_requests(node, device, workload, size, requests):
    """The same with a number of requests, however long they take."""
    return measure(node, device, workload, size, 600, ['--io_size=1t', f'--number_ios={requests}'])


def measure(node, device, workload, size, timeout, until):
    command = node.run(['fio', *COMMON, f'--filename={device}', f'--size={size}', *until,
                        *workload.options], check=False, timeout=timeout)
    if command.rc:
        raise CommandFailed(command)
    return parse(node.run(['cat', '/tmp/fio.json']).out, workload)


def start(node, device, workload, size, offset=0):
    """Run a workload until stop()."""
    node.run('rm -f /tmp/fio*')         # fio would append to its logs
    return node.spawn(['fio', *COMMON, f'--filename={device}', f'--size={size}',
                       f'--offset={offset}', '--time_based', '--runtime=1d',
                       '--write_iolog=/tmp/fio-issued.log', '--write_lat_log=/tmp/fio-ended',
                       '--log_unix_epoch=1', *workload.options])


def stop(node, workload, command):
    """Return (time of its end, microseconds) of each request."""
    command.kill(signal.SIGTERM)
    command.wait(600)
    parse(node.run(['cat', '/tmp/fio.json']).out, workload)     # for its errors
    return parse_logs(node.run(['cat', '/tmp/fio-issued.log']).out,
                      node.run(['cat', '/tmp/fio-ended_lat.1.log']).out, workload)


def parse_logs(issued, ended, workload):
    """fio logs the end of a request only in milliseconds, and without its fsync.

    But it then issues the next one, and logs that in microseconds since its own start.
    """
    begins = [int(words[0]) / 1e6 for words in map(str.split, issued.splitlines())
              if words[2] in ('read', 'write')]
    logged = [(int(ms) / 1e3, int(ns) / 1e3)
              for ms, ns, *_ in (line.split(',') for line in ended.splitlines())]
    started = statistics.median(b - a for a, b in zip(
        begins, sorted(end - us / 1e6 for end, us in logged))) + 0.0005     # fio rounds down
    return [(started + end, (end - begin) * 1e6 if 'fsync' in workload.values else us)
            for begin, end, (_, us) in zip(begins, begins[workload.depth:], logged)]


def fill(node, device, size, offset=0, block='128k'):
    """Write the whole working area, because reads of blank blocks would be too cheap."""
    node.run(['fio', '--name=fill', '--direct=1', '--ioengine=libaio', '--thread',
              '--rw=write', f'--bs={block}', '--iodepth=8', f'--filename={device}',
              f'--size={size}', f'--offset={offset}', '--output=/tmp/fio.fill'], timeout=600)


def parse(text, workload):
    """The figures in fio's JSON, which may follow messages of its own."""
    job = json.loads(text[text.index('{'):])['jobs'][0]
    if job['error']:
        raise FioError(f'fio: error {job["error"]}')
    side = job[workload.side]
    if not side['io_bytes']:
        raise FioError('fio finished no request')
    # From the bytes, because fio's count of requests lacks those in flight at the end of a ramp.
    megabytes, iops = side['bw_bytes'] / 1e6, side['bw_bytes'] / workload.bytes
    parts = latency_parts(job, side, iops)
    return {'rate': iops if workload.unit == 'IOPS' else megabytes,
            'iops': iops, 'mb_s': megabytes, 'ops': side['io_bytes'] // workload.bytes,
            'bytes': side['io_bytes'],
            'max_us': sum(part['max'] for part in parts) / 1e3,
            **{field: sum(part['percentile'][name] for part in parts) / 1e3
               for field, name in PERCENTILES.items()}}


def latency_parts(job, side, iops):
    """Those of fio's latencies that add up to a request, with its fsync if it has one.

    With libaio, fio 3.33 times an fsync from the start of the write before it.  That shows:
    together they would take longer than the time from one request to the next.
    """
    write, fsync = side['clat_ns'], job.get('sync', {}).get('lat_ns', {})
    if not fsync.get('percentile'):
        return [write]
    if write['mean'] + fsync['mean'] > 1e9 / iops:
        return [fsync]
    return [write, fsync]
