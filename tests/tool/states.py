# SPDX-License-Identifier: GPL-2.0
"""Prints what status says of each kind of volume in each kind of trouble.

usage: states.py TOOLUNIT FILE     FILE takes the module's answers

A volume that is well is printed in full.  For a trouble, only the lines are printed that differ.
"""

import json
import re
import subprocess
import sys

MINUTE = 60000
VOTER = ['old', 'new']
WEB = 1000001
CATCHUP = {'source': 2, 'done': 256 << 20, 'total': 1 << 30, 'left_ms': 96000}


def member(node):
    return {'id': node, 'machine': node, 'flags': VOTER, 'lag': 0, 'connected_control': True,
            'connected_data': True, 'address': {'ip': f'192.0.2.{node}', 'port': 7450}}


def holder(node, machine):
    return {'id': node, 'machine': machine, 'flags': VOTER, 'connected': True,
            'leads': node == 2, 'good': True, 'catching_up': False}


def volume(kind):
    """This machine is node 1, or a client.  Node 2 leads."""
    machines = range(1, 6 if 'shards' in kind else 4)
    v = {'name': 'vol0', 'minor': 255, 'size': 1 << 30, 'path': '/dev/vg/lv', 'node_id': 1,
         'leader': 2, 'owner': 2, 'quorum': True, 'members': [member(i) for i in machines]}
    if 'root' in kind:
        v.update(name='tank', is_pool=True)
    if 'pool' in kind:
        v.update(pool='tank')
    if 'shards' in kind:
        places = [1, 2, 3], [3, 4, 5], [1, 4, 5]
        v.update(shards=3, copies=3,
                 overviews=[{'holders': [holder(i + 1, m) for i, m in enumerate(place)]}
                            for place in places],
                 local=[{'path': f'/dev/vg/s{i + 1}', 'node_id': 1} if 1 in place else None
                        for i, place in enumerate(places)])
    if 'client' in kind:
        v.update(client_name='web', path='', node_id=WEB, diskless=True, local=[],
                 holders=[holder(i, i) for i in machines])
    else:
        v['members'][0]['self'] = True
    return v


def here(**fields):
    return lambda v: v.update(fields)


def node(*ids, **fields):
    return lambda v: [v['members'][i - 1].update(fields) for i in ids]


def told(*ids, **fields):
    """What the leader has told a client."""
    return lambda v: [h.update(fields) for h in v.get('holders', []) if h['id'] in ids]


def shard(*machines, **fields):
    """What the leader of shard 1 has said."""
    return lambda v: [h.update(fields) for o in v.get('overviews', [])[:1]
                      for h in o['holders'] if h['machine'] in machines]


def copy(**fields):
    """This machine's copy of shard 1."""
    return lambda v: [c.update(fields) for c in v.get('local', [])[:1] if c]


def away(*ids, **fields):
    return [node(*ids, away=MINUTE, connected_data=False, **fields),
            told(*ids, connected=False, good=False, leads=False)]


