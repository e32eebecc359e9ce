/* SPDX-License-Identifier: GPL-2.0 */
/* What a device that is to be adopted has on it, and how far that reaches. */
#ifndef RAFTBLK_TOOL_CONTENT_H
#define RAFTBLK_TOOL_CONTENT_H

#include "device.h"

/**
 * struct content - the data on a device
 * @type: as libblkid names it; "" if it knows none
 * @bytes: it reaches at least this far
 * @exact: and no further
 * @below_drbd: the device has the metadata of DRBD as well
 */
struct content {
	char type[32];
	u64 bytes;
	bool exact;
	bool below_drbd;
};

/* Refuse data that is only a part of something on several devices.  Return an exit code. */
int content_find(const struct device *dev, struct content *c);

#endif /* RAFTBLK_TOOL_CONTENT_H */
