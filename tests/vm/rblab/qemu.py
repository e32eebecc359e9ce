# SPDX-License-Identifier: GPL-2.0
"""QEMU's command line, and its monitor."""

import json
import socket

from .agent import PORTS

# norandmaps: emulation keeps translated code by its address.  With random ones each program that
# starts is translated once more, and a page that held a library becomes very slow to overwrite.
#
# The last three: an emulated processor may get no time for a while, and that is no lockup.
COMMAND_LINE = ('console=ttyS0 loglevel=5 panic=-1 no_timer_check tsc=reliable '
                'no5lvl init_on_alloc=0 cryptomgr.notests random.trust_cpu=on '
                'nowatchdog mitigations=off norandmaps rcupdate.rcu_cpu_stall_timeout=300 '
                'workqueue.watchdog_thresh=300 sysctl.kernel.hung_task_timeout_secs=600')

# A processor without vector instructions for CRC32C and ciphers.  Their emulation is several times
# slower than that of plain code.
PLAIN_CPU = 'qemu64,+rdrand,+smep,+smap'
# One with them, but without AVX2.  QEMU 7.2 and 10.0 read 32 bytes for vinserti128, which has an
# operand of 16.  So the kernel's Poly1305 crashes at the end of a buffer.
VECTOR_CPU = 'max,-avx2'

# For measuring time.  The emulator computes the instruction for CRC32C bit by bit, 100 times slower
# than a real processor, while copies are as fast as the host's.  Without it the kernel uses tables.
BENCH_CPU = 'max,-sse4.2'

# Makes time pass slower for a program.  The dynamic linker replaces $LIB.
SLOW_CLOCK = '/usr/$LIB/faketime/libfaketimeMT.so.1'

# After a reset, the NVMe driver of Linux 6.1 sends requests before it tells the controller about
# its shadow doorbells.  QEMU may then miss those requests for good.
NO_SHADOW_DOORBELLS = ['-global', 'nvme.dbcs=off']
HAS_DOORBELL_OPTION = '10.0'

# An older QEMU may keep a translation of code that another processor has just changed.  Linux then
# dies of "Oops: int3".
EMULATES_SMP = '8.1'


class MonitorError(Exception):
    """QEMU refused a command, or is gone."""


def uuid(node: int) -> str:
    return f'6c61622d-0000-4000-8000-{node:012x}'


def command(node, sockets, kernel, initrd, host, mem, smp, console, more=(),
            append=''):
    """Without disks and network: these come as words in more.

    maxcpus: for a machine that can never have a second processor, QEMU emulates memory barriers
    as nothing.  But disks and cards run beside the only one.  Then now and then a request or an
    answer goes unnoticed, and the device stands still for ever.

    cores: the debug kernel has no ACPI, so it finds only one processor in each socket.
    """
    slow = host.get('slow', 1)
    clock = [] if slow == 1 else ['env', f'LD_PRELOAD={SLOW_CLOCK}', f'FAKETIME=+0 x{1 / slow}']
    if kernel.arch:
        speed = ['-accel', 'tcg,thread=multi', '-cpu', 'cortex-a72']
        words = COMMAND_LINE.replace('ttyS0', 'ttyAMA0')
    elif host['kvm']:
        speed = ['-accel', 'kvm', '-cpu', 'host']
        words = COMMAND_LINE
    else:
        speed = ['-accel', 'tcg,thread=multi', '-cpu', host.get('cpu', PLAIN_CPU)]
        words = f'{COMMAND_LINE} tsc_early_khz={host["tsc_khz"] * slow}'
        if not kernel.debug:    # ACPI runs a long program to find the interrupt of each device
            words += ' acpi=noirq'
    ports = []
    for port in range(PORTS):
        ports += ['-chardev', f'socket,id=lab{port},server=on,wait=off,'
                              f'path={sockets}/n{node}.lab{port}',
                  '-device', f'virtserialport,chardev=lab{port},name=lab{port}']
    program = 'qemu-system-aarch64' if kernel.arch else host.get('qemu', 'qemu-system-x86_64')
    return [*host.get('wrapper', ()), *clock, program, '-nodefaults', '-no-user-config',
            '-display', 'none', '-no-reboot', '-name', f'n{node}',
            '-uuid', uuid(node),
            '-M', kernel.machine, *speed, '-m', str(mem),
            '-smp', f'{smp},maxcpus={max(smp, 2)},cores=1',
            '-kernel', kernel.image, '-initrd', initrd,
            '-append', f'{words} lab.node={node} {append}'.strip(),
            '-chardev', f'file,id=console,path={console},append=on',
            '-serial', 'chardev:console',
            '-qmp', f'unix:{sockets}/n{node}.qmp,server=on,wait=off',
            '-device', 'virtio-serial-pci,max_ports=16', *ports,
            *host.get('options', ()), *more]


def network(node, switch):
    """A card whose MAC address ends in the node's number."""
    return ['-netdev', f'stream,id=net0,server=off,addr.type=unix,'
                       f'addr.path={switch}',
            '-device', f'virtio-net-pci,netdev=net0,romfile=,'
                       f'mac=52:54:00:00:00:{node:02x}']


def monitor(path, name, **arguments):
    """Run one QMP command; return its result."""
    with socket.socket(socket.AF_UNIX) as sock:
        sock.settimeout(120)
        try:
            sock.connect(path)
            stream = sock.makefile('rw', encoding='utf-8')
            json.loads(stream.readline())
            for request in ({'execute': 'qmp_capabilities'},
                            {'execute': name, 'arguments': arguments}):
                stream.write(json.dumps(request) + '\n')
                stream.flush()
                answer = {}
                while 'return' not in answer and 'error' not in answer:
                    answer = json.loads(stream.readline() or '{"error": "closed"}')
        except (OSError, ValueError) as error:
            raise MonitorError(f'{name}: {error}') from error
    if 'error' in answer:
        raise MonitorError(f'{name}: {answer["error"]}')
    return answer['return']
