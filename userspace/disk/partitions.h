/* SPDX-License-Identifier: GPL-2.0 */
/* The partitions of a disk. */
#ifndef RAFTBLK_TOOL_PARTITIONS_H
#define RAFTBLK_TOOL_PARTITIONS_H

#include <dirent.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Append " (vda1, vda2)" to @text if the device has these partitions. */
void device_add_partitions(dev_t rdev, char *text, size_t size);

/* Are they the same device, or is one a partition of the other? */
bool devices_overlap(dev_t a, dev_t b);

/* The folder of a disk in sysfs, which has one for each partition */
DIR *open_partitions(dev_t rdev);

/* Return the name of the next partition, or NULL, and close @d. */
const char *next_partition(DIR *d, dev_t rdev, dev_t *part);

#endif /* RAFTBLK_TOOL_PARTITIONS_H */
