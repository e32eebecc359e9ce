# SPDX-License-Identifier: GPL-2.0
"""A lab: some machines, their network, and what is known of them on disk."""

import fcntl
import json
import os
import shutil
import signal
import sys
import threading
import time

from . import console, host, lines, once, paths, qemu
from .agent import NodeDown, TimedOut
from .console import Findings
from .disk import parse_size
from .kernel import Kernel
from .net import Net
from .node import Node
from .process import Process


class LabError(Exception):
    """The lab cannot do what it was asked."""


DEFAULTS = {'nodes': 3, 'disk': '64M', 'kernel': None, 'debug': False,
            'mem': 0, 'smp': 0, 'volatile': True, 'extra_disks': {},
            'sector': 512, 'bus': 'virtio', 'systemd': (), 'packages': (),
            'suite': None, 'installed': False, 'modules': (), 'cpu': None, 'wrapper': (),
            'bench': False, 'counted': False, 'slow': 1, 'append': '', 'short': False,
            'arm64': (), 'lifetime': 4 * 3600, 'daemon': False}


class Lab:
    """Machines 1 to N.  As a context it is up inside, and judged at the end.

    nodes, disk (size of each /dev/vda), kernel (release), debug (the debug kernel),
    mem (MB), smp, volatile (disks lose what is not flushed), extra_disks ({'log':
    '32M'}: /dev/vdb and on, in this order; the size 'system' fits an image of Debian),
    sector (of the disks: 512 or 4096 bytes),
    bus ('virtio', or 'nvme': then the disk is /dev/nvme0n1 and has no
    volatile cache), systemd (numbers of the machines that run Debian with systemd,
    on a disk of their own), packages (more of them there), suite (which Debian they run,
    such as 'trixie'; by default the host's), modules (of the kernel, for them), installed (they run
    Debian 13 with the packages instead; see guest/mkinstalled), bench (the tools of the
    benchmark, and a processor for measuring time), counted (the machines are
    emulated, and Node.instructions() works), slow (10: time passes ten times slower
    in the machines, so that an emulated processor seems as fast as a real one; without
    effect under KVM; at least 2 in a short run and 8 on the debug kernel, unless it is given
    as 1), append (more for the kernel's command line), short (repeat less),
    cpu (the processor to emulate), wrapper (words before QEMU's command line),
    arm64 (numbers of the machines that are that; `tests/kernel/cross --guest arm64` comes first),
    lifetime (seconds after which it is ended), daemon (lives on when the process that
    started it ends).
    """

    slow_factor = 1     # `slow` of the lab that this process has brought up last

    def __init__(self, name='default', **options):
        unknown = set(options) - set(DEFAULTS)
        if unknown:
            raise LabError(f'unknown options: {", ".join(sorted(unknown))}')
        self.name = name
        self.state = os.path.join(paths.LABS, name)
        self.sockets = paths.sockets(name)
        self.options = options
        self.about = {**DEFAULTS, **options}
        self.net = Net(self.state, self.sockets)
        self.nodes = []
        self.allowed = []
        self.findings = []
        self.keep = False           # leave it running at the end of a context
        self.kernel = None
        self.initrd = None
        self.host = None
        self._claimed = None
        self._begun = time.monotonic()

    # -- life --

    @classmethod
    def open(cls, name):
        """A lab that another process has brought up."""
        self = cls(name)
        try:
            with open(f'{self.state}/lab.json', encoding='ascii') as source:
                saved = json.load(source)
        except FileNotFoundError as error:
            raise LabError(f'lab {name} is not up') from error
        self.about = {**DEFAULTS, **saved['about']}
        self.allowed = saved['allowed']
        self.initrd = saved['initrd']
        self.host = saved['host']
        self.kernel = Kernel(saved['kernel'])
        self.nodes = [Node(self, n + 1) for n in range(self.about['nodes'])]
        return self

    def prepare(self):
        """Fetch the kernel, and try KVM.  raftblk may be half built meanwhile."""
        self.kernel = Kernel.stock()
        self.initrd = self.kernel.initramfs('--bare')
        host.facts(self._trial)

    def up(self, say=lambda text: None):
        """Start everything; return when all machines answer."""
        sweep()
        self._claim()
        if self.running():
            raise LabError(f'lab {self.name} is up already')
        about = self.about
        self.kernel = (Kernel.debugging() if about['debug']
                       else Kernel.stock(about['kernel']))
        about['mem'] = about['mem'] or (768 if self.kernel.debug or self.kernel.arch else 384)
        about['smp'] = (4 if self.kernel.finds_races else about['smp']
                        or (2 if self.kernel.debug and not about['short'] else 1))
        self.initrd = self.kernel.initramfs(*['--bench'] if about['bench'] else [])
        self.host = {'kvm': False} if self.kernel.arch else host.facts(self._trial)
        if about['counted']:
            self.host.update(kvm=False, cpu='max')
        elif about['cpu'] or about['bench']:
            self.host['cpu'] = about['cpu'] or qemu.BENCH_CPU
        elif about['kernel']:       # so the kernel's vector code runs in some tests
            self.host['cpu'] = qemu.VECTOR_CPU
        if about['bus'] == 'nvme' and not self.kernel.arch:
            self.host.update(qemu=host.newer_qemu(qemu.HAS_DOORBELL_OPTION),
                             options=qemu.NO_SHADOW_DOORBELLS)
        elif about['smp'] > 1 and not (self.kernel.arch or self.host['kvm'] or about['counted']):
            self.host['qemu'] = host.newer_qemu(qemu.EMULATES_SMP)
        about['slow'] = 1 if self.host['kvm'] else max(about['slow'], self._least_slow())
        self.host['slow'] = Lab.slow_factor = about['slow']
        self.host['wrapper'] = about['wrapper']
        self._fresh_state()
        self.nodes = [Node(self, n + 1) for n in range(about['nodes'])]
        begun = time.monotonic()
        try:
            for node in self.nodes:
                node.booted()
            self.net.start(about['nodes'])
            for node in self.nodes:
                os.makedirs(node.folder)
                self.replace_disks(node)
                if node.system:
                    node.system.create()
                node.power_on()
            self._save()
            self._watch()
            for node in self.nodes:
                node.wait_ready()
                say(f'{node.name} is up after {time.monotonic() - begun:.1f} s')
            self._check_processors()
        except BaseException:
            self.stop_all()
            raise
        return self

    def _check_processors(self):
        wanted = self.about['smp']
        if wanted > 1 and int(self.node(1).run('grep -c ^processor /proc/cpuinfo').out) != wanted:
            raise LabError(f'the kernel has not found all {wanted} processors')

    def _least_slow(self):
        """The module has its usual time-outs, also on a slow kernel, and beside other tests."""
        if self.options.get('slow') == 1:
            return 1
        return 8 if self.kernel.debug else 2 if self.about['short'] else 1

    def _claim(self, patience=10.0):
        """Two processes must not bring up the same lab: ours until we end.

        A moment's patience, since abandoned() looks by claiming.
        """
        os.makedirs(paths.LABS, exist_ok=True)
        # pylint: disable-next=consider-using-with
        self._claimed = open(f'{self.state}.lock', 'w', encoding='ascii')
        end = time.monotonic() + patience
        while True:
            try:
                fcntl.flock(self._claimed, fcntl.LOCK_EX | fcntl.LOCK_NB)
                return
            except OSError as error:
                if time.monotonic() > end:
                    self._claimed.close()
                    self._claimed = None
                    raise LabError(f'lab {self.name} is in use by another '
                                   'process') from error
            time.sleep(0.02)

    def abandoned(self):
        """Whether every process that brought it up has ended."""
        if self._claimed:
            return False
        try:
            self._claim(0)
        except LabError:
            return False
        self._claimed.close()
        self._claimed = None
        return True

    def _fresh_state(self):
        self.stop_all()
        shutil.rmtree(self.state, ignore_errors=True)
        shutil.rmtree(self.sockets, ignore_errors=True)
        os.makedirs(f'{self.state}/pids')
        os.makedirs(self.sockets, mode=0o700)

    def _watch(self):
        """Start the keeper, who ends what nobody comes back for."""
        Process.start(f'{self.state}/pids/keeper',
                      ['/usr/bin/python3', os.path.join(paths.VM, 'rblab', 'keeper.py'),
                       self.name, str(self.about['lifetime'])],
                      f'{self.state}/keeper.log')

    def _save(self):
        about = {'about': self.about, 'allowed': self.allowed,
                 'initrd': self.initrd, 'host': self.host,
                 'kernel': self.kernel.folder}
        path = f'{self.state}/lab.json'
        with open(path + '.new', 'w', encoding='ascii') as out:
            json.dump(about, out, indent=1)
        os.rename(path + '.new', path)

    def _trial(self, where, known):
        """A machine that only has to boot, under KVM."""
        return qemu.command(0, where, self.kernel, self.initrd,
                            {**known, 'kvm': True}, 384, 1, f'{where}/console')

    def disk_names(self):
        return ['disk', *self.about['extra_disks']]

    def replace_disks(self, node):
        """Give a machine blank disks, except for that of its system."""
        if node.alive():
            raise LabError(f'{node.name} is running')
        for disk, size in zip(node.disks, self._disk_sizes()):
            disk.create(size)

    def _disk_sizes(self):
        return [parse_size(self.about['disk']) + once.extra_bytes(),
                *self.about['extra_disks'].values()]

    def boot_timeout(self):
        return (900 if self.kernel.debug else 600) * self.about['slow']

    def patience(self):
        """What time-outs are multiplied with: the debug kernel is slow, a busy host more so."""
        return (12 if self.kernel.debug else 6) * self.about['slow']

    def clock(self):
        """Seconds, as the machines count them."""
        return time.monotonic() / self.about['slow']

    def sleep(self, seconds):
        """Let so much time pass in the machines."""
        time.sleep(seconds * self.about['slow'])

    def times(self, many, few):
        """How often to repeat: few times on the debug kernel and in a short run."""
        return few if self.kernel.debug or self.about['short'] else many

    def processes(self):
        """All that was started and may live still."""
        folder = f'{self.state}/pids'
        try:
            names = sorted(os.listdir(folder))
        except FileNotFoundError:       # not up, or about to be
            names = []
        return {name: Process(f'{folder}/{name}') for name in names}

    def running(self):
        return any(process.pid() for name, process in self.processes().items()
                   if name != 'keeper')

    def stop_all(self):
        """End every process at once, whatever it is doing."""
        others = [process for process in self.processes().values()
                  if process.pid() != os.getpid()]
        for process in others:
            process.signal(signal.SIGKILL)
        for process in others:
            process.kill()
        shutil.rmtree(self.sockets, ignore_errors=True)

    def down(self):
        """Power everything off and judge the kernels' logs.

        Returns the findings; images and logs stay until the next up.
        """
        problems = []
        for node in self.nodes:
            try:
                problems += self._node_down(node)
            except (NodeDown, TimedOut, lines.ControlError) as error:
                problems.append((node.name, 0, f'down: {error}'))
        self.stop_all()
        self.findings = problems + self.scan()
        return self.findings

    def _node_down(self, node):
        problems = []
        if node.alive() and self.kernel.debug:
            node.resume()
            leaks = node.check_kmemleak()
            if leaks.strip():
                problems.append((node.name, 0, f'kmemleak: {leaks[:4000]}'))
        node.poweroff()
        return problems

    def unload_all(self):
        """Remove the module everywhere; meant for the end of a scenario."""
        running = [node for node in self.nodes if node.alive()]
        # udev looks at the volume when something happens to it, and then needs a majority.
        for machines in ([node for node in running if node.system],
                         [node for node in running if not node.system]):
            Together([node.unload for node in machines]).join()

    def __enter__(self):
        signal.signal(signal.SIGTERM, _terminate)
        return self.up()

    def __exit__(self, kind, error, trace):
        if self.keep:
            return
        if kind is not None:
            self._report()
            self.stop_all()
            return
        try:
            self.unload_all()
            findings = self.down()
        except BaseException:
            self._report()
            self.stop_all()
            raise
        if findings:
            raise Findings(findings)

    def _report(self):
        """After a failure: what the kernels said, and where to look."""
        for name, number, text in self.scan()[:20]:
            print(f'# {name}:{number}: {text}', file=sys.stderr)
        print(f'# logs and images are in {self.state}', file=sys.stderr)

    # -- what it consists of --

    def node(self, number):
        if not 1 <= number <= len(self.nodes):
            raise LabError(f'there is no node {number}')
        return self.nodes[number - 1]

    def __iter__(self):
        return iter(self.nodes)

    def kill(self, *numbers, keep=None):
        """Power cut of several machines in the same moment (default: all)."""
        nodes = [self.node(n) for n in numbers] or self.nodes
        for node in nodes:
            node.process.signal(signal.SIGKILL)
        for node in nodes:
            node.kill(None if keep is None else keep + node.number)

    def start(self, *numbers):
        """Start several machines at once (default: those that are off)."""
        nodes = [self.node(n) for n in numbers] or [
            node for node in self.nodes if not node.alive()]
        for node in nodes:
            node.power_on()
        for node in nodes:
            node.wait_ready()

    # -- network --

    def cut(self, a, b, oneway=False):
        """Cut the link from a to b, and back unless oneway."""
        self.net.cut(a, b)
        if not oneway:
            self.net.cut(b, a)

    def join(self, a, b, oneway=False):
        self.net.join(a, b)
        if not oneway:
            self.net.join(b, a)

    def partition(self, *groups):
        """Only nodes of one group reach each other; a node in none, nobody."""
        side = {n: i for i, group in enumerate(groups) for n in group}
        for a, b in self._links():
            if side.get(a, -a) == side.get(b, -b):
                self.net.join(a, b)
            else:
                self.net.cut(a, b)

    def heal(self):
        """All links whole and fast again."""
        for a, b in self._links():
            self.net.join(a, b)
            self.net.shape(a, b)
            self.net.mtu(a, b)
            self.net.drop(a, b)

    def slow(self, a, b, delay=0, loss=0, rate=0, oneway=False):
        """delay in ms, loss in percent, rate in Mbit/s, on each direction."""
        self.net.shape(a, b, delay, loss, rate)
        if not oneway:
            self.net.shape(b, a, delay, loss, rate)

    def _links(self):
        count = len(self.nodes)
        return [(a, b) for a in range(1, count + 1) for b in range(1, count + 1)
                if a != b]

    # -- waiting and judging --

    def wait(self, condition, timeout=30, what='the condition', every=None):
        """Call condition until it gives something true; return that.

        Questions keep an emulated machine busy, so by default they become rarer with time.
        On the debug kernel, each takes seconds, so the pauses follow the machines' clock.
        """
        stretch = self.about['slow'] if self.kernel.debug else 1
        timeout *= self.patience()
        begun = time.monotonic()
        while True:
            got = condition()
            if got:
                return got
            waited = time.monotonic() - begun
            if waited > timeout:
                raise TimedOut(f'{what} did not come true in {timeout} s')
            time.sleep(min(0.05 + waited / 4, stretch) if every is None else every * stretch)

    def say(self, text):
        """Tell what the test is about to do."""
        print(f'# [{time.monotonic() - self._begun:5.1f}] {text}', flush=True)

    def allow(self, *patterns):
        """Kernel messages this test provokes: regular expressions."""
        self.allowed += patterns
        if os.path.exists(f'{self.state}/lab.json'):
            self._save()

    def scan(self):
        """Findings in the consoles so far."""
        allowed = console.allow_list() + self.allowed
        return [finding for node in self.nodes
                for finding in console.scan(node.name, node.console(), allowed)]

    # -- raftblk --

    def load(self, *parameters):
        """Load the module on every running machine."""
        Together([lambda node=node: node.load(*parameters)
                  for node in self.nodes if node.alive()]).join()

    def form(self, name='vol0', members=None, create=(), device=None, log_device=None):
        """Make a volume on the first member and join the others to it.

        device: another one than each machine's first disk; log_device: for all members.
        """
        log = ['--log-device', log_device] if log_device else []
        members = [self.node(n) for n in
                   (members or range(1, len(self.nodes) + 1))]
        self.load()
        first = members[0]
        first.raftblk('create', name, device or first.device, '--addr', first.address, *log,
                      *create, timeout=300)
        token = first.raftblk('token', name).out.strip()
        for node in members[1:]:
            node.raftblk('join', first.name, device or node.device,
                         '--addr', node.address, '--token', token, *log,
                         timeout=300)
        return first

    def compare_data_areas(self):
        """After power off: what differs between the members' data areas."""
        from .compare import compare_data_areas     # it knows the disk format
        return compare_data_areas(self)

    def leader(self, name='vol0'):
        """The node that leads now, or None."""
        for node in self.nodes:
            if not node.alive():
                continue
            try:
                status = node.status(name)
            except Exception:       # pylint: disable=broad-exception-caught
                continue
            if status and status.get('role') == 'leader':
                return node
        return None


