# SPDX-License-Identifier: GPL-2.0
"""Setting a machine's first disk back to an older image.  Each step restarts the machine."""

import shutil

SAYS = (r'^raftblk.*: this disk is an older copy', r'has the lost log entries again')


def keep(node):
    node.kill()
    shutil.copyfile(node.disk_path, f'{node.disk_path}.kept')
    node.start()


def restore(node):
    node.kill()
    shutil.copyfile(f'{node.disk_path}.kept', node.disk_path)
    node.start()
