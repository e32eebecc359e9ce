/* SPDX-License-Identifier: GPL-2.0 */
/* This machine's part in a snapshot.  The functions read and change @p->catalog. */
#ifndef RAFTBLK_TOOL_TAKE_H
#define RAFTBLK_TOOL_TAKE_H

#include "../local/pool.h"

/* Say that this machine is ready, wait for the pauses, and take all snapshots that are due. */
int take_snapshots(struct pool *p);

/* Read a snapshot that was taken, and note whether it counts. */
int take_check(struct pool *p, const u8 *uuid);

/* Has a machine failed to make a snapshot of this attempt, rather than made it too late? */
bool take_was_refused(const struct catalog *c, const struct pool_snapshot *snap);

#endif /* RAFTBLK_TOOL_TAKE_H */
