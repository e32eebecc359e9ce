# SPDX-License-Identifier: GPL-2.0
"""One machine of a lab."""

import array
import collections
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import time

from . import agent, once, paths, qemu, saved
from .agent import Agent, CommandFailed, NodeDown, TimedOut
from .disk import Disk, InstalledDisk, SystemDisk
from .kernel import Kernel
from .process import Process


class Node:
    """Machine number I of a lab: nI, 10.0.0.I, fd00::I, its disk /dev/vda."""

    def __init__(self, lab, number):
        self.lab = lab
        self.number = number
        self.name = f'n{number}'
        self.address = f'10.0.0.{number}'
        self.address6 = f'fd00::{number}'
        self.folder = os.path.join(lab.state, self.name)
        self.console_path = os.path.join(self.folder, 'console.log')
        self.process = Process(os.path.join(lab.state, 'pids', self.name))
        self.disks = [Disk(lab.state, lab.sockets, number, name,
                           lab.about['sector'], lab.about['bus'])
                      for name in lab.disk_names()]
        kind = InstalledDisk if lab.about['installed'] else SystemDisk
        self.system = (kind(self.folder, lab.about['packages'], lab.about['suite'])
                       if number in lab.about['systemd'] else None)
        self.device = '/dev/vda' if lab.about['bus'] == 'virtio' else '/dev/nvme0n1'
        self._is_arm64 = number in lab.about['arm64']
        self._agent = None
        self._asleep = False    # it has the memory of a saved machine, and no devices yet
        self._replaced = {}     # path in the machine: file of the host

    # -- power --

    def alive(self):
        return self.process.pid() is not None

    @property
    def disk_path(self):
        """The image of /dev/vda on the host; complete once powered off."""
        return self.disks[0].image

    def power_on(self, *words):
        """Start the machine without waiting for it.  words: more for QEMU's command line."""
        if self.alive():
            raise NodeDown(f'{self.name} is running already')
        about = self.lab.about
        self._forget_agent()
        with open(self.console_path, 'a', encoding='ascii') as console:
            console.write(f'\n=== power on {self.name}\n')
        more = [*words, *qemu.network(self.number, self.lab.net.port(self.number))]
        for disk in self.disks:
            if about['volatile']:
                disk.start(16 if about['bench'] else 8)
            more += disk.options(about['volatile'])
        if about['counted']:
            more += ['-plugin', f'{paths.tool("count.so")},out={self.folder}/instructions']
        append = about['append']
        if self.system:
            more += self.system.options()
            append += f' {self.system.start} net.ifnames=0'
            append += f' lab.modules={",".join(about["modules"])}'
        self._asleep = not words and self._may_skip_boot()
        if self._asleep:
            state = self.booted()
            more += ['-incoming', f'exec:cat {state}']
            with open(f'{state}.log', 'rb') as boot, open(self.console_path, 'ab') as console:
                shutil.copyfileobj(boot, console)
        self.process = Process.start(
            self.process.record,
            self._command(self.number, self.lab.sockets, self.console_path, more, append),
            os.path.join(self.folder, 'qemu.log'))

    def _command(self, number, sockets, console, more=(), append=None):
        lab = self.lab
        kernel = Kernel.stock('arm64') if self._is_arm64 else lab.kernel
        initrd = kernel.initramfs() if self._is_arm64 else lab.initrd
        return qemu.command(number, sockets, kernel, initrd, lab.host,
                            lab.about['mem'], lab.about['smp'], console, more,
                            append or lab.about['append'])

    def _may_skip_boot(self):
        lab = self.lab
        return not (self.system or lab.host['kvm'] or lab.kernel.arch or lab.about['counted']
                    or self._is_arm64
                    or lab.about['bus'] == 'nvme')      # QEMU loads no state beside such a disk

    def booted(self):
        """The file with the state of a machine after its boot, or None if this one has to boot."""
        if not self._may_skip_boot():
            return None
        return saved.booted(self._command, self.lab.boot_timeout())

    def wait_ready(self, timeout=None):
        """Wait until commands can be run, and the disk is there."""
        if self._asleep:
            self.lab.wait(self._goes_on, 60, f'{self.name} to go on', every=0.05)
        try:
            self.agent(timeout or self.lab.boot_timeout())
        except NodeDown as error:
            said = self.console().splitlines()[-15:] or ['nothing']
            raise NodeDown('\n'.join([f'{error}; its console ends with:', *said])) from error
        if self._asleep:
            self.run(['/init', 'wake', str(time.time()), str(self.number), qemu.uuid(self.number)])
            self._asleep = False
        if self.system:
            self.run('systemctl start network-online.target', timeout=240)
        if self.lab.about['bus'] == 'nvme':
            # QEMU 10 marks the disk as shared.  Multipath would then hide its queue.
            self.run('modprobe nvme_core multipath=0 && modprobe nvme && '
                     f'until [ -b {self.device} ]; do sleep 0.1; done')
        for target, source in self._replaced.items():
            self._put(target, source)

    def start(self, timeout=None):
        """Power on and wait until it answers."""
        self.power_on()
        self.wait_ready(timeout)

    def kill(self, keep=None):
        """Power cut.  keep=SEED: a random half of what was not flushed stays."""
        self._kill_machine()
        self._cut_disks(keep)

    def _kill_machine(self):
        self.process.kill()
        self._forget_agent()

    def _cut_disks(self, keep):
        if keep is not None:        # It may have been writing its version map.
            self.lab.allow(r'^raftblk\d+ \(\w+\): parts of the version map cannot be read; \d+ '
                           r'extents count as changed$')
        for disk in self.disks:
            disk.power_cut(keep)

    def poweroff(self, timeout=30):
        """Power off in order; what the disk held in its cache is written."""
        if self.alive():
            try:
                self.resume()
                self.agent().poweroff()
            except (NodeDown, qemu.MonitorError):
                pass
        self._goes_off(timeout)

    def reboot(self, timeout=60):
        """As an administrator does it; needs systemd."""
        self.detach('systemctl reboot')
        self._goes_off(timeout)
        self.start()

    def _goes_off(self, timeout):
        timeout *= self.lab.patience()
        if self.alive() and not self.process.wait(timeout):
            self.process.kill()
            self._forget_agent()
            self._stop_disks()
            raise TimedOut(f'{self.name} did not power off in {timeout} s')
        self.process.forget()
        self._forget_agent()
        self._stop_disks()

    def _stop_disks(self):
        for disk in self.disks:
            disk.stop()

    def pause(self, how='monitor'):
        """Stop it for a while.

        'monitor': its clocks stop too, so the guest cannot tell.  'freeze':
        the process is stopped and the guest's clocks run on, as on a host
        that is out of breath.
        """
        if how == 'freeze':
            self.process.signal(signal.SIGSTOP)
        else:
            self.monitor('stop')

    def resume(self):
        self.process.signal(signal.SIGCONT)
        self.monitor('cont')

    def save(self):
        """Keep memory and disks as they are now, for set_back().  Not with volatile disks."""
        saved.save(f'{self.lab.sockets}/{self.name}.qmp', f'{self.folder}/memory')
        for disk in self.disks:
            shutil.copyfile(disk.image, f'{disk.image}.saved')
        self.monitor('cont')

    def set_back(self):
        """Go on from where save() was called, as if nothing had happened since."""
        self._kill_machine()
        for disk in self.disks:
            os.replace(f'{disk.image}.saved', disk.image)
        self.power_on('-incoming', f'exec:cat {self.folder}/memory')
        self.lab.wait(self._goes_on, 60, f'{self.name} to go on')

    def _goes_on(self):
        if not self.alive():
            raise NodeDown(f'{self.name} cannot load its state; see {self.folder}/qemu.log')
        try:
            self.monitor('cont')
            return self.monitor('query-status')['running']
        except qemu.MonitorError:       # it is still reading its memory
            return False

    def monitor(self, name, **arguments):
        """A command to QEMU's monitor."""
        return qemu.monitor(f'{self.lab.sockets}/{self.name}.qmp', name, **arguments)

    def instructions(self):
        """How many the machine has executed: {address of a block: number}; 1 is for programs."""
        numbers = array.array('Q')
        with open(f'{self.folder}/instructions', 'rb') as file:
            while not numbers or numbers[-2]:
                numbers.frombytes(file.read(1 << 20))
        total = collections.Counter()
        for address, count in zip(numbers[::2], numbers[1::2]):
            total[address] += count
        del total[0]
        return total

    # -- commands --

    def agent(self, timeout=60):
        """The session with the machine, opened when it is first needed."""
        if self._agent and self._agent.connected():
            return self._agent
        if not self.alive():
            raise NodeDown(f'{self.name} is not running')
        fresh = Agent(self.name, self.lab.sockets, self.number)
        fresh.connect(timeout, self.alive)
        self._agent = fresh
        return fresh

    def _forget_agent(self):
        if self._agent:
            self._agent.close()
        self._agent = None

    def spawn(self, words, flags=0):
        """Start a command (text for sh, or a list) and return it at once."""
        return self.agent().spawn(words, flags)

    def detach(self, words):
        """Start a command that goes on when this client ends."""
        return self.agent().spawn(words, agent.DETACHED)

    def run(self, words, check=True, timeout=60, input=None):
        """Run a command to its end; the result has out, err, raw and rc."""
        # pylint: disable=redefined-builtin
        timeout *= self.lab.patience()
        command = self.spawn(words)
        try:
            if input is not None:
                command.write(input, timeout)
            command.close_stdin()
            return command.wait(timeout, check)
        except TimedOut:
            command.kill()
            raise

    def push(self, source, target, mode=None):
        """Copy a file of the host into the machine."""
        with open(source, 'rb') as file:
            data = file.read()
        mode = mode or os.stat(source).st_mode & 0o777
        where = shlex.quote(target)
        self.run(f'cat >{where} && chmod {mode:o} {where}', input=data, timeout=300)

    def push_program(self, path):
        """The same for a program, with those of its libraries that the machine lacks."""
        needs = subprocess.run(['ldd', path], check=True, capture_output=True, text=True).stdout
        for library in re.findall(r'=> (/\S+)', needs):
            if self.run(['test', '-e', library], check=False).rc:
                self.push(library, library)
        self.run(['mkdir', '-p', os.path.dirname(path)])
        self.push(path, path, 0o755)

    def replace(self, target, source):
        """Put a file of the host in the place of one that the machine boots with.

        This lasts across restarts, and the machine may be off.  None puts the original back.
        """
        if self._replaced.get(target) == source:
            return
        if source:
            self._replaced[target] = source
        else:
            del self._replaced[target]
        if self.alive():
            self._put(target, source)

    def _put(self, target, source):
        if source:
            self.run(f'[ -e {target}.original ] || mv {target} {target}.original')
            self.push(source, target)
        else:
            self.run(['mv', f'{target}.original', target])

    def pull(self, source, target):
        """Copy a file of the machine to the host."""
        data = self.run(['cat', source], timeout=300).raw
        with open(target, 'wb') as file:
            file.write(data)

    # -- the kernel's log --

    def console(self):
        try:
            with open(self.console_path, encoding='utf-8', errors='replace') as log:
                return log.read()
        except FileNotFoundError:
            return ''

    def kmsg(self, text):
        """Put a line into the kernel's log."""
        self.run('cat >/dev/kmsg', input=f'<6>{text}\n')

    # -- raftblk --

    def load(self, *parameters):
        """Load raftblk.ko, unless it is."""
        if self.loaded():
            return
        if not self.has_module():
            raise NodeDown(f'{self.name}: no raftblk.ko was built for {self.lab.kernel.release}')
        self.run(['raftblk-load', *parameters], timeout=120)

    def has_module(self):
        return self.run('test -e /lib/raftblk.ko', check=False).rc == 0

    def loaded(self):
        return self.run('test -d /sys/module/raftblk', check=False).rc == 0

    def unload(self):
        """Bring every volume down and remove the module."""
        if self.loaded():
            for volume in self.status():
                if 'pool' not in volume:        # it goes down with its pool
                    self.raftblk('down', volume['name'])
            # A busy disk may still have to answer.
            self.lab.wait(lambda: self.run('rmmod raftblk', check=False, timeout=120).rc == 0,
                          60, f'{self.name}: the module to be free')

    def raftblk(self, *words, check=True, timeout=60):
        """Run the tool; with --json among the words, return what it says."""
        command = self.run(['raftblk', *words, *once.extra_words(words, self.device)], check=False,
                           timeout=timeout)
        if check and command.rc:
            raise CommandFailed(command)
        if '--json' in words and command.rc == 0:
            return json.loads(command.out or 'null')
        return command

    def status(self, volume=None):
        """raftblk's status: of all volumes a list, of one its object."""
        words = ['status'] + ([volume] if volume else []) + ['--json']
        volumes = self.raftblk(*words).get('volumes', [])
        if not volume:
            return volumes
        return next((one for one in volumes if one['name'] == volume.split('/')[-1]), None)

    # -- debug kernel --

    def check_kmemleak(self):
        """What kmemleak reports after two scans; '' when all is well."""
        path = '/sys/kernel/debug/kmemleak'
        if self.run(f'test -e {path}', check=False).rc:
            return ''
        self.run(f'echo scan >{path}', timeout=300)
        time.sleep(5)       # younger objects are not looked at
        self.run(f'echo scan >{path}', timeout=300)
        return self.run(['cat', path], timeout=120).out
