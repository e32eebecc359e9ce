# SPDX-License-Identifier: GPL-2.0
"""A service that can be heard, on machines with systemd."""

import threading

from _page import commands

PAGE = 'failover.md'
BEAT = r'''[Service]
ExecStart=/bin/sh -c 'while sleep 0.2; do echo >>/run/beats; done'
'''


def set_up(nodes, options):
    """Type what failover.md says on these machines; they may be slow."""
    for who, command in commands('Failover in ten minutes', PAGE):
        if '--mount' in command:
            command += f' --wait 10s {options}'
        for node in nodes if who == 'all' else nodes[:1]:
            node.run(command, timeout=300)


class Beats:
    """What the service said, and the machines on which it ran, in the order of both."""

    def __init__(self, lab):
        self.lab = lab
        self.order = []
        self.said = []
        self._lock = threading.Lock()

    def listen(self, node, command='touch /run/beats; exec tail -n 0 -F /run/beats'):
        """The command writes a line for each beat."""
        command = node.spawn(command)
        threading.Thread(target=self._hear, args=(node.number, command), daemon=True).start()

    def _hear(self, number, command):
        for line in command.lines():
            with self._lock:
                self.said.append(line)
                if self.order[-1:] != [number]:
                    self.order.append(number)
                    self.lab.say(f'n{number} runs the service')

    def next(self, count):
        """Wait until `count` machines in turn have run the service, and return the last one."""
        self.lab.wait(lambda: len(self.order) >= count, 90, f'machine {count} to run the service')
        return self.lab.node(self.order[-1])

    def goes_on(self):
        """Wait until it runs, on whichever machine."""
        count = len(self.said)
        self.lab.wait(lambda: len(self.said) > count + 3, 90, 'the service to run')


def says(node):
    return node.raftblk('service', 'vol0').out.rstrip()


# What the kernel says when it has lost the volume under a mounted filesystem
LOST_SAYS = (r'(Buffer )?I/O error', r'^(EXT4-fs|JBD2)\b.*\b[Ee]rror', r'^EXT4-fs .*data loss',
             r'^Aborting journal', r'I/O fails here until the device is closed')


def holds(node, command):
    return node.run(command, check=False).rc == 0


def put_unit(nodes, name, text):
    for node in nodes:
        node.run(f'cat >/etc/systemd/system/{name}', input=text)


def process_of(node, unit):
    return int(node.run(f'systemctl show --value -p MainPID {unit}').out)


def runs_on(node):
    """Wait until the daemon says that the service runs on this machine."""
    node.lab.wait(lambda: 'runs here' in says(node), 30, f'the service on {node.name}', every=2)
