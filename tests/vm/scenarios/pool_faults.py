# SPDX-License-Identifier: GPL-2.0
"""Random faults below a pool give no wrong byte, and the tool's advice brings the pool back.

Three machines have a volume with three copies and a volume with one, each with a writer.  The seed
draws faults from KINDS in _faults_kinds.py.  Beside some, a command works: backup, snapshot, create
or delete.  Three kinds test the pool's own work: a copy leaves beside a block that cannot be read,
a copy is damaged in a crowded thin pool, and a disk refuses writes.

The host knows which writes were acknowledged.  It judges a read before the repair, each copy after
it, each clone, and each backup as qemu-img restores it.  The volume with three copies must go on
without an error.  A command may fail during a fault if it says why, but a success must be right.

The repair is only what `raftblk up`, `raftblk status` and the manual advise.  If they advise
nothing that _faults_admin.py knows, the seed fails.  When all machines say OK, each must list all
volumes.

The judgement follows guarantees.md, and leaves out what that page does not promise:

- Without checksums, no sector of a volume's data is damaged, because only `verify` finds that.
- After a thin pool has failed, reads there are judged from when the copy has stopped.
- The catalog changes between an older image and its return.
- The tool may give up the volume with one copy, if its disk is set back, or if its thin pool, its
  log or both superblocks are damaged.  Then its backup is restored.

In pool_faults_witness, n3 is only a witness, and the first volume has two copies.  The faults in
ON_SERVERS hit a server, and the others any machine.

In pool_faults_checksums, the disks have dm-integrity.  The faults are power cuts, and bits that
flip anywhere on one machine's disk.  pool_faults_no_checksums shows that this fails without it.

A replay draws the same faults, but the timing differs, so a race may need several runs.
pool_faults_planted takes three guards out of the tool, and a seed has to show the harm of each.

The environment chooses:

    SEED=n, SEEDS=n or SEEDS=a..b       which seeds
    FAULTS=n                            how many in each seed
    KINDS=a,b                           only these faults
    WORK=a,b                            only these commands beside them
"""

import collections
import os
import random
import traceback

from rblab import thin
from rblab.console import Findings
from rblab.scenario import in_a_line

import _faults_rot
import _faults_work
import _integrity
import _pool
from _common import expect
from _faults_kinds import KINDS, ON_SERVERS
from _faults_round import Round
from _faults_site import Site
from _snapshots import listed

# With slower clocks, heartbeats and writers leave more of an emulated processor to LVM.
LAB = {'nodes': 5, 'disk': '256M', 'mem': 384, 'slow': 3}
TIMEOUT = 5400
LONG = True
DEBUG = True
VARIANTS = {
    'pool_faults_witness': {
        'TITLE': 'Random faults below two servers and a witness give no wrong byte.',
        'LAB': {'nodes': 4},
        'ARGS': {'witness': True}},
    'pool_faults_checksums': {
        'TITLE': 'With dm-integrity, bits that flip on one disk give no wrong byte.',
        'LAB': {'nodes': 3},
        'DEBUG': False,
        'ARGS': {'checked': True}},
}

# Faults make the module say much.  But it must not find its own state inconsistent.
SAYS = (r'^raftblk\d+ \((?!.*(inconsistent|error 117))', r'I/O error,? (on )?dev ',
        r'^(timeout|critical space allocation) error, dev ',
        r'^raftblk: \S+: superblock [AB] .* was rewritten', thin.CRASH_SAYS)
ROT = {'rot': _faults_rot.bits_flip}
ROT_KINDS = ['rot'] * 3 + ['power-cut']


def chosen_seeds(lab):
    if os.environ.get('SEED'):
        return [int(os.environ['SEED'])]
    first, _, last = os.environ.get('SEEDS', str(lab.times(20, 2))).rpartition('..')
    return list(range(int(first or 1), int(last) + 1))


