# SPDX-License-Identifier: GPL-2.0
"""Which tests belong to `make check`, `make test`, .ci/run and `make test-all`.  ./run runs them.

A step's cost is the processor time that it took on the machine that testing.md names, in seconds,
with nothing built before.  The costs of a suite must fit its budget.  So a test that is added to a
full suite has to push another one out.
"""

import os
import sys
from dataclasses import dataclass, replace

TOP = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))
BUILD = f'{TOP}/build'
JOBS = os.cpu_count()
MAKE = f'make --no-print-directory -s -j{JOBS}'

sys.path.insert(0, f'{TOP}/tests/vm')

from rblab.scenario import Scenario, all_names  # noqa: E402


@dataclass(frozen=True)
class Step:
    name: str
    command: str
    cost: int = 0
    after: str = ''         # a step that builds or fetches what this one needs
    machines: bool = False  # it starts virtual machines
    alone: bool = False     # other load would falsify it, so it waits until the others have ended
    skips: int = 0          # number of its tests that are expected to be skipped


@dataclass(frozen=True)
class Suite:
    """The first step runs alone.  The others begin in their order, so long ones come early."""

    steps: list
    leaves: str = ''
    budget: int = 0

    def cost(self):
        return sum(step.cost for step in self.steps)


def make(name, folder, targets, cost=0, after=''):
    return Step(name, f'{MAKE} -C tests/{folder} O={BUILD} {targets}', cost, after)


def sim(name, targets, cost=0):
    return make(name, 'sim', f'JOBS={JOBS} {targets}', cost, 'sim-build')


def selftests(name, words='', cost=0, after=''):
    return Step(name, f'tests/kselftest/run {words}', cost, after, True)


def scenario(group, name, words='', cost=0, after=''):
    return Step(f'{group}/{name}', f'tests/vm/run {words} {name}', cost, after, True,
                alone=name == 'write_cost')


def short(**costs):
    return [scenario('vm', name, '--short', cost) for name, cost in costs.items()]


HELPERS = f'{MAKE} -C tests/tool O={BUILD}'
BUILD_ALL = Step('build', f'{MAKE} all && {HELPERS}', 153)
SIM_BUILD = make('sim-build', 'sim', 'build', 28)
UNIT = make('unit', 'unit', 'run', 70)
CSI = Step('csi', 'tests/csi/run', 69)
TRACE = make('trace', 'trace', 'run', 7)
DEBUG_KERNEL = Step('debug-kernel', f'{MAKE} module-debug', 1132)

WITHOUT_MACHINES = [
    UNIT,
    Step('tool', 'tests/tool/run --short', 114),
    SIM_BUILD,
    sim('sim', 'run SEEDS=200', 15),
    TRACE]

GUARDS = [
    Step('lint', 'tests/lint/run', 262),
    Step('package', 'tests/package/run', 107),
    Step('behaviour', 'tests/release/behaviour/run', 62),
    Step('interface', 'tests/release/interface/run', 6),
    Step('csi-released', 'tests/release/csi', 36),
    Step('proxmox', 'tests/proxmox/run', 15),
    Step('runner', 'tests/selftest', 1),
    Step('bench-figures', 'tests/bench/selftest', 1),
    sim('planted', 'planted', 143),
    make('unit-planted', 'unit', 'planted', 20, 'unit'),
    make('trace-planted', 'trace', 'planted', 9, 'trace')]

CHECK = Suite([Step('build', f'{MAKE} tool && {HELPERS}', 90), *WITHOUT_MACHINES],
              leaves='virtual machines to `make test`, and the driver for Kubernetes to CI')

# The main promises of a block device.  CI runs all other selftests, and so each new one.
FIRST_SELFTESTS = ('damage discard events fio flush fs lower_dies lvm open overlap roundtrip trace '
                   'tune unfit witness wrap').split()
OTHER_SELFTESTS = sorted({name[:-3] for name in os.listdir(f'{TOP}/tests/kselftest')
                          if name.endswith('.sh')} - {'lib', *FIRST_SELFTESTS})

TEST = Suite(
    [BUILD_ALL, *short(pool_readme=86, shards=63),
     selftests('kselftest', f'--short {" ".join(FIRST_SELFTESTS)}', 52),
     *short(ocfs2=49, paxos=15),
     *WITHOUT_MACHINES],
    leaves='most selftests and scenarios, the driver for Kubernetes, other kernels, lint, packages, '
           'upgrades and long simulations to `make test-all`',
    budget=660)

