/* SPDX-License-Identifier: GPL-2.0 */
/* What libblkid finds on a device. */
#ifndef RAFTBLK_TOOL_SIGNATURE_H
#define RAFTBLK_TOOL_SIGNATURE_H

#include "device.h"

/* The label of a RAID or of DRBD: its type as libblkid calls it, and the byte where its magic is */
struct raid_label {
	char type[40];
	u64 at;
};

/*
 * Is the device part of a RAID whose label is behind @end bytes?  Then a member that is found on it
 * is really on the RAID, and writing to one part alone would damage that.  But the label may also
 * be left over from a device that ended where this one ends now.
 */
bool device_is_raid_part(const char *path, u64 end, struct raid_label *label);

/* Refuse the member of @volume on such a device, and name both ways on.  Return an exit code. */
int refuse_raid_part(const char *path, const char *volume, const struct raid_label *label);

/* Write the types of what libblkid finds on the device to @list.  Return how many, or -1. */
int list_signatures(const struct device *dev, char *list, size_t size);

/* Write the signatures and the partitions to @list.  Return how many signatures, or -1. */
int list_data(const struct device *dev, char *list, size_t size);

#endif /* RAFTBLK_TOOL_SIGNATURE_H */
