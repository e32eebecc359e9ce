# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: the commands that go on during a fault.

Such a command may fail, if it says why.  If it reports success, its result has to be right.  Each
job returns a function that notes and judges this result, once the writers have ended.
"""

import concurrent.futures
import os
import subprocess

from rblab.agent import CommandFailed, NodeDown

from _common import expect
from _faults_record import SIZE, Record
from _faults_site import SIZES, Volume
from _pool import POOL

NAMES = ('snapshot', 'backup', 'create', 'delete')
BACKUPS = '/backup'


def restore(site, volume):
    """Return the bytes of the volume's newest backup."""
    folder = f'{site.backups}/{volume.name}'
    newest = max(name for name in os.listdir(folder) if name.endswith('.qcow2'))
    subprocess.run('sha256sum --strict --quiet -c *.sha256 && '
                   f'qemu-img convert -f qcow2 -O raw {newest} ../restored', shell=True,
                   cwd=folder, check=True)
    with open(f'{site.backups}/restored', 'rb') as file:
        return file.read()


def back_up(site, node, volume):
    """The host stands in for a shared directory."""
    there, here = f'{BACKUPS}/{volume.name}', f'{site.backups}/{volume.name}'
    os.makedirs(here, exist_ok=True)
    old = set(os.listdir(here))
    for name in old - set(node.run(f'mkdir -p {there}; ls {there}').out.split()):
        node.push(f'{here}/{name}', f'{there}/{name}')
    mark = volume.record.mark()
    said = node.raftblk('backup', volume.path, there, check=False, timeout=300)
    new = {name: node.run(['cat', f'{there}/{name}']).raw
           for name in set(node.run(['ls', there]).out.split()) - old}
    # backup.md: if a command that fails leaves a file, that one is whole.
    if said.rc and not new:
        raise CommandFailed(said)
    for name, data in new.items():
        with open(f'{here}/{name}', 'wb') as file:
            file.write(data)

    def judge():
        expect(f'the backup of {volume.name} has made files', bool(new))
        moment, data = volume.record.moment(mark), restore(site, volume)
        expect('the size of the backup', len(data), SIZE)
        moment.judge(f'the backup of {volume.name} from {node.name}', data)
        volume.saved = data, moment
    return judge


def take_snapshot(site, node, name):
    db = site.state.db
    mark = db.record.mark()
    node.raftblk('snapshot', 'create', f'{db.path}@{name}', timeout=300)
    return lambda: setattr(site.state, 'snapshot', (name, db.record.moment(mark)))


def create(site, node, name, snapshot=()):
    """A clone has to hold what the snapshot did, and any other volume zeros."""
    how = ('--from', f'{site.state.db.path}@{snapshot[0]}') if snapshot else SIZES
    node.raftblk('create', f'{POOL}/{name}', *how, timeout=300)
    return lambda: setattr(site.state, 'extra', Volume(name, snapshot[1] if snapshot else Record()))


def delete(node, *words):
    node.raftblk(*words, timeout=300)
    return lambda: None


class Job:
    """One command, which runs beside the fault.

    leftover: (the name, the words that delete it) of what may or may not exist if the job fails
    """

    def __init__(self, site, kind, node, volume, with_snapshot=True):
        state = site.state
        snapshot = state.snapshot if with_snapshot else ()
        self.kind, self.node, self.leftover = kind, node, ()
        if kind == 'backup':
            act = back_up, site, node, volume
        elif kind == 'snapshot':
            name = state.new_name('s')
            state.spoiled.clear()
            self.leftover = name, ('snapshot', 'delete', f'{state.db.path}@{name}')
            act = take_snapshot, site, node, name
        elif kind == 'create':
            name = state.new_name('x')
            self.leftover = name, ('delete', f'{POOL}/{name}', '--yes')
            act = create, site, node, name, snapshot
        else:
            self.leftover = self._give_up(site, snapshot)
            act = delete, self.node, *self.leftover[1]
        site.lab.say(f'meanwhile on {self.node.name}: {kind} '
                     f'{self.leftover[0] if self.leftover else volume.name}')
        pool = concurrent.futures.ThreadPoolExecutor(1)
        self._future = pool.submit(*act)
        pool.shutdown(wait=False)

    def _give_up(self, site, snapshot):
        """The snapshot goes once its clone has been judged, and then the clone."""
        state = site.state
        if snapshot:
            name, state.snapshot = snapshot[0], ()
            return name, ('snapshot', 'delete', f'{state.db.path}@{name}')
        extra, state.extra = state.extra, None
        self.node = site.lab.node(extra.users[0])
        return extra.name, ('delete', extra.path, '--yes')

    def has_ended(self):
        return self._future.done()

    def failure(self):
        """Wait for its end.  Return why it has failed, or None."""
        error = self._future.exception()
        if isinstance(error, CommandFailed):
            expect(f'{error.command.name} fails with a message, and no signal',
                   bool(error.command.err.strip()) and error.command.rc < 128)
        elif error and not isinstance(error, NodeDown):
            raise error
        return error

    def judge(self):
        if not self.failure():
            self._future.result()()


def possible(state):
    """There is at most one snapshot, and one extra volume."""
    if state.extra:
        return ['backup', 'delete', 'delete']
    return ['backup', 'create'] + ['create' if state.snapshot else 'snapshot'] * 2
