# SPDX-License-Identifier: GPL-2.0
"""day-two.md, as typed, on machines with systemd.  The output that it shows is still true."""

from rblab.lab import Lab
from rblab.node import Node

import _pool
import _shown
from _common import each, expect
from _page import follow, type_on
from _room import await_status

LAB = {'nodes': 4, 'systemd': [1, 2, 3, 4], 'extra_disks': {'b': '512M', 'c': '512M'}, 'slow': 2,
       'mem': 384, 'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot', 'loop'],
       'packages': ['lvm2', 'thin-provisioning-tools']}
TIMEOUT = 1500
LONG = True

PAGE = 'Documentation/day-two.md'
DIR = '/srv/db'


def adapt(command: str) -> str:
    """The lab's machines are small and slow."""
    return (command.replace('-l 8G', '-l 96M').replace('--size 32G', '--size 384M')
            .replace(' --mount ', ' --wait 10s --mount '))


def type_step(node: Node, step: _shown.Step) -> None:
    question, _, action = step.command.partition(' && systemctl ')
    if step.output is not None:
        _shown.await_output(node, step)
    elif action:
        type_on(node, question)
        node.lab.say(f'{node.name}# systemctl {action}')
        {'reboot': node.reboot, 'poweroff': node.poweroff}[action](timeout=120)
    elif not step.command.startswith('apt '):       # The lab has no packages to offer.
        said = type_on(node, adapt(step.command))
        expect('a warning of a missing volume', 'has no volume' in said.err, False)


def tell(lab: Lab, steps: list[_shown.Step]) -> None:
    expect('the page has commands here', bool(steps))
    for step in steps:
        type_step(lab.node(step.machine), step)


def await_mount(node: Node) -> None:
    node.lab.wait(lambda: not node.run(f'mountpoint {DIR}', check=False).rc, 60,
                  f'the service on {node.name}', every=2)


def write(node: Node, name: str, mib: int) -> str:
    """Return the file's line for `md5sum -c`."""
    return node.run(f'yes {name} | dd of={DIR}/{name} bs=1M count={mib} iflag=fullblock '
                    f'oflag=direct conv=fsync && md5sum {DIR}/{name}', timeout=300).out


def without_standby(lab: Lab) -> None:
    """The server that runs the service may not reboot until the other server stands by."""
    n1, n2 = lab.nodes[:2]
    n1.run('raftblk service pause db', timeout=120)
    await_status(n2, 'no other machine could take the service')
    said = n2.run('raftblk down --dry-run --wait 3s', check=False, timeout=120)
    expect(said.out + said.err, said.rc == 1 and "run 'raftblk service pause db'" in said.out)
    n1.run('raftblk down --dry-run --wait 5min', timeout=600)
    n1.run('raftblk service resume db', timeout=120)
    said = n2.run('raftblk down --dry-run --wait 5min', timeout=600)
    expect(said.out, 'its service runs here, and would move' in said.out)


def afternoon(lab: Lab) -> str:
    n1, n2 = lab.nodes[:2]
    steps = _shown.steps(PAGE, 'Take a machine away for an afternoon')
    off = next(at for at, step in enumerate(steps) if 'poweroff' in step.command) + 1
    back = next(at for at, step in enumerate(steps) if step.machine == 1 and at >= off)
    tell(lab, steps[:off])
    file = write(n2, 'afternoon', 80)       # more than the witness's log holds
    _pool.await_said(lab, n2, 'only n2 has the writes')
    tell(lab, steps[off:back])
    n1.start()
    tell(lab, steps[back:])
    return file


def warning(lab: Lab) -> str:
    n2 = lab.node(2)
    pool = f'lvs --noheadings --nosuffix --units m -o lv_size,data_percent vg/{_pool.POOL}-thin'
    size, percent = map(float, n2.run(pool).out.split())
    file = write(n2, 'growth', int(size * (76 - percent) / 100))
    await_status(n2, r'n1 is 7\d % full', r'n2 is 7\d % full')
    *answer, result = _shown.steps(PAGE, 'Answer the warning at 70 %')
    tell(lab, answer)
    await_status(n2, r'(?s)\A(?!.*% full)')
    tell(lab, [result])
    return file


def run(lab: Lab) -> None:
    n1, n2, _, n4 = lab
    lab.allow(*_pool.SAYS, r'because .* has it open',
              r"waiting for (another raftblk command|'lvm )")
    lab.load()
    follow(lab, 'two-servers.md', 'Form the pool', 'Add the witness', adapt=adapt)
    tell(lab, _shown.steps(PAGE, 'Where it begins'))
    report = n1.run(f'md5sum {DIR}/report.txt').out

    boots = [node.run('cat /proc/sys/kernel/random/boot_id').out for node in lab.nodes[:3]]
    tell(lab, _shown.steps(PAGE, 'Patch and reboot each machine'))
    for node, boot in zip(lab, boots):
        expect(f'{node.name} has rebooted',
               node.run('cat /proc/sys/kernel/random/boot_id').out != boot)
    await_mount(n2)
    without_standby(lab)
    files = [report, afternoon(lab)]

    follow(lab, 'day-two.md', 'Add a machine', adapt=adapt)
    files.append(warning(lab))
    tell(lab, _shown.steps(PAGE, 'Get a file back'))

    lab.say('the server that was away has all files')
    n4.run('raftblk service pause db', timeout=120)
    n2.run('raftblk service pause db', timeout=120)
    await_mount(n1)
    n1.run('md5sum -c', input=''.join(files), timeout=300)
    n1.run('raftblk service pause db', timeout=120)
    n1.run('raftblk down --dry-run --wait 5min', timeout=600)
    each(lab, lambda node: node.raftblk('down', _pool.POOL, '--force', timeout=120))
