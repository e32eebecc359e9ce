/* SPDX-License-Identifier: GPL-2.0 */
/* Doing what the catalog asks of this machine.  revise.h and chores.h decide what that is. */
#ifndef RAFTBLK_TOOL_POOL_TEND_H
#define RAFTBLK_TOOL_POOL_TEND_H

#include "../local/pool.h"

/* Go on until the pool is no longer up on this machine. */
int pool_tend(struct pool *p);

/* Bring up this machine's copies and devices.  That needs no catalog.  The caller has the lock. */
int pool_start(struct pool *p);

/* Enter this machine into the catalog, so that it can get copies at once. */
int pool_report(struct pool *p);

#endif /* RAFTBLK_TOOL_POOL_TEND_H */
