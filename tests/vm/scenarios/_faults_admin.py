# SPDX-License-Identifier: GPL-2.0
"""For pool_faults: an administrator who does only what the tool and the manual say."""

import re

import _integrity
import _lost_root
import _pool
from _common import each, expect
from _page import commands
from _pool import POOL
from _shards import GROUP

LVM = 'DM_DISABLE_UDEV=1 lvm'       # no udev runs here


class Admin:
    """said: what the tool has told him in this round"""

    def __init__(self, r):
        self.r, self.site, self.lab, self.nodes = r, r.site, r.lab, r.site.nodes
        self.said = ''
        self._news = {}         # machine: what its last `up` has said
        self._last = {}
        self._repaired = set()
        self._has_restored = False

    def type(self, node, command, check=True):
        self.lab.say(f'{node.name}# {command}')
        said = node.run(re.sub('^lvm', LVM, command), check=check, timeout=600)
        self.said += said.out + said.err
        if said.rc:
            self.lab.say(f'    exit code {said.rc}: {" ".join(said.err.split())}')
        return said

    def up(self, node):
        """systemd would start tend."""
        if not node.alive():
            self.site.boot(node)
        said = self.type(node, f'raftblk up {POOL}', check=False)
        self._news[node] = said.err if said.rc else ''
        self._tend(node)

    @staticmethod
    def _tend(node):
        if node.run('kill -0 $(cat /tmp/tend.pid)', check=False).rc:
            _pool.start_tend(node)

    def look(self, node):
        """Return what is wrong, or '' if this machine says OK."""
        pool = self.site.status(node)
        if not pool:
            return f'the pool is not up\n{self._news.get(node, "")}'
        volumes = pool.get('catalog', {}).get('volumes', [])
        if pool['state'] == 'ok' and volumes:
            return ''
        text = '\n'.join([f'{pool["state"]}: {pool["why"]}; {pool["next"]}',
                          *(f'{one["name"]}: {one["why"]}; {one["next"]}' for one in volumes
                            if one['state'] != 'ok')])
        if re.sub(r'\d+ s', '', text) != self._last.get(node):
            self._last[node] = re.sub(r'\d+ s', '', text)
            self.lab.say(f'{node.name} says ' + text.replace('\n', '\n#             '))
        if pool['state'] not in ('catching-up', 'degraded'):    # The line has only the worst.
            text += '\n' + node.raftblk('status', POOL, check=False, timeout=120).out
        for name in set(re.findall(f"'raftblk status (\\S+)' on {node.name} says more", text)):
            text += node.raftblk('status', name, check=False, timeout=120).out
        self.said += text
        return f'{text}\n{self._news.get(node, "")}'

    def mend(self):
        """Return when the job has ended, and each machine says OK."""
        r = self.r
        each([node for node in self.nodes if not node.alive() or node in r.stopped], self._start)
        nodes = sorted(self.nodes, key=lambda node: node is not r.victim)

        def is_well():
            for node in nodes:
                wrong = self.look(node)
                if wrong:
                    self._act(node, wrong)
                    return False
                if r.job and not r.job.has_ended():
                    r.job.failure()
                    return False
                if self._clears_leftover(node):
                    return False
            return True
        self.lab.wait(is_well, 40, 'the pool to be well', every=5)

    def _start(self, node):
        if node not in self._news:
            self.up(node)

    def _clears_leftover(self, node):
        """What a command that failed has left is deleted."""
        job = self.r.job
        if not (job and job.has_ended() and job.failure() and job.leftover):
            return False
        (name, words), job.leftover = job.leftover, ()
        if words[0] == 'snapshot':
            known = node.raftblk('snapshot', 'list', POOL, '--json')
        else:
            known = [one for one in _pool.catalog(node)['volumes'] if one['state'] != 'deleted']
        if any(one['name'] == name for one in known):
            self.type(job.node, ' '.join(['raftblk', *words]))
        return True

    # -- advice --

    def _act(self, node, text):
        one = self.site.state.one
        text = ' '.join(text.split())
        for pattern, act in (
                ('the pool is not up|Input/output error|Manual repair required|a new root|'
                 f'the thin pool of {node.name} has failed|{node.name} .{{0,25}}has no thin pool',
                 self._replace_rotten_disk),
                (r'(lvm pvck --repair .*?) and then', self._repair_group),
                ('gives this machine a new root', self._replace_root),
                (f'the thin pool of {node.name} has failed|Manual repair required',
                 self._repair_thin_pool),
                (f'the thin pool of {node.name} is (99|100) % full', self._enlarge),
                (f'(/dev/{GROUP}/{POOL}-{one.name}-\\w+) has lost both superblocks',
                 self._give_up_one),
                (f'{POOL}-{one.name}-\\w+ may have wrong data', self._rescue_one),
                (f"raftblk rescue {one.path} --force'.*raftblk up: \\S*{POOL}-{one.name}-",
                 self._rescue_one),
                (f"'raftblk rescue {one.path} --force' goes on", self._rescue_one),
                (f'{one.name}: [^:]*restore a backup', self._replace_one),
                (f"{node.name} (does not answer, or )?(has no thin|does not list the) pool"
                 ".*?'raftblk up", lambda node, _: self.up(node)),
                (f'systemctl start raftblk-tend@{POOL}', lambda node, _: self._tend(node))):
            found = re.search(pattern, text)
            if found and act(node, found) is not False:
                return

    def _unmount(self):
        self.r.end_writers()
        if self.r.job:
            self.r.job.failure()

    def _replace_rotten_disk(self, node, _):
        """checksums.md, for a changed byte in the metadata"""
        if not self.site.checked or node is not self.site.rotting or node in self._repaired or \
                'device-mapper: integrity' not in node.console():
            return False
        self._repaired.add(node)
        self._unmount()
        self.site.keep_system(node)
        self.r.cut([node])
        self.site.boot(node, with_disk=False)
        _integrity.begin_blank(node, node.device)
        self.site.state.spoiled.add(node.number)
        self._replace_root(node, None)
        return True

    def _repair_group(self, node, found):
        self.type(node, found[1])
        self.up(node)

    def _replace_root(self, node, _):
        """recovery-disk.md.  He knows that the disk was not set back."""
        self._unmount()
        member = next(other for other in self.nodes if other is not node)
        join = _lost_root.invite(member, node, _lost_root.status_advice(self.lab, member))
        if node is self.site.witness:
            refusal = self.type(node, join, check=False).err
            for command in re.findall("'((?:raftblk down|lvremove) .*?)'", refusal):
                self.type(node, re.sub('^lvremove', 'lvm lvremove --yes', command))
        said = self.type(node, join, check=self.site.state.one.home != node.number)
        if said.rc:
            expect('join asks whether the disk was set back', 'add --force' in said.err)
            self.type(node, f'{join} --force')
        self.site.state.ids[node.number] = node.status(POOL)['node_id']
        self.up(node)
        self.r.needs_image = node

    def _repair_thin_pool(self, node, _):
        """recovery-thin.md.  Status goes on saying it until tend has reported."""
        if node in self._repaired:
            return False
        self._repaired.add(node)
        self.site.state.spoiled.add(node.number)
        self._unmount()
        self.r.stops(node)
        has_failed = False
        for _, command in commands('A thin pool that has failed', _pool.THIN_PAGE):
            if command.startswith('raftblk up'):
                self.up(node)
            elif '--poolmetadatasize' in command:       # only for metadata that is full
                continue
            elif '--repair' in command:
                has_failed = bool(self.type(node, command, check=False).rc)
                marks = commands('If the repair fails', _pool.THIN_PAGE) if has_failed else ()
                for _, mark in marks:
                    self.type(node, mark)
            elif self.type(node, command, check=not has_failed).rc:
                self.type(node, f'lvm lvremove --yes {GROUP}/{POOL}-thin')
                self.r.has_lost_one = self.site.state.one.home == node.number
                self.up(node)
                return True
        if not has_failed:
            self.type(node, f'lvm lvremove --yes {GROUP}/{POOL}-thin_meta0')
        return True

    def _enlarge(self, node, _):
        """recovery-thin.md.  Then the fault ends."""
        if not self.r.after_advice:
            return False
        for _, command in commands('A full thin pool', _pool.THIN_PAGE):
            self.type(node, command)
        self.r.after_advice()
        self.r.after_advice = None
        return True

    def _detach_one(self, nodes):
        one = self.site.state.one
        expect(f'this fault may cost the only copy of {one.name}', self.r.may_lose_one)
        self._unmount()
        self.r.judge_job()
        for node in nodes:
            self.type(node, f'raftblk detach {one.path} --force')
        return one, self.lab.node(one.home)

    def _rescue_one(self, *_):
        """recovery-thin.md, recovery-pool.md.  The volume may have holes, so he restores it."""
        if self._has_restored or self.r.has_lost_one:
            return False
        home = self.site.state.one.home
        one, home = self._detach_one([node for node in self.site.servers if node.number != home])
        self.type(home, f'raftblk rescue {one.path} --force --yes')
        one.rescues += 1
        self.site.attach(one, self.site.servers)
        home.run(['blkdiscard', '--force', '--zeroout', self.site.device(one, home)], timeout=120)
        self._restore(one, one.saved, home)
        return True

    def _give_up_one(self, _, found):
        """The disk has to bear the message out, and `rescue` has to agree."""
        one = self.site.state.one
        home = self.lab.node(one.home)
        head = home.run(f'dd if={found[1]} bs=8k count=1 iflag=direct').raw
        expect('the superblocks are gone', head == bytes(8192))
        said = self.type(home, f'raftblk rescue {one.path} --force --yes', check=False)
        expect('rescue says that the copy is lost', 'has lost both superblocks' in said.err)
        self.r.has_lost_one = True
        return self._replace_one()

    def _replace_one(self, *_):
        """Status also says this of a copy that will start again."""
        if not self.r.has_lost_one:
            return False
        old, home = self._detach_one(self.site.servers)
        self.type(home, f'raftblk delete {old.path} --yes --force')
        new = self.site.make_one(home)
        new.record, new.saved = old.record, old.saved
        self._restore(new, old.saved, home)
        return True

    def _restore(self, volume, saved, node):
        self.lab.say(f'the backup of {volume.name} is restored')
        node.run(f'dd of={self.site.device(volume, node)} bs=64k iflag=fullblock oflag=direct '
                 'conv=sparse,notrunc', input=saved[0], timeout=120)
        volume.record.go_back(saved[1])
        self.r.has_lost_one, self._has_restored = False, True
