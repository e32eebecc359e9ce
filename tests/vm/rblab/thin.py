# SPDX-License-Identifier: GPL-2.0
"""What LVM needs for thin pools.  The image lacks it, because it has to fit into small machines."""

import re
import subprocess

TOOLS = '/usr/sbin/pdata_tools'


def install(node):
    node.run('modprobe dm_thin_pool')
    if not node.run('test -e /usr/sbin/thin_check', check=False).rc:
        return
    needs = subprocess.run(['ldd', TOOLS], check=True, capture_output=True, text=True).stdout
    for library in re.findall(r'=> (/\S+)', needs):
        if node.run(['test', '-e', library], check=False).rc:
            node.push(library, library)
    node.run('mkdir -p /usr/sbin')
    node.push(TOOLS, TOOLS, 0o755)
    node.run('for name in check repair dump; do ln -s pdata_tools /usr/sbin/thin_$name; done')
