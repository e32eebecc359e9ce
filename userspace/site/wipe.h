/* SPDX-License-Identifier: GPL-2.0 */
/* Making a member's device blank.  The root of a volume with shards takes its copies along. */
#ifndef RAFTBLK_TOOL_SHARD_WIPE_H
#define RAFTBLK_TOOL_SHARD_WIPE_H

#include "../disk/super.h"
#include "../lib/confirm.h"

/* The options of 'raftblk wipe'.  @confirm says what is given up, even after --yes. */
struct wipe_request {
	confirm_fn *confirm;
	bool force, keep_copies;
};

/* These return an exit code.  @s: NULL if it cannot be read.  Only the first one asks the user. */
int wipe_device(struct device *dev, const struct raftblk_super *s, const struct wipe_request *q);
int wipe_erase(const struct device *dev, const struct raftblk_super *s);
int wipe_refuse_used(const char *path, bool force);

/* Is the member on @path the only one of its group that has data? */
bool wipe_is_only_copy(const char *path);

#endif /* RAFTBLK_TOOL_SHARD_WIPE_H */