class Together:
    """Runs functions at the same time; join() raises the first error."""

    def __init__(self, functions):
        self.errors = []
        self.threads = [threading.Thread(target=self._call, args=(function,))
                        for function in functions]
        for thread in self.threads:
            thread.start()

    def _call(self, function):
        try:
            function()
        except Exception as error:      # pylint: disable=broad-exception-caught
            self.errors.append(error)

    def join(self):
        for thread in self.threads:
            thread.join()
        if self.errors:
            raise self.errors[0]


def _terminate(number, frame):
    raise KeyboardInterrupt(f'signal {number}')


def names():
    """All labs there is something known of."""
    if not os.path.isdir(paths.LABS):
        return []
    return sorted(name for name in os.listdir(paths.LABS)
                  if os.path.exists(f'{paths.LABS}/{name}/lab.json')
                  or os.path.isdir(f'{paths.LABS}/{name}/pids'))


def sweep():
    """End what labs left behind whose test has died."""
    for name in names():
        lab = Lab(name)
        try:
            with open(f'{lab.state}/lab.json', encoding='ascii') as source:
                about = json.load(source)['about']
        except (FileNotFoundError, ValueError):
            continue
        if about.get('daemon'):
            continue
        if lab.running() and lab.abandoned():
            lab.stop_all()
