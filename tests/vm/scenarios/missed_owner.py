# SPDX-License-Identifier: GPL-2.0
"""A dead owner blocks no open, even on a member that never heard that it became the owner."""

from _common import DEVICE, expect, form, opens

LAB = {'nodes': 3, 'slow': 3}
LONG = True


def run(lab):
    n1, n2, n3 = lab
    form(lab, '16M')
    lab.wait(lambda: n2.status()[0]['leader'] == 1, 60, 'n2 to follow n1')
    lab.cut(1, 2)
    n1.spawn(f'exec 9<>{DEVICE}; echo kept | dd bs=4k conv=sync,fsync >&9; cat')
    lab.wait(lambda: n3.run(f'head -c 5 {DEVICE}').out == 'kept\n', 60, 'the write of n1')
    lab.kill(1)
    opened = opens(n2)
    expect(f'n2 opens ({opened.out.strip()})', opened.rc, 0)
    expect('the data', n2.run(f'head -c 5 {DEVICE}').out, 'kept\n')
    lab.kill()
