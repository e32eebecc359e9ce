/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What a machine keeps when it gets a new root: its thin pool, with all copies and snapshots.  The
 * copies still name the machine's old node id.  The functions return an exit code, after a message.
 */
#ifndef RAFTBLK_TOOL_POOL_KEPT_H
#define RAFTBLK_TOOL_POOL_KEPT_H

#include "../local/pool.h"

/*
 * Before the join: refuse if the copies in @thin may be those of another machine, or if an only
 * copy may be an older image.  @machine: the old node id.  This may renew @l.
 */
int kept_check(struct nl *nl, struct lvm_listing *l, const struct lv *thin, u32 machine);

/* After the old node id @machine has left the root: make the copies those of @p->self. */
int kept_adopt(struct pool *p, u32 machine);

#endif /* RAFTBLK_TOOL_POOL_KEPT_H */
