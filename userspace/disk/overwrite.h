/* SPDX-License-Identifier: GPL-2.0 */
/* Before a device is overwritten: refusing, or asking the user. */
#ifndef RAFTBLK_TOOL_OVERWRITE_H
#define RAFTBLK_TOOL_OVERWRITE_H

#include "../../kernel/core/format/meta.h"
#include "../lib/confirm.h"
#include "device.h"

/* The options that a command has for a device with data */
enum ways {
	WAYS_NONE,
	WAYS_FORCE,
	WAYS_CREATE,	/* --force, and --adopt, which keeps the data */
	WAYS_JOIN,	/* --force, and --adopt, which does not */
};

/*
 * Refuse a device that has other data or a raftblk member on it, and list what is there.
 * Return EXIT_OK or an exit code.
 */
int device_check_blank(const struct device *dev, enum ways ways);

/*
 * Before a device is overwritten: if it has data on it, say what would be lost, and have the user
 * type the name of the volume or of the device.  Return EXIT_OK or an exit code.
 */
int device_confirm_loss(const struct device *dev, confirm_fn *confirm);

/* By the newest checkpoint: does no other member have data?  If that cannot be read: no. */
bool device_is_only_copy(const struct device *dev, const struct raftblk_super *s);

#endif /* RAFTBLK_TOOL_OVERWRITE_H */