LEADERLESS = [here(quorum=False, leader=0, electing=MINUTE), told(2, leads=False)]
ELSEWHERE = {'ip': '192.0.2.9', 'port': 7450}
TROUBLES = {
    'away': away(3),
    'down': away(3, last_error=-111),
    'another version': away(3, last_error=-93),
    'another disk': away(3, last_error=-78),
    'unknown key': away(3, last_error=-128),
    'stopped there': [node(3, away=MINUTE), told(3, good=False)],
    'catching up': [node(3, incomplete=True, catchup=CATCHUP),
                    told(3, good=False, catching_up=True)],
    'catching up here': [here(catchup=CATCHUP)],
    'late': [node(3, lag=9, lag_time=45000)],
    'late learner': [node(3, lag=9, lag_time=45000, flags=[])],
    **{name: [node(3, troubles=[name])]
       for name in ('stalled', 'deaf', 'behind', 'past-witness', 'disk-hangs', 'lost-log',
                    'io-waits')},
    'catch-up stalled': [node(3, incomplete=True, troubles=['catchup-stalled'])],
    'two stalled': [node(1, 3, troubles=['stalled']), told(1, 3, good=False)],
    'cut': [node(3, unheard_ids=[1]), told(3, connected=False)],
    'far leader': away(2) + LEADERLESS + [here(far_leader=2)],
    'electing': LEADERLESS + [here(electing=500)],
    'no leader': LEADERLESS,
    'no majority': away(2, 3) + LEADERLESS,
    'nobody can lead': LEADERLESS + [node(1, 2, 3, troubles=['lost-log'])],
    'data missing': away(3) + [here(waits_for_data=True)],
    'restless': [here(leaders_lost=4)],
    'lost blocks': [here(lost_blocks=3)],
    'differ': [here(verify={'status': -5, 'differ': 5})],
    'no service': [here(service='failed', owner=0)],
    'no standby': [here(owner_ready=True, owner_holds=True)],
    'fenced there': [node(3, fenced=True)],
    'fenced here': [node(1, fenced=True)],
    'taken over': [here(fenced=True)],
    'failed': [here(fault=-5)],
    'without a disk': [here(fault=-5, diskless=True, openers=0)],
    'full': [here(fault=-28)],
    'inconsistent': [here(fault=-117)],
    'removed': [here(removed=True)],
    'failed and removed': [here(fault=-5, removed=True)],
    'superseded': [here(elsewhere=ELSEWHERE)],
    'failed and superseded': [here(fault=-5, elsewhere=ELSEWHERE)],
    'silent disk': [here(disk_silent=12000)],
    'shard: does not work': [shard(3, good=False, connected=False)],
    'shard: catching up': [shard(3, good=False, catching_up=True)],
    'shard: cut': [shard(3, connected=False)],
    'shard: electing': [shard(2, leads=False)],
    'shard: no majority': [shard(2, 3, good=False, connected=False, leads=False)],
    'shard: failed': [copy(fault=-5)],
    'shard: removed': [copy(removed=True), shard(1, id=4, machine=4)],
    'shard: not told': [shard(1, id=4, machine=4)],
    'shard: superseded': [copy(elsewhere=ELSEWHERE)],
    'shard: silent disk': [copy(disk_silent=12000)],
}
KINDS = 'plain', 'client', 'shards', 'shards client', 'root', 'root client', 'pool', 'pool client'
# A client has no disk.
ONLY_MEMBERS = re.compile('failed|disk$|full|inconsistent|superseded|up here|lost blocks|differ')


def state(kind, changes):
    v = volume(kind)
    for change in changes:
        change(v)
    return v


def timeless(text):
    return re.sub(r' since (\w+ +\d+ )?\d\d:\d\d', ' since TIME', text)


def statuses(toolunit, path, volumes):
    """Return the lines for each volume: exit code, text, and what the tool adds to JSON."""
    with open(path, 'w') as file:
        json.dump({'volumes': volumes}, file)
    texts = subprocess.check_output([toolunit, '--each', path], text=True).split('\f')
    described = json.loads(subprocess.check_output([toolunit, '--json', path]))['volumes']
    for text, v in zip(texts, described):
        said = text.replace('\n   Next: ', '; ')
        assert all(timeless(v[key]) in timeless(said) for key in ('why', 'next')), v
        added = [f'JSON: {v["state"]} {v["cause"]} {v["spare"]}']
        added += [f'JSON shard {g["shard"]}: {g["state"]} {g["cause"]} {g["good_copies"]}'
                  for g in v.get('groups', [])]
        yield [timeless(' '.join(line.split())) for line in text.splitlines() + added
               if line.strip()]


def main(toolunit, path):
    for kind in KINDS:
        names = [name for name in TROUBLES
                 if ('shards' in kind or not name.startswith('shard:'))
                 and not ('client' in kind and ONLY_MEMBERS.search(name))]
        well, *ill = statuses(toolunit, path, [state(kind, changes) for changes in
                                               [[]] + [TROUBLES[name] for name in names]])
        print(f'== {kind}', *well, sep='\n')
        for name, lines in zip(names, ill):
            print(f'== {kind}: {name}', *(line for line in lines if line not in well), sep='\n')


if __name__ == '__main__':
    main(*sys.argv[1:])