# .ci/run runs this after TEST, so much is built already.
CI = Suite(
    [replace(BUILD_ALL, cost=0), replace(SIM_BUILD, cost=0), replace(TRACE, cost=0),
     make('unit', 'unit', 'all'),
     selftests('kselftest-rest', f'--short {" ".join(OTHER_SELFTESTS)}', 200),
     *short(stored_images=102, failover=92, pool_cache=89, lock=40),
     *short(read_repair=95, backup_proof=69, power_cut_all=60, tampering=60, clients=51,
            partition_leader=49, fence=33, second_opener=29),
     *GUARDS,
     CSI,
     Step('labels', 'tests/tool/run labels.sh', 11, 'behaviour'),
     sim('ambush', 'ambush SEEDS=60', 17),
     sim('shards', 'shards SEEDS=100', 12),
     sim('pool', 'pool SEEDS=100', 11),
     sim('snapshots', 'snapshots SEEDS=200', 7),
     sim('backup', 'backup SEEDS=50', 7),
     make('tend', 'tend', f'JOBS={JOBS} run planted', 80)],
    leaves='most scenarios, upgrades, the debug kernel, other kernels and long simulations to '
           '`make test-all`',
    budget=2400)

ON_DEBIAN_13 = ('boot_again boot_order failover reboot service service_holders service_layers '
                'service_raw service_restart service_return service_stuck service_wait '
                'shutdown_needed lvm_repair').split()


def scenarios(setting):
    return [name for name in all_names() if Scenario(name).settings[setting]]


def in_parts(name, target, seeds):
    """A run that is stopped loses one part at most."""
    return [sim(f'{name}/{first}', f'{target} SEEDS={first}..{first + 1999}')
            for first in range(1, seeds, 2000)]


def on_stock_kernel(name):
    """The 20 seeds of pool_faults take hours, so they run in parts too."""
    whole = scenario('vm', name)
    if name != 'pool_faults':
        return [whole]
    return [replace(whole, name=f'{whole.name}/{first}',
                    command=f'SEEDS={first}..{first + 1} {whole.command}')
            for first in range(1, 20, 2)]


ALL = Suite([
    BUILD_ALL, SIM_BUILD, DEBUG_KERNEL,
    Step('backports', 'tests/kernel/newer --image bookworm-backports'),
    Step('sid', 'tests/kernel/newer --image sid'),
    Step('ynl', 'tests/kernel/ynl', after='sid'),
    Step('experimental', 'tests/kernel/newer --image experimental'),
    Step('cross', 'tests/kernel/cross --guest arm64'),
    Step('kcsan-kernel', 'tests/kernel/build-debug kcsan', after='debug-kernel'),
    Step('64k-kernel', 'tests/kernel/build-debug arm64-64k', after='cross'),
    selftests('kselftest'),
    *(step for name in scenarios('STOCK') for step in on_stock_kernel(name)),
    replace(selftests('kselftest-debug', '--debug', after='debug-kernel'), skips=3),
    *(scenario('debug', name, '--debug', after='debug-kernel') for name in scenarios('DEBUG')),
    replace(selftests('kselftest-kcsan', '--kernel kcsan', after='kcsan-kernel'), skips=2),
    *(scenario('kcsan', name, '--kernel kcsan', after='kcsan-kernel')
      for name in ('races', 'races_planted')),
    selftests('kselftest-6.12', '--kernel bookworm-backports', after='backports'),
    scenario('vm-6.12', 'kill_leader', '--kernel bookworm-backports --short', after='backports'),
    selftests('kselftest-7.2', '--kernel sid', after='sid'),
    scenario('vm-7.2', 'kill_leader', '--kernel sid --short', after='sid'),
    selftests('kselftest-7.3', '--kernel experimental', after='experimental'),
    scenario('vm-7.3', 'kill_leader', '--kernel experimental --short', after='experimental'),
    selftests('kselftest-arm64', '--kernel arm64', after='cross'),
    replace(selftests('kselftest-64k', '--kernel arm64-64k', after='64k-kernel'), skips=3),
    scenario('vm-64k', 'kill_leader', '--kernel arm64-64k --short', after='64k-kernel'),
    *(scenario('debian-13', name, '--suite trixie') for name in ON_DEBIAN_13),
    UNIT,
    Step('tool', 'tests/tool/run'),
    CSI,
    Step('csi-descriptors', 'tests/csi/descriptors'),
    TRACE,
    *(step for step in GUARDS if step.name not in ('package', 'planted')),
    Step('package', 'tests/package/run bookworm-backports', after='backports'),
    sim('planted', 'planted ORACLE=1'),
    Step('bare-13', 'tests/bare trixie', machines=True),
    Step('oldest', 'tests/kernel/oldest'),
    Step('i386', 'tests/kernel/cross i386'),
    replace(make('fuzz', 'fuzz', 'run SECONDS=60'), alone=True),
    sim('ambush', 'ambush SEEDS=200'),
    sim('lagging', 'lagging'),
    sim('shards-measure', 'shards-measure'),
    sim('sim-asan', 'asan SEEDS=500'),
    *in_parts('sim', 'run', 20000),
    *in_parts('sim-shards', 'shards', 10000),
    *in_parts('sim-pool', 'pool', 20000),
    *in_parts('sim-snapshots', 'snapshots', 20000),
    *in_parts('sim-backup', 'backup', 20000),
    make('tend', 'tend', f'JOBS={JOBS} run planted SEEDS=20000')])
