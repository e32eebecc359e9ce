# SPDX-License-Identifier: GPL-2.0
"""Functions shared by the scenarios."""

import lzma
import os
import re
import subprocess
import time

from rblab.compare import compare_data_areas, compare_maps
from rblab.lab import Lab, Together

VOLUME = 'vol0'
DEVICE = '/dev/raftblk0'


def expect(what, got, wanted=True):
    if got != wanted:
        raise AssertionError(f'{what}: {got!r}, expected {wanted!r}')


def expect_refusal(said, why, code=None):
    """The command has failed, with this exit code if one is given, and has said why on stderr."""
    if not said.rc or code not in (None, said.rc) or why not in said.err:
        raise AssertionError(f'exit code {said.rc}, {said.err!r}; '
                             f'expected {code or "a failure"}, {why!r}')
    return said


def refused(node, words, why, code=None):
    """words: those behind "raftblk", as a list or in one string"""
    words = words.split() if isinstance(words, str) else words
    return expect_refusal(node.raftblk(*words, check=False, timeout=300), why, code)


def shell_refused(node, command, why, code=None):
    return expect_refusal(node.run(command, check=False, timeout=300), why, code)


def each(nodes, act, *args):
    """Call act(node, *args) for all at the same time."""
    Together([lambda node=node: act(node, *args) for node in nodes]).join()


def modprobe(node, name):
    """Load a module that the machines' image lacks."""
    kernel = node.lab.kernel
    said = subprocess.check_output(['modprobe', '-d', kernel.folder, '-S', kernel.release,
                                    '--show-depends', '--ignore-install', name], text=True)
    for path in re.findall(r'^insmod (\S+)', said, re.M):
        loaded = '/sys/module/' + os.path.basename(path).split('.')[0].replace('-', '_')
        with (lzma.open if path.endswith('.xz') else open)(path, 'rb') as module:
            # A module below arch/ is optional, and needs instructions that the processor may lack.
            node.run(f'cat >/run/m.ko; [ -e {loaded} ] || insmod /run/m.ko', input=module.read(),
                     timeout=120, check='/kernel/arch/' not in path)


def form(lab, log='64M', create=(), members=None):
    """Form a volume on all machines (or on those given), with every member a voter."""
    first = lab.form(create=['--log-size', log, *create], members=members)
    count = len(members or list(lab))
    lab.wait(lambda: len(voters(first)) == count and settled(first), 60, 'all members to vote')
    return first


def join(node, other):
    token = other.raftblk('token', VOLUME).out.strip()
    node.raftblk('join', other.address, '/dev/vda', '--addr', node.address,
                 '--token', token, timeout=120)


def settled(node):
    """The last change of membership is committed, so the next one is not refused."""
    state = node.status(VOLUME)
    return state['config_index'] <= state['commit']


# What the kernel says when a member was removed.
REMOVED_SAYS = (r'^raftblk0 \(vol0\): refused node \d+: it was removed from the volume; ',
                r'^raftblk0 \(vol0\): this member was removed from the volume; ')


def members(node):
    """{node id: part}"""
    return {m['id']: m['part'] for m in node.status(VOLUME)['members']}


def member(node, number):
    return next(m for m in node.status(VOLUME)['members'] if m['id'] == number)


def is_removed(node):
    return node.status(VOLUME)['removed']


def sysfs_state(node):
    return node.run('cat /sys/block/raftblk0/raftblk/state').out.strip()


def await_ok(node, timeout=60, every=1):
    node.lab.wait(lambda: node.status(VOLUME)['state'] == 'ok', timeout, f'{node.name} to say ok',
                  every=every)


def all_there(lab, node):
    lab.wait(lambda: node.raftblk('status', VOLUME, check=False).rc == 0, 120,
             'all members to be there', every=2)


def voters(node):
    return [m for m in node.status(VOLUME)['members'] if m['part'] == 'voter']


def power_cycle(lab, *writers, keep=None):
    """All machines lose power while these writers are at work, and start again."""
    lab.kill(keep=keep)
    for writer in writers:
        writer.died()
    lab.start()


def up(node, device=None):
    """Bring the member up on a machine that was just started."""
    node.load()
    node.raftblk('up', device or node.device, timeout=120)


