/* SPDX-License-Identifier: GPL-2.0 */
/* Which Raft group a request to the module is about. */
#ifndef RAFTBLK_TOOL_GROUP_H
#define RAFTBLK_TOOL_GROUP_H

#include "../../kernel/core/base/port.h"

/**
 * struct group - a volume or pool, or a group that takes its machines and keys from one
 * @root: that volume or pool, as for nl_get().  It is up on this machine
 * @shard: 0, or a shard of @root
 * @uuid: NULL, or a volume in the pool @root
 * @pool: NULL, or the pool that @root is in.  Then the module finds @root by its @minor, because a
 *	copy may have no device, and a client beside it may have the same name.  The minor of a
 *	volume that has gone is used again, so after any wait, let nl_get_group() check it
 *
 * A request to the leader needs no copy of a @shard or @uuid here.  Any other request is about this
 * machine's copy, and takes no @uuid.
 */
struct group {
	const char *root;
	u32 shard;
	const u8 *uuid;
	const char *pool;
	u32 minor;
};

#define VOLUME_GROUP(volume)		(&(const struct group){ .root = (volume) })
#define SHARD_GROUP(volume, number)	(&(const struct group){ (volume), .shard = (number) })
#define POOLED_GROUP(pool, volume)	(&(const struct group){ (pool), .uuid = (volume) })

/* The group whose state is @vol */
#define GROUP_OF(vol) \
	(&(const struct group){ (vol)->name, .pool = (vol)->has.pool ? (vol)->pool : NULL, \
			       .minor = (vol)->minor })

/* A shard of the same root as @g, or with 0 that root */
#define SHARD_OF(g, number) \
	(&(const struct group){ (g)->root, number, NULL, (g)->pool, (g)->minor })
#define ROOT_OF(g)	SHARD_OF(g, 0)

static inline bool group_is_root(const struct group *group)
{
	return !group->shard && !group->uuid;
}

#endif /* RAFTBLK_TOOL_GROUP_H */
