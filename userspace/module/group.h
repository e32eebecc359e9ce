/* SPDX-License-Identifier: GPL-2.0 */
/* The name of a Raft group whose leader can be asked. */
#ifndef RAFTBLK_TOOL_GROUP_H
#define RAFTBLK_TOOL_GROUP_H

#include "../../kernel/core/base/port.h"

/**
 * struct group - a volume or pool, or a group that takes its machines and keys from one
 * @root: that volume or pool, as for nl_get().  It is up on this machine
 * @shard: 0, or a shard of @root
 * @uuid: NULL, or a volume in the pool @root
 *
 * This machine needs no copy of a @shard or @uuid.
 */
struct group {
	const char *root;
	u32 shard;
	const u8 *uuid;
};

#define VOLUME_GROUP(volume)		(&(const struct group){ .root = (volume) })
#define SHARD_GROUP(volume, number)	(&(const struct group){ (volume), .shard = (number) })
#define POOLED_GROUP(pool, volume)	(&(const struct group){ (pool), .uuid = (volume) })

static inline bool group_is_root(const struct group *group)
{
	return !group->shard && !group->uuid;
}

#endif /* RAFTBLK_TOOL_GROUP_H */
