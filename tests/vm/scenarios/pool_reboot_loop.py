# SPDX-License-Identifier: GPL-2.0
"""The manual's loop reboots three servers under a writer, with no error and no rebuild.

The loop runs on the host, and the scenario carries out each of its calls of ssh.  n4 is a client,
and writes all the time.
"""

import re
import subprocess

from rblab.oracle import Oracle

import _pool
from _common import expect
from _page import chapter, type_on
from _shards import GROUP

LAB = {'nodes': 4, 'systemd': [1, 2, 3], 'disk': '512M', 'mem': 384, 'slow': 2,
       'modules': ['dm_mod', 'dm_thin_pool'], 'packages': ['lvm2', 'thin-provisioning-tools']}
TIMEOUT = 1500
LONG = True
VARIANTS = {
    'pool_reboot_loop_witness': {
        'TITLE': "The manual's loop reboots two servers and a witness under a writer.",
        'ARGS': {'role': ('--role', 'witness')}},
}

# It sends its words to the scenario, and gets the exit code and the output back.
SSH = ('exec 3>&1 >/dev/null; '
       'ssh() { echo "$*" >&3; read -r code out; echo "$out"; return "$code"; }')


def the_loop():
    return '\n'.join(re.findall(r'(?m)^    (.*)', chapter('Reboot a machine', 'operating.md')))


def answer(node, command):
    """Return the exit code and the output.  The lab has no packages to offer."""
    if command == 'systemctl reboot':
        node.lab.say(f'{node.name}# {command}')
        node.reboot(timeout=120)
    elif not command.startswith('apt-get '):
        said = type_on(node, command, check=False)
        return f'{said.rc} {" ".join(said.out.split())}'
    return '0'


def run_loop(lab, writer):
    with subprocess.Popen(['sh', '-c', f'{SSH}\n{the_loop()}'], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as loop:
        try:
            for request in loop.stdout:
                host, _, command = request.strip().partition(' ')
                print(answer(lab.node(int(host[1:])), command), file=loop.stdin, flush=True)
                writer.wait_acks(writer.acks + 1)
        finally:
            loop.kill()


def of_each(nodes, command):
    return [node.run(command, timeout=120).out for node in nodes]


def run(lab, role=()):
    *machines, client = lab
    n1, n2, n3 = machines
    _pool.form_with_systemd(lab, n1, n2)
    _pool.join_with_systemd(n3, n1, *role)
    _pool.add_client(client, n1)
    _pool.create(n1, 'db')
    _pool.await_ok(lab, n1)
    oracle = Oracle(_pool.attach(client, 'db'))
    writer = oracle.write(client)
    writer.wait_acks(100)

    boot_id, copies = 'cat /proc/sys/kernel/random/boot_id', f'lvs -o lv_name,lv_uuid {GROUP}'
    boots, before = of_each(machines, boot_id), of_each(machines, copies)
    members = [member['id'] for member in n1.status(f'{_pool.POOL}/db')['members']]
    run_loop(lab, writer)
    expect('machines that have not rebooted', set(boots) & set(of_each(machines, boot_id)), set())
    _pool.await_ok(lab, n1)
    expect('writes that failed', writer.stop().errors, 0)
    lab.say(f'{writer.acks} writes; the longest took {writer.longest_us / 1e6:.1f} s')
    expect('blocks that were written', oracle.verify(client) > 0)
    expect('the logical volumes', of_each(machines, copies), before)
    expect('the members', [member['id'] for member in n1.status(f'{_pool.POOL}/db')['members']],
           members)
    lab.kill()
