/* SPDX-License-Identifier: GPL-2.0 */
/* Fencing a machine in a volume that need not be up here.  The functions return 0 or -errno. */
#ifndef RAFTBLK_TOOL_POOL_FENCE_H
#define RAFTBLK_TOOL_POOL_FENCE_H

#include "pool.h"

/**
 * struct user_ids - the node ids with which a machine or client could write to a volume
 * @id: first the one for work without a copy, then those of its copies, the newest last
 */
struct user_ids {
	u32 nr;
	u32 id[1 + RAFTBLK_MAX_MEMBERS];
};

/* Ask the leader of the volume @uuid, because only that knows for sure which copies @user has. */
int user_ids_find(struct nl *nl, const char *pool, const u8 *uuid, u32 user, struct user_ids *ids);

/* Fence @user under each of its ids.  @if_idle: refuse with -EBUSY if it writes. */
int pool_fence(struct pool *p, const struct pool_volume *v, u32 user, bool if_idle);

/* @at: for each of @ids, the entry that has fenced it, or 0 */
struct user_fences {
	struct user_ids ids;
	u64 at[1 + RAFTBLK_MAX_MEMBERS];
	bool any;
};

int pool_find_fences(struct pool *p, const struct pool_volume *v, u32 user, struct user_fences *f);

/* Lift these fences, but none that was made since. */
int pool_unfence(struct pool *p, const struct pool_volume *v, const struct user_fences *f);

/* Undo the fence of a command that has failed.  @own names @v, and the command's claim if any. */
struct rollback;
void pool_lift_fence(struct pool *p, const struct pool_volume *v, u32 user, struct rollback *own);

/* If @vol is a device without a copy whose machine is fenced, list that machine in its clients. */
void pooled_observe_fence(struct nl *nl, struct nl_volume *vol);

#endif /* RAFTBLK_TOOL_POOL_FENCE_H */