def chosen(variable, known):
    names = os.environ.get(variable, ','.join(known)).replace(',', ' ').split()
    expect(f'unknown names in {variable}; there are {", ".join(known)}', set(names) - set(known),
           set())
    return names


def replay(site, seed):
    given = ''.join(f' {name}={os.environ[name]}' for name in ('FAULTS', 'KINDS', 'WORK')
                    if name in os.environ)
    variant = '_witness' if site.witness else '_checksums' if site.checked else ''
    return f'SEED={seed}{given} tests/vm/run pool_faults{variant}'


def judge_snapshot(site):
    """No fault is left, so a clone has to succeed if a machine has the snapshot whole."""
    state, n1 = site.state, site.lab.node(1)
    if not state.snapshot or state.extra:
        return
    name = state.snapshot[0]
    if set(map(state.number_of, listed(n1)[f'{state.db.name}@{name}'])) - state.spoiled:
        _faults_work.create(site, n1, state.new_name('x'), state.snapshot)()
        site.attach(state.extra, [n1])
        site.judge(state.extra, n1, whole=True)


def run_seed(site, seed, faults, kinds, work):
    """Return how often each fault and command has happened."""
    lab, tally = site.lab, collections.Counter()
    Round(site, random.Random(0), ()).admin.mend()
    for number in range(faults):
        chance = random.Random(f'{seed}/{number}')
        kind = chance.choice(kinds)
        r = Round(site, chance, work, kind in ON_SERVERS)
        lab.say(f'seed {seed}, fault {number + 1}: {kind} on {r.victim.name}')
        {**KINDS, **ROT}[kind](r)
        r.finish()
        tally[kind] += 1
        if r.job:
            tally[f'{r.job.kind} that {"failed" if r.job.failure() else "succeeded"}'] += 1
        node = r.needs_image or chance.choice(site.nodes)
        site.take_image(node)
        node.resume()
    judge_snapshot(site)
    return tally


def show_machines(lab):
    for node in lab:
        if node.alive():
            said = node.run(f'exec 2>&1; timeout 60 raftblk status {_pool.POOL}; '
                            'tail -n 15 /tmp/tend.log; dmesg | grep -E "raftblk|thin" | tail',
                            check=False).out
            print(''.join(f'# {node.name}: {line}\n' for line in said.splitlines()), flush=True)


def set_up(lab, witness=False, checked=False):
    lab.allow(*_pool.SAYS, *SAYS, *_integrity.SAYS * checked)
    site = Site(lab, witness, checked)
    site.form()
    for volume in site.state.volumes():
        _faults_work.back_up(site, lab.node(site.state.one.home), volume)()
    site.save()
    return site


def run(lab, witness=False, checked=False):
    seeds = chosen_seeds(lab)
    kinds = ROT_KINDS if checked else chosen('KINDS', KINDS)
    work = chosen('WORK', _faults_work.NAMES)
    site = set_up(lab, witness, checked)
    failed, total, known = {}, collections.Counter(), 0
    for seed in seeds:
        if seed != seeds[0]:
            site.reset()
        try:
            tally = run_seed(site, seed, int(os.environ.get('FAULTS', 10)), kinds, work)
            findings = lab.scan()
            if len(findings) > known:
                raise Findings(findings)
        except Exception as error:      # The other seeds still run.
            traceback.print_exc()
            show_machines(lab)
            failed[seed], known = in_a_line(error), len(lab.scan())
            lab.say(f'seed {seed} has failed: {failed[seed]}')
            lab.say(f'to replay it: {replay(site, seed)}')
            continue
        total += tally
        lab.say(f'seed {seed} has passed')
    lab.say(f'{len(seeds) - len(failed)} seeds have passed, with '
            f'{sum(total[kind] for kind in set(kinds))} faults')
    for what, count in sorted(total.items()):
        lab.say(f'{count:5} {what}')
    if failed:
        raise AssertionError('; '.join(f'{replay(site, seed)}: {why}'
                                       for seed, why in failed.items()))
