# SPDX-License-Identifier: GPL-2.0
"""Copies of all machines become a test system beside the original, which does not notice."""

import shutil

from _common import DEVICE, VOLUME, expect, form, join_words, up, voters

LAB = {'nodes': 4, 'disk': '48M'}
TIMEOUT = 400
LONG = True


def write(node, word):
    node.run(f'echo {word} | dd of={DEVICE} conv=fsync')


def read(node):
    return node.run(f'head -n 1 {DEVICE}').out.strip()


def run(lab):
    n1, n2, n3, n4 = lab
    form(lab, '8M', members=[1, 2])
    write(n1, 'original')
    for source, copy in ((n1, n3), (n2, n4)):
        copy.kill()
        source.raftblk('down', VOLUME, '--force')
        shutil.copyfile(source.disk_path, copy.disk_path)
        lab.start(copy.number)
        copy.load()
        up(source)
        lab.wait(lambda: read(n1) if n1.status(VOLUME)['quorum'] else None, 60, 'a majority')

    said = n3.raftblk('up', n3.device, check=False).err.splitlines()
    expect(f'the first hint: {said}', f'raftblk clone {n3.device}' in said[1])
    n3.raftblk('clone', n3.device, '--addr', n3.address, '--yes', timeout=120)
    expect('the data of the clone', read(n3), 'original')
    words = join_words(n3.raftblk('member', 'add', VOLUME).out)
    words = [{'DEVICE': n4.device, 'ADDRESS': n4.address}.get(word, word) for word in words]
    n4.raftblk(*words, '--force', '--yes', timeout=180)
    lab.wait(lambda: len(voters(n3)) == 2, 60, 'n4 to vote')

    write(n4, 'test')
    expect('what all four read', [read(node) for node in lab], ['original'] * 2 + ['test'] * 2)
    expect('the members of the original', [m['address']['ip'] for m in voters(n1)],
           [n1.address, n2.address])
    write(n2, 'later')
    expect('and then', [read(node) for node in lab], ['later'] * 2 + ['test'] * 2)
    lab.kill()
