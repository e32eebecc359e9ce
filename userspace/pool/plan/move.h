/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Orders that move a volume's copy, or change their number.  They only say which places are wanted,
 * and tend does the rest as after a loss.  Each changes nothing if it meets an obstacle, and may be
 * repeated.  The volume is ready, and has RAFTBLK_FEATURE_DEVICES before an order is stored.
 * Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_POOL_MOVE_H
#define RAFTBLK_TOOL_POOL_MOVE_H

#include "choose.h"

enum obstacle_kind {
	OBSTACLE_NONE,
	OBSTACLE_OLD_RELEASE,	/* see sight.upgraded */
	OBSTACLE_CHANGING,	/* a copy is arriving or leaving */
	OBSTACLE_BAD_COPY,	/* the copy on @machine is needed, and is not good */
	OBSTACLE_SNAPSHOT,	/* no machine with a copy would have @snapshot */
	OBSTACLE_LOST_BLOCKS,	/* the copies that stay would lack those lost on @machine */
	OBSTACLE_NO_COPY,	/* @machine has none to give */
	OBSTACLE_UNFIT,		/* @machine cannot take one */
	OBSTACLE_FEW_MACHINES,
};

struct obstacle {
	enum obstacle_kind kind;
	u32 machine;
	const struct pool_snapshot *snapshot;
};

/* Is a copy of @v still to come or to go? */
bool volume_is_changing(const struct pool_volume *v);

/* Is a working copy about to go?  Not in a drain or under a writer, which may last for ever. */
bool volume_is_moving(const struct catalog *c, const struct sight *s, const struct pool_volume *v);

/* Does @machine have a snapshot of @v, or take one? */
bool copy_has_snapshots(const struct catalog *c, const struct pool_volume *v, u32 machine);

/* What keeps the copy on @from in its place, wherever it would go? */
struct obstacle copy_obstacle(const struct catalog *c, const struct sight *s,
			      const struct pool_volume *v, u32 from);

/* @force, here and below: the order is given in spite of OBSTACLE_LOST_BLOCKS */
struct obstacle order_move(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			   u32 from, u32 to, bool force);
/* Take that order back, unless that is not safe.  Return whether the copy stays on @from. */
bool order_stay(struct pool_volume *v, u32 from, u32 to);

struct obstacle order_copies(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			     u32 copies, bool force);
/* Go back to the copies of @old.  Return false if that is not safe. */
bool order_copies_back(const struct catalog *c, const struct sight *s, struct pool_volume *v,
		       const struct pool_volume *old);

#endif /* RAFTBLK_TOOL_POOL_MOVE_H */
