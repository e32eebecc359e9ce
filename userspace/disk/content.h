/* SPDX-License-Identifier: GPL-2.0 */
/* What a device that is to be adopted has on it, and how far that reaches. */
#ifndef RAFTBLK_TOOL_CONTENT_H
#define RAFTBLK_TOOL_CONTENT_H

#include "device.h"

/**
 * struct content - the data on a device
 * @type: as libblkid names it; "" if it knows none
 * @bytes: it reaches at least this far
 * @exact: and no further, unless it is @unclean
 * @unclean: a filesystem is mounted, or was not unmounted.  Its journal may hold a growth
 * @below_drbd: the device has the metadata of DRBD as well
 * @part: "", or a sentence about what depends on other devices
 */
struct content {
	char type[32];
	u64 bytes;
	bool exact;
	bool unclean;
	bool below_drbd;
	char part[400];
};

/* Refuse a device that is only a part of a filesystem or a RAID.  Return an exit code. */
int content_find(const struct device *dev, struct content *c);

#endif /* RAFTBLK_TOOL_CONTENT_H */
