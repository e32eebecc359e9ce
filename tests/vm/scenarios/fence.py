# SPDX-License-Identifier: GPL-2.0
"""shared=, fence, unfence and the fence agent, also on a machine whose disk has failed."""

from _common import DEVICE, VOLUME, back, expect, finish, form, leader, opens, refused, sysfs_state
from _shared import isolate
from disk_returns import DRIVER, SAYS

LAB = {'nodes': 3, 'disk': '96M'}
TIMEOUT = 300
DEBUG = True

FENCED_SAYS = (r'this member may no longer write to the volume',
               r"cannot be opened for writing here; 'raftblk status vol0' says")
READ = f'dd if={DEVICE} bs=4k count=8 iflag=direct status=none'


class Writer:
    """A program that keeps the device open, and writes each word that it gets to its next block."""

    def __init__(self, node):
        self.command = node.spawn(
            f'exec 3<>{DEVICE}; echo open; while read -r word; do echo $word | dd bs=4k conv=sync '
            'oflag=direct status=none >&3; echo $?; done')
        self.answers = self.command.lines(60 * node.lab.patience())
        expect(f'{node.name} opens', next(self.answers), 'open')

    def writes(self, word):
        self.command.write(f'{word}\n')
        return next(self.answers) == '0'

    def close(self):
        self.command.close_stdin()
        self.command.wait(300)


def words_on(node):
    return node.run(READ).out.replace('\0', ' ').split()


def those(node, key):
    return [m['id'] for m in node.status(VOLUME)['members'] if m.get(key)]


def agent(node, **options):
    return node.run('fence_raftblk', check=False, input=''.join(
        f'{name}={value}\n' for name, value in {'volume': VOLUME, **options}.items()))


def sharing(lab):
    n1, n2, n3 = lab
    holder = n1.raftblk('hold', DEVICE).out.strip()
    refused(n2, f'set {VOLUME} shared=yes', "'raftblk hold' has the volume", code=1)
    n1.run(f'kill {holder}')
    lab.wait(lambda: not n1.status(VOLUME)['owner'], 60, 'n1 to give the volume up')
    first = Writer(n1)
    expect('a second writer is refused', 'busy' in opens(n2).out)
    expect('the warning', 'will be destroyed' in n2.raftblk('set', VOLUME, 'shared=yes').err)
    expect('the setting', 'shared=yes' in n2.raftblk('status', VOLUME, '--settings').out)
    second = Writer(n2)
    for writer, word in ((first, 'one'), (second, 'two')):
        expect('it writes', writer.writes(word))
        expect('another machine reads', words_on(n3), [word])
    expect('status', 'shared, open for writing on n1 and n2' in
           n3.raftblk('status', VOLUME, check=False).out)
    refused(n3, f'set {VOLUME} shared=no', 'several machines have the volume open', code=1)
    refused(n1, f'hold {DEVICE}', 'the volume is shared', code=1)
    return first, second


def fencing(lab, first, second):
    n1, n2, n3 = lab
    n3.raftblk('fence', VOLUME, n2.address)
    expect('who is fenced, and who writes', (those(n3, 'fenced'), those(n3, 'writes')), ([2], [1]))
    expect('the fenced one writes', second.writes('late'), False)
    expect('it reads', n2.run(READ, check=False).rc, 1)
    expect('its verdict', n2.status(VOLUME)['cause'], 'fenced')
    expect('the other one writes', first.writes('three'))
    refused(n2, f'fence {VOLUME} n1', 'fenced itself', code=3)
    refused(n1, f'fence {VOLUME} 7', 'no member has this node id', code=1)
    expect('unfenced', 'no longer fenced' in n2.raftblk('unfence', VOLUME, 'n2').out)
    expect('it writes before it has closed', second.writes('late'), False)
    second.close()
    expect('it opens again', opens(n2).rc, 0)
    expect('what the volume has', words_on(n2), ['two', 'three'])
    expect('once more', 'is not fenced' in n1.raftblk('unfence', VOLUME, '2').out)


def fencing_by_agent(lab, first):
    """The leader is cut off with a write on its way."""
    n1, n2, _ = lab
    expect('the list', agent(n2, action='list').out, 'n1,\nn2,\nn3,\n')
    expect('the monitor', agent(n2, action='monitor').rc, 0)
    expect('n1 is on', agent(n2, action='status', plug='n1').rc, 0)
    n1.raftblk('transfer', VOLUME, 'n1')
    isolate(lab, n1)
    first.command.write('late\n')
    lab.wait(lambda: n2.status(VOLUME)['leader'] in (2, 3), 60, 'another leader')
    expect('fenced', agent(n2, nodename='n1').rc, 0)
    expect('n1 is off', agent(n2, action='status', plug='n1').rc, 2)
    lab.heal()
    expect('the write that has waited', next(first.answers), '1')
    first.close()
    expect('it opens', 'not permitted' in opens(n1).out)
    expect('unfenced', agent(n1, action='on', plug='n1').rc, 0)
    expect('what the volume has', words_on(n1), ['two', 'three'])


def without_disk(lab):
    n1, n2, n3 = lab
    writer = Writer(n3)
    slot = n3.run('basename $(readlink -f /sys/block/vda/device)').out.strip()
    n3.run(f'echo {slot} >{DRIVER}/unbind')
    expect('it writes', writer.writes('four'))
    lab.wait(lambda: sysfs_state(n3) == 'failed', 60, 'n3 to stop')
    expect('its verdict', 'go on without its disk' in n3.status(VOLUME)['why'])
    n3.run(f'echo {slot} >{DRIVER}/bind; until [ -b /dev/vdb ]; do sleep 0.1; done')
    refused(n3, 'up /dev/vdb', 'go on without that disk', code=1)
    n2.raftblk('set', VOLUME, 'shared=no')
    expect('the last writer stays', (writer.writes('five'), n2.status(VOLUME)['owner']), (True, 3))
    expect('a second writer is refused', 'busy' in opens(n2).out)
    writer.close()
    leader(lab).raftblk('fence', VOLUME, 'n1')
    n3.raftblk('unfence', VOLUME, 'n1')
    expect('a fence that n3 never saw', n2.raftblk('fence', VOLUME, 'n1', '--status').out,
           'not fenced\n')
    n3.raftblk('fence', VOLUME, 'n2')
    lab.wait(lambda: those(n1, 'fenced') == [2], 60, 'n1 to know of the fence')
    n3.raftblk('up', '/dev/vdb', timeout=120)
    back(lab, n3)


def run(lab):
    lab.allow(*SAYS, *FENCED_SAYS, r'go on without its disk')
    form(lab, '16M')
    first, second = sharing(lab)
    fencing(lab, first, second)
    fencing_by_agent(lab, first)
    without_disk(lab)
    n1 = lab.node(1)
    n1.raftblk('down', VOLUME)
    dump = n1.raftblk('dump', n1.device, '--records', '--json')
    entries = [(e['access'], e['node_id']) for record in dump['log']['list']
               for e in record['entries'] if e['op'] == 'access']
    newest = max(dump['checkpoints'], key=lambda c: c['generation'])
    expect('the disk has the fence', ('fence', 2) in entries or
           [w['id'] for w in newest['writers'] if w['fenced']] == [2])
    n1.raftblk('up', n1.device)
    finish(lab)
