/* SPDX-License-Identifier: GPL-2.0 */
/* What libblkid finds on a device. */
#ifndef RAFTBLK_TOOL_SIGNATURE_H
#define RAFTBLK_TOOL_SIGNATURE_H

#include "device.h"

/*
 * Is the device part of a RAID whose label is behind @end bytes?  Then a member that is found on it
 * is really on the RAID, and writing to one part alone would damage that.
 */
bool device_is_raid_part(const char *path, u64 end);

/* Write the types of what libblkid finds on the device to @list.  Return how many, or -1. */
int list_signatures(const struct device *dev, char *list, size_t size);

/* Write the signatures and the partitions to @list.  Return how many signatures, or -1. */
int list_data(const struct device *dev, char *list, size_t size);

#endif /* RAFTBLK_TOOL_SIGNATURE_H */
