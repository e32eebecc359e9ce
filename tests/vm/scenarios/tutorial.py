# SPDX-License-Identifier: GPL-2.0
"""The commands of tutorial.md and monitoring.md.  `make lab` starts the same machines."""

import os
import re

from rblab import paths

import _pool
from _common import each, expect
from _page import commands, type_on

LAB = {'nodes': 3, 'systemd': [1, 2, 3], 'extra_disks': {'b': '4G'}, 'slow': 2,
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot'],
       'packages': ['lvm2', 'thin-provisioning-tools']}
TIMEOUT = 1200
LONG = True

MANUAL = os.path.join(paths.TOP, 'Documentation')
COLLECTED = '/var/lib/prometheus/node-exporter'
NEXT_KERNEL = '/lib/modules/99.0.0-1-amd64'


def on_host(lab, command):
    """As tests/vm/lab does it."""
    lab.say(f'host# {command}')
    _, verb, number, *options = command.split()
    node = lab.node(int(number))
    if verb == 'kill':
        node.kill()
        return
    if options == ['--new-disks']:
        lab.replace_disks(node)
    node.start()
    node.load()


def on_machine(node, command, token):
    """The command's comment says what to expect.  Return its output."""
    if state := command.partition('# repeat until it says ')[2]:
        node.lab.wait(lambda: node.run(command, check=False).out.startswith(f'tank {state}'), 300,
                      f'the state {state}', every=3)
        return type_on(node, command, check=False).out
    done = type_on(node, command, check=False, input=token if ' join ' in command else None)
    expect('it fails', bool(done.rc), '# fails' in command)
    return done.out


def follow_tutorial(lab):
    with open(f'{MANUAL}/tutorial.md', encoding='utf-8') as page:
        steps = page.read().split('\n## Form a pool\n')[1]
    said = token = ''
    for where, command in re.findall(r'^    (host|all|n\d)# (.*)$', steps, re.M):
        if where == 'host':
            on_host(lab, command)
        elif where == 'all':
            each(lab, type_on, command)
        else:
            said = on_machine(lab.node(int(where[1])), command, token)
        if re.match('raftblk (token|member replace)', command):
            token = said.splitlines()[-1] + '\n'
    expect('the file', said, 'hello\nagain\n')


def follow_monitoring(lab):
    """A script and a directory stand in for the two packages."""
    n1, _, n3 = lab
    n1.run(f'mkdir -p {COLLECTED} && cat >/usr/bin/mail && chmod +x /usr/bin/mail',
           input='#!/bin/sh\necho "$* $(cat)" >>/run/mails\n')
    n1.run(f'mkdir -p /var/lib/dkms/raftblk {NEXT_KERNEL} && cd {NEXT_KERNEL} && '
           'touch modules.builtin modules.dep')
    for heading in 'A mail when something changes', 'Prometheus', 'Compare the copies':
        for _, command in commands(heading, 'monitoring.md'):
            type_on(n1, re.sub(r'apt install \S+ && ', '', command))
    n3.kill()
    for proof in ('grep "tank is degraded root .*n3" /run/mails',
                  'grep "next kernel has no raftblk module root .*headers-amd64" /run/mails',
                  f'grep -x "raftblk_module_missing.* 1" {COLLECTED}/raftblk.prom',
                  f'grep "^raftblk_pool_state.*degraded" {COLLECTED}/raftblk.prom'):
        lab.wait(lambda proof=proof: not n1.run(proof, check=False).rc, 120, proof, every=3)
    n1.run('systemctl stop raftblk-monitor raftblk-metrics.timer raftblk-metrics', timeout=120)


def run(lab):
    lab.allow(r'because .* has it open', r'^raftblk.*node \d+ at 10\.0\.0\.3', *_pool.SAYS,
              r"waiting for (another raftblk command|'lvm )")
    lab.load()
    follow_tutorial(lab)
    follow_monitoring(lab)
    for node in lab.nodes[:2]:      # without n3, each needs the other
        node.raftblk('down', _pool.POOL, '--force', timeout=120)
