# SPDX-License-Identifier: GPL-2.0
"""A small write costs the module no more instructions than it did.

Other load on the host adds nothing to what a machine executes.  But it decides how many
timers run out during a write.  So a write fits into one frame, and the cheapest of
several attempts counts.  On hosts with a load of 5 to 15, that differed by 3 % between runs.
"""

from _common import DEVICE, caught_up, expect, form

LAB = {'nodes': 2, 'counted': True}
TIMEOUT = 400

# Instructions that the module executes for a write of 4 KiB, with two members and encryption, but
# without those of the kernel's ciphers.  If a rise is worth it, put the new figure here, and the
# reason into the commit.
STORED = {'leader': 28900, 'follower': 18900}
TOLERANCE = 0.07
ATTEMPTS = 8
WRITES = 200
WRITE = f'dd if=/dev/zero of={DEVICE} bs=4k count={WRITES} oflag=direct conv=notrunc 2>/dev/null'


def module(node):
    """The addresses of the module."""
    _, size, *_, begin, _ = node.run("grep '^raftblk ' /proc/modules").out.split()
    return range(int(begin, 16), int(begin, 16) + int(size))


def executed(node, addresses):
    return sum(count for address, count in node.instructions().items() if address in addresses)


def cost(lab, leads, addresses):
    """{machine: instructions of the module for each write}"""
    before = {node: executed(node, addresses[node]) for node in lab}
    leads.run(WRITE)
    caught_up(lab)
    return {node: (executed(node, addresses[node]) - before[node]) / WRITES for node in lab}


def run(lab):
    for node in lab:
        node.run('echo 9000 > /sys/class/net/eth0/mtu')
    leads = form(lab, '8M')
    holder = leads.spawn(f'exec 9<>{DEVICE} && echo open && cat')
    expect('the device opens', bool(holder.read(90)))
    addresses = {node: module(node) for node in lab}
    costs = [cost(lab, leads, addresses) for _ in range(ATTEMPTS)]
    holder.close_stdin()
    holder.wait(60)

    dearer = []
    for node in lab:
        role = 'leader' if node is leads else 'follower'
        least = min(each[node] for each in costs)
        change = least / STORED[role] - 1
        print(f'# {role}: {least:,.0f} instructions, {change:+.1%}; attempts:',
              *(f'{each[node]:,.0f}' for each in costs), flush=True)
        if change > TOLERANCE:
            dearer.append(f'{role}: {least:,.0f}, not {STORED[role]:,}')
    expect('instructions of the module for a write, beside those stored in this scenario '
           '(`make profile SYSTEM=raftblk2 WORKLOAD=randwrite-qd1` says where they are)', dearer, [])
