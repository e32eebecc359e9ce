/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How the volumes of a pool hang on to it.  A pool stays up while it has any on this machine,
 * because they hear of removed machines and new keys only through it.
 */
#ifndef RAFTBLK_POOL_H
#define RAFTBLK_POOL_H

#include <linux/types.h>

struct raftblk_volume;

/* Let the new volume @vol use the cluster of @pool.  Return 0, or -ENXIO if that is going down. */
int raftblk_pool_enter(struct raftblk_volume *vol, struct raftblk_volume *pool);

/* @vol goes down.  It may be in no pool.  The cluster stays until @vol is freed. */
void raftblk_pool_leave(struct raftblk_volume *vol);

/* Wake the workers of the pool's volumes, because its roster has changed. */
void raftblk_pool_kick(struct raftblk_volume *pool);

/* Under @pool->admin: has it volumes on this machine? */
bool raftblk_pool_is_used(struct raftblk_volume *pool);

#endif /* RAFTBLK_POOL_H */
