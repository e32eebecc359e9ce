# SPDX-License-Identifier: GPL-2.0
"""What LVM needs for thin pools.  The image lacks it, because it has to fit into small machines."""

TOOLS = '/usr/sbin/pdata_tools'
# Debian 12's tools crash on some damage, and thin_repair also on some metadata that is whole.
CRASH_SAYS = r'^thin_(repair|check)\[\d+\]: segfault at '


def install(node):
    node.run('modprobe dm_thin_pool')
    if not node.run('test -e /usr/sbin/thin_check', check=False).rc:
        return
    node.push_program(TOOLS)
    node.run('for name in check repair dump; do ln -s pdata_tools /usr/sbin/thin_$name; done')
