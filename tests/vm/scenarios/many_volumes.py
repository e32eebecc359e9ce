# SPDX-License-Identifier: GPL-2.0
"""An idle volume takes at most 2 MiB, 100 run with 512 MB, and `up` refuses one too many."""

from _common import expect

LAB = {'nodes': 3, 'disk': '2G', 'mem': 512, 'slow': 2}
TIMEOUT = 900
LONG = True

ALL = 100
FIRST = 4           # the shared reserves grow up to here
MEASURED = 12       # with three members each, like the first
SECTORS = 20 << 11
LIMIT = 2048        # KiB; the tables of such small volumes are counted, too


def device(number):
    return f'/dev/mapper/disk{number}'


def devices(node, count):
    node.run(f'''set -e; modprobe dm_mod
        for n in $(seq 0 {count - 1}); do
            dmsetup create disk$n --table "0 {SECTORS} linear /dev/vda $((n * {SECTORS}))"
        done; dmsetup mknodes''', timeout=300)


def create(node, number, **more):
    return node.raftblk('create', f'v{number}', device(number), '--addr', node.address,
                        '--log-size', '4M', '--assume-zero', **more)


def form(lab, numbers):
    first, *others = lab
    for number in numbers:
        create(first, number)
        token = first.raftblk('token', f'v{number}').out.strip()
        for node in others:
            node.raftblk('join', first.address, device(number), '--addr', node.address,
                         '--token', token, '--assume-zero', timeout=120)


def write(node, numbers, mib):
    """To all these volumes at once."""
    node.run(f'''set -e; pids=
        for n in {" ".join(map(str, numbers))}; do
            dd if=/dev/zero of=/dev/raftblk$n bs=256k count={4 * mib} oflag=direct & pids="$pids $!"
        done
        for pid in $pids; do wait $pid; done''', timeout=400)


def free_kib(node):
    """With the free pages that the processor keeps for itself."""
    return int(node.run('''echo 3 > /proc/sys/vm/drop_caches
        awk '$1 == "pages" && $2 == "free" { n += $3 } $1 == "count:" { n += $2 }
             END { print 4 * n }' /proc/zoneinfo''').out)


def measure(lab):
    form(lab, range(FIRST))
    before = [free_kib(node) for node in lab]
    numbers = range(FIRST, FIRST + MEASURED)
    form(lab, numbers)
    for number in numbers:
        write(lab.node(1), [number], 3)

    first = lab.node(1)
    lab.wait(lambda: before[0] - free_kib(first) < MEASURED * 3072, 30, 'payloads to be dropped')
    lab.sleep(8)        # by then the last volume is idle on all machines
    each = [(was - free_kib(node)) // MEASURED for was, node in zip(before, lab)]
    lab.say(f'an idle volume takes {each} KiB on the three machines')
    return max(each)


def silent_peers(lab):
    """Waiting for a machine that does not answer takes no place in the workqueue."""
    node = lab.node(3)
    lab.partition()
    lab.wait(lambda: 'SYN-SENT' in node.run('ss -tn').out, 60, 'attempts to connect')
    for _ in range(10):
        lab.wait(lambda: node.run('ss -tn').out.count('SYN-SENT') > MEASURED, 60, 'many of them')
        busy = node.run('cat /proc/[0-9]*/comm', check=False).out.count('+raftblk-net')
        expect(f'{busy} threads are connecting', busy < MEASURED // 2)
    lab.heal()


def run(lab):
    first = lab.node(1)
    lab.allow(r'drop_caches: 3$')
    lab.load()
    for node in lab:
        devices(node, ALL + 1 if node is first else FIRST + MEASURED)
    idle = measure(lab)
    silent_peers(lab)
    lab.kill(2, 3)
    alone = range(FIRST + MEASURED, ALL)
    for number in alone:
        create(first, number)
    lab.say(f'{ALL} volumes are up, and {free_kib(first) >> 10} MiB are free')
    write(first, alone, 3)

    create(first, ALL)
    first.raftblk('down', f'v{ALL}')
    lab.sleep(6)
    first.run('''set -e; mkdir /tmp/hog; mount -t tmpfs -o size=100% none /tmp/hog
        while [ $(awk '/^MemAvailable/ { print $2 }' /proc/meminfo) -gt 20480 ]; do
            head -c 2097152 /dev/zero >> /tmp/hog/file
        done''', timeout=300)
    refused = first.raftblk('up', device(ALL), check=False)
    expect(f'up without memory ({refused.err})', 'too little free memory' in refused.err)
    first.run('umount /tmp/hog')
    first.raftblk('up', device(ALL))
    write(first, [ALL], 1)
    lab.kill(1)
    expect(f'{idle} KiB for an idle volume', idle <= LIMIT)
