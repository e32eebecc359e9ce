/* SPDX-License-Identifier: GPL-2.0 */
/* A pool's volumes get their features after its root, because any machine may get a copy. */
#ifndef RAFTBLK_TOOL_POOL_UPGRADE_H
#define RAFTBLK_TOOL_POOL_UPGRADE_H

#include "pool.h"

/* The features that each volume of the pool should have. */
u64 pooled_features(const struct pool *p);

/* Ask the leader of @v for them.  If it lacks one, all its copies have to work. */
int pooled_upgrade(struct pool *p, const struct pool_volume *v);

/* Ask only for the features that a move needs, so that a later one does not hold up the move. */
int pooled_allow_moves(struct pool *p, const struct pool_volume *v);

#endif /* RAFTBLK_TOOL_POOL_UPGRADE_H */
