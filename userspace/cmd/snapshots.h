/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of the verb 'snapshot'.  The functions that return an int return an exit code. */
#ifndef RAFTBLK_TOOL_SNAPSHOTS_H
#define RAFTBLK_TOOL_SNAPSHOTS_H

#include "../pool/snapshot.h"
#include "pools.h"

#define STAMP_LEN	16	/* "-20261231-235959", which follows the name of a series */

/* snapshot.c */

/* Read the catalog, and copy the record of the good snapshot "POOL/NAME@SNAP" to @snap. */
int snapshot_find(struct pool *p, const char *text, struct pool_snapshot *snap);

/* Explain why no volume can be made from the snapshot @uuid. */
int snapshot_refuse_clone(const struct pool *p, const u8 *uuid);

/* Wait until the machines that answer have freed all snapshots that are deleted. */
void snapshots_await_freed(struct pool *p);

/*
 * snapshot_take.c.  Take @nr snapshots of one moment, or none.  Each of @snap has volume, name and
 * series, and gets its record.
 */
int snapshots_take(struct pool *p, struct pool_snapshot *snap, u32 nr);

/* snapshot_rollback.c.  @force: even if the volume has fewer copies afterwards */
int snapshot_rollback(struct pool *p, const struct pool_snapshot *snap, bool force);

#endif /* RAFTBLK_TOOL_SNAPSHOTS_H */