def back(lab, node):
    """Wait until the leader counts on a member that has just come up.

    Before that, no other one may go down that somebody needs.
    """
    number = node.status(VOLUME)['node_id']

    def counts():
        leads = lab.leader(VOLUME)
        return leads and (leads is node or any(
            m['id'] == number and m['connected_control'] and not m.get('incomplete')
            and 'away' not in m for m in leads.status(VOLUME)['members']))
    lab.wait(counts, 60, f'{node.name} to be heard')


def join_words(printed):
    """What `raftblk member add` or `replace` prints: the words behind "raftblk", with the token."""
    command, token = printed.splitlines()
    return [*command.split()[1:], '--token', token]


def leader(lab, timeout=60):
    """The machine that leads, once there is one."""
    return lab.wait(lambda: lab.leader(VOLUME), timeout, 'a leader')


def level(lab, members=None):
    """Has every member (or those given) applied all that is committed, and ended its catch-up?"""
    states = [node.status(VOLUME) for node in lab
              if node.alive() and (not members or node.number in members)]
    leads = [s for s in states if s and s['role'] == 'leader']
    return (len(leads) == 1 and all(states)
            and not any('catchup' in s for s in states)
            and {s['applied'] for s in states} == {leads[0]['last']})


def caught_up(lab, timeout=120, members=None):
    lab.wait(lambda: level(lab, members), timeout, 'all members to catch up')


def connected(node, name=VOLUME):
    """Both connections to each other member are there."""
    state = node.status(name)
    return state and all(m['connected_control'] and m['connected_data']
                         for m in state['members'] if not m['self'])


def heal(lab):
    """End all cuts.  Two followers may find each other seconds after they have caught up."""
    lab.heal()
    lab.wait(lambda: all(map(connected, lab)), 60, 'all members to connect')
    caught_up(lab)


def finish(lab, members=None, force=False):
    """Wait until all members are level, take all down, and check that their data is equal."""
    caught_up(lab, members=members)
    if os.environ.get('MAPS'):
        pause(2)        # they are as of the checkpoint, which comes when it has been quiet
    if force:
        each(lab, lambda node: node.raftblk('down', VOLUME, '--force'))
    lab.unload_all()
    for node in lab:
        leaks = node.check_kmemleak()
        expect(f'{node.name}: leaks', leaks.strip(), '')
        node.poweroff(60)
    expect('data areas that differ', compare_data_areas(lab, members), [])
    if os.environ.get('MAPS'):
        check_maps(lab, members)


def check_maps(lab, members=None):
    """Check that the version maps are equal, as far as they can be compared, and report which."""
    problems, left_out, compared = compare_maps(lab, members)
    for text in left_out:
        print(f'# version map not compared: {text}', flush=True)
    print(f'# version maps compared: {compared}', flush=True)
    expect('version maps that differ', problems, [])


def opens(node, timeout=90):
    """Open the device for writing once; the exit code tells the result."""
    return node.run(f'dd if=/dev/null of={DEVICE} conv=notrunc 2>&1', check=False,
                    timeout=timeout)


def wait_gone(lab, node):
    """Wait until the others take over from a machine that has died."""
    lab.wait(lambda: (lambda one: one and one is not node)(lab.leader(VOLUME)), 60,
             f'another leader than {node.name}')


def bytes_sent(lab):
    """What has passed the switch."""
    return sum(link['bytes'] for link in lab.net.stats().values())


def bytes_read(node):
    return int(node.run('cat /sys/block/vda/stat').out.split()[2]) * 512


def bytes_written(node):
    """What has gone to the machine's first disk."""
    return int(node.run('cat /sys/block/vda/stat').out.split()[6]) * 512


def bytes_allocated(node):
    """What that disk takes on the host."""
    return os.stat(node.disk_path).st_blocks * 512


def pause(seconds):
    time.sleep(seconds * Lab.slow_factor)


def frozen(lab, node, writer):
    """No write completes on a machine whose member has lost the majority."""
    lab.wait(lambda: not node.status(VOLUME)['quorum'], 60, f'{node.name} to lose the majority')
    node.run('sleep 1')         # By then it has told what completed before.
    before = writer.acks
    pause(3)
    expect('writes completed without a majority', writer.acks - before, 0)
