# SPDX-License-Identifier: GPL-2.0
"""Which tests belong to `make check`, `make test`, .ci/run and `make test-all`.  ./run runs them.

The processor time of a suite's steps, from costs.txt, must fit its budget.  So a test that is added
to a full suite has to push another one out.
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
    after: str = ''         # a step that builds or fetches what this one needs
    machines: bool = False  # it starts virtual machines
    alone: bool = False     # other load would falsify it, so it waits until the others have ended
    skips: int = 0          # number of its tests that are expected to be skipped


@dataclass(frozen=True)
class Suite:
    """The first step runs alone.  The others begin in their order, so long ones come early."""

    name: str
    steps: list
    leaves: str = ''
    budget: int = 0         # in seconds of a processor


def make(name, folder, targets, after=''):
    return Step(name, f'{MAKE} -C tests/{folder} O={BUILD} {targets}', after)


def sim(name, targets):
    return make(name, 'sim', f'JOBS={JOBS} {targets}', 'sim-build')


def tend(name, targets):
    return make(name, 'tend', f'JOBS={JOBS} {targets}', 'tend-build')


def selftests(name, words='', after=''):
    return Step(name, f'tests/kselftest/run {words}', after, True)


def scenario(group, name, words='', after=''):
    return Step(f'{group}/{name}', f'tests/vm/run {words} {name}', after, True,
                alone=name == 'write_cost')


def short(names):
    return [scenario('vm', name, '--short') for name in names.split()]


HELPERS = f'{MAKE} -C tests/tool O={BUILD}'
BUILD_ALL = Step('build', f'{MAKE} lab-build && {HELPERS}')
SIM_BUILD = make('sim-build', 'sim', 'build')
UNIT = make('unit', 'unit', 'run')
CSI = Step('csi', 'tests/csi/run')
TRACE = make('trace', 'trace', 'run')
SEARCH = make('search', 'search', 'selftest run -j1', 'sim-build')
DEBUG_KERNEL = Step('debug-kernel', f'{MAKE} module-debug')


def other_scripts(folder, but):
    return sorted({name[:-3] for name in os.listdir(f'{TOP}/tests/{folder}')
                   if name.endswith('.sh')} - {'lib', *but})


def tool_tests(name, scripts):
    return Step(name, 'tests/tool/run --short ' + ' '.join(f'{each}.sh' for each in scripts))


SLOW_SCRIPTS = 'adopt alerts convert large_writes witness'.split()
TOOL = tool_tests('tool', other_scripts('tool', SLOW_SCRIPTS))

# `make check` and CI run these.  `make test` has only a sample of the random histories.
WITHOUT_MACHINES = [
    tool_tests('tool-slow', SLOW_SCRIPTS),
    UNIT,
    SIM_BUILD,
    sim('sim', 'run SEEDS=200'),
    TRACE,
    SEARCH]

GUARDS = [
    Step('lint', 'tests/lint/run'),
    Step('package', 'tests/package/run'),
    Step('behaviour', 'tests/release/behaviour/run'),
    Step('interface', 'tests/release/interface/run'),
    Step('csi-released', 'tests/release/csi'),
    Step('proxmox', 'tests/proxmox/run'),
    Step('runner', 'tests/selftest'),
    Step('bench-figures', 'tests/bench/selftest'),
    sim('planted', 'planted'),
    make('unit-planted', 'unit', 'planted', 'unit'),
    make('trace-planted', 'trace', 'planted', 'trace'),
    make('search-planted', 'search', f'JOBS={JOBS} planted -j1', 'search')]

CHECK = Suite(
    'check', [Step('build', f'{MAKE} tool && {HELPERS}'), TOOL, *WITHOUT_MACHINES],
    leaves='virtual machines to `make test`, and the driver for Kubernetes to CI')

# The main promises of a block device.  CI runs all other selftests, and so each new one.
FIRST_SELFTESTS = ('damage discard events fio flush fs lower_dies lvm open overlap roundtrip trace '
                   'tune unfit witness wrap').split()
OTHER_SELFTESTS = other_scripts('kselftest', FIRST_SELFTESTS)

TEST = Suite(
    'test',
    [BUILD_ALL, *short('ocfs2 shards pool_readme'),
     selftests('kselftest', f'--short {" ".join(FIRST_SELFTESTS)}'),
     *short('paxos'),
     TOOL,
     make('unit', 'unit', 'run UNIT_RUNS=25'),
     SIM_BUILD,
     sim('sim', 'run SEEDS=50')],
    leaves='most selftests and scenarios, the slow tests of the tool, the traces and searches, the '
           'driver for Kubernetes, other kernels, lint, packages, upgrades and long simulations to '
           '`make test-all`',
    budget=545)

# .ci/run runs this after TEST, so much is built already.
CI = Suite(
    'ci',
    [BUILD_ALL, *WITHOUT_MACHINES,
     selftests('kselftest-rest', f'--short {" ".join(OTHER_SELFTESTS)}'),
     *short('stored_images failover pool_cache lock read_repair backup_proof power_cut_all '
            'tampering clients partition_leader fence second_opener'),
     *GUARDS,
     CSI,
     Step('labels', 'tests/tool/run labels.sh', 'behaviour'),
     sim('ambush', 'ambush SEEDS=60'),
     sim('shards', 'shards SEEDS=100'),
     sim('pool', 'pool SEEDS=100'),
     sim('pool-witness', 'pool-witness SEEDS=60'),
     sim('snapshots', 'snapshots SEEDS=200'),
     sim('snapshots-witness', 'snapshots-witness SEEDS=60'),
     sim('backup', 'backup SEEDS=50'),
     make('tend', 'tend', f'JOBS={JOBS} run witness directed planted')],
    leaves='most scenarios, upgrades, the debug kernel, other kernels and long simulations to '
           '`make test-all`',
    budget=2400)

ON_DEBIAN_13 = ('boot_again boot_order failover reboot service service_holders service_layers '
                'service_raw service_restart service_return service_stuck service_wait '
                'shutdown_needed lvm_repair').split()


def scenarios(setting):
    return [name for name in all_names() if Scenario(name).settings[setting]]


def in_parts(name, target, seeds, simulator=sim):
    """A run that is stopped loses one part at most."""
    return [simulator(f'{name}/{first}', f'{target} SEEDS={first}..{first + 1999}')
            for first in range(1, seeds, 2000)]


def on_stock_kernel(name):
    """The 20 seeds of pool_faults take hours, so they run in parts too."""
    whole = scenario('vm', name, after='cross' if 'arm64' in Scenario(name).settings['LAB'] else '')
    if name not in ('pool_faults', 'pool_faults_witness', 'pool_faults_checksums'):
        return [whole]
    return [replace(whole, name=f'{whole.name}/{first}',
                    command=f'SEEDS={first}..{first + 1} {whole.command}')
            for first in range(1, 20, 2)]


ALL = Suite('all', [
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
    SEARCH,
    *(make(f'search-large/{model}', 'search', f'large MODELS={model}', 'search')
      for model in ('rights', 'votes')),
    *(step for step in GUARDS if step.name != 'package'),
    Step('package', 'tests/package/run bookworm-backports', after='backports'),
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
    *in_parts('sim-pool-witness', 'pool-witness', 20000),
    *in_parts('sim-snapshots', 'snapshots', 20000),
    *in_parts('sim-snapshots-witness', 'snapshots-witness', 20000),
    *in_parts('sim-backup', 'backup', 20000),
    make('tend-build', 'tend', 'build'),
    *in_parts('tend', 'run', 20000, tend),
    *in_parts('tend-witness', 'run WITNESS=1', 20000, tend),
    tend('tend-directed', 'directed DIRECTED_SEEDS=500'),
    tend('tend-planted', 'planted')])
