/* SPDX-License-Identifier: GPL-2.0 */
/* The partitions of a disk. */
#ifndef RAFTBLK_TOOL_PARTITIONS_H
#define RAFTBLK_TOOL_PARTITIONS_H

#include <glob.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Append " (vda1, vda2)" to @text if the device has these partitions. */
void device_add_partitions(dev_t rdev, char *text, size_t size);

/* Are they the same device, or is one a partition of the other? */
bool devices_overlap(dev_t a, dev_t b);

/* The folders of its partitions in sysfs.  The caller frees them. */
glob_t find_partitions(dev_t rdev);

#endif /* RAFTBLK_TOOL_PARTITIONS_H */
