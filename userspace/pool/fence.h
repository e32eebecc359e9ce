/* SPDX-License-Identifier: GPL-2.0 */
/* Fencing a machine in a volume that need not be up here. */
#ifndef RAFTBLK_TOOL_POOL_FENCE_H
#define RAFTBLK_TOOL_POOL_FENCE_H

#include "pool.h"

/*
 * Fence the machine or client @user under each id with which it could write.  @if_idle: refuse with
 * -ETXTBSY if it writes.  Return 0, or -errno with p->nl->error set.
 */
int pool_fence(struct pool *p, const struct pool_volume *v, u32 user, bool if_idle);

#endif /* RAFTBLK_TOOL_POOL_FENCE_H */
