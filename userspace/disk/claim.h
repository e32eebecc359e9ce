/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Nobody uses a device that a command is about to change.
 *
 * O_EXCL keeps out only those who ask for it too: mounts, swap, LVM, RAID and the module.  Loop
 * devices and most programs, such as QEMU, do not ask.  So they are searched for, also on the
 * partitions of a disk, and on the disk of a partition.
 */
#ifndef RAFTBLK_TOOL_CLAIM_H
#define RAFTBLK_TOOL_CLAIM_H

#include "device.h"

/*
 * Give the users of the device a few seconds to leave, and refuse if one stays.  If it is open for
 * writing, lock it until it is closed, so that QEMU does not start on it.
 *
 * Return: EXIT_OK or an exit code.
 */
int claim_refuse_users(const struct device *dev);

/* For a dry run: print who uses the device, and who uses its log device. */
void claim_tell_users(const struct device *dev);

#endif /* RAFTBLK_TOOL_CLAIM_H */
