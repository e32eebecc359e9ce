# SPDX-License-Identifier: GPL-2.0
"""The resource agent for Pacemaker does what ocf-tester asks of one."""

from _common import DEVICE, VOLUME, expect, finish, form

LAB = {'nodes': 2, 'disk': '64M', 'systemd': [1],
       'packages': ['resource-agents', 'libxml2-utils']}
TIMEOUT = 600
LONG = True

AGENT = '/usr/lib/ocf/resource.d/raftblk/volume'
# ocf-tester becomes "nobody" for a moment.
PAM = ''.join(f'{what} sufficient pam_permit.so\n' for what in ('auth', 'account', 'session'))


def agent(node, action):
    return node.run(f'OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=x OCF_RESKEY_volume={VOLUME} '
                    f'{AGENT} {action}', check=False, timeout=60).rc


def ocf_tester(node, volume):
    # The packages were not configured.
    node.run('tee /etc/pam.d/su >/etc/pam.d/other; cd /usr/bin && ln -sf gawk awk && '
             'ln -sf which.debianutils which; mkdir -p /run/resource-agents', input=PAM)
    said = node.run(f'ocf-tester -n x -o volume={volume} {AGENT}', check=False, timeout=300)
    node.lab.say(said.out + said.err)
    expect('passed', said.rc, 0)


def run(lab):
    n1, n2 = lab
    form(lab, '8M')
    ocf_tester(n1, VOLUME)

    lab.say('only one machine can be promoted')
    expect('start, promote', (agent(n1, 'start'), agent(n1, 'promote')), (0, 0))
    expect('the other one', n2.run(f': <>{DEVICE}', check=False, timeout=60).rc != 0)
    expect('monitor', agent(n1, 'monitor'), 8)
    expect('demote, monitor', (agent(n1, 'demote'), agent(n1, 'monitor')), (0, 0))
    n2.run(f': <>{DEVICE}', timeout=60)
    expect('stop, monitor', (agent(n1, 'stop'), agent(n1, 'monitor')), (0, 7))
    finish(lab)
