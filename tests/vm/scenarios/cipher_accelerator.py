# SPDX-License-Identifier: GPL-2.0
"""The processor's AES is used although the kernel prefers another driver.  pcrypt plays that."""

import glob
import os

from rblab.scenario import Skip

from _common import expect, finish, form
from ciphers import choose_processors, gcm_records

LAB = {'nodes': 2, 'disk': '32M', 'slow': 2}
LONG = True

DRIVER = 'pcrypt(generic-gcm-aesni)'


def insmod(node, name, *parameters):
    folder = glob.escape(node.lab.kernel.folder)
    found = glob.glob(f'{folder}/lib/modules/*/kernel/crypto/{name}.ko*')
    if not found:
        raise Skip(f'the kernel has no {name}')
    path = f'/tmp/{os.path.basename(found[0])}'
    node.push(found[0], path)
    node.run(['insmod', path, *parameters], check=False)    # tcrypt always fails


def run(lab):
    choose_processors(lab)
    node = lab.node(1)
    node.run('modprobe aesni_intel')
    insmod(node, 'pcrypt')
    insmod(node, 'tcrypt', f'alg={DRIVER}', 'type=3')
    expect('the other driver is there', DRIVER in node.run('cat /proc/crypto').out)
    form(lab, '8M')
    expect('GCM is used', gcm_records(node) > 0)
    finish(lab)
