/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The snapshots in the catalog, and what commands and tend change about them.  The orders are like
 * those of orders.h.  Nothing here does I/O.  See Documentation/internals/snapshots.md.
 */
#ifndef RAFTBLK_TOOL_POOL_SNAPSHOT_H
#define RAFTBLK_TOOL_POOL_SNAPSHOT_H

#include "../../lib/retention.h"
#include "choose.h"
#include "memory.h"

#define MOMENT_VOLUMES	7	/* in one command */

/* These return NULL if there is none.  A deleted snapshot has given up its name. */
struct pool_snapshot *catalog_snapshot(const struct catalog *c, const u8 *uuid);
struct pool_snapshot *snapshot_named(const struct catalog *c, const char *volume, const char *name);
const struct pool_snapshot *snapshot_of_volume(const struct catalog *c, const char *volume);

/* One that is being taken.  All such belong to one attempt. */
const struct pool_snapshot *snapshot_under_way(const struct catalog *c);

/* A good one that could be lost with @machine. */
const struct pool_snapshot *snapshot_only_on(const struct catalog *c, const struct sight *s,
					     u32 machine);

u32 snapshot_count(const struct pool_snapshot *snap, enum take take);

/* Are the machines that have @snap and answer a majority of its volume, with the witness? */
bool snapshot_has_majority(const struct catalog *c, const struct sight *s,
			   const struct pool_snapshot *snap);

/* Why @machine takes no snapshots.  One that is drained still does. */
enum unfit snapshot_unfit(const struct sight *s, const struct catalog *c, u32 machine);

/* Why @machine makes no copy from a snapshot.  That needs room only for its log. */
enum unfit clone_unfit(const struct sight *s, const struct catalog *c, u32 machine,
		       const struct pool_snapshot *snap);

/**
 * struct snapshot_purpose - what the command frees after the snapshot
 * @keep: the rest of its series; zeros without a series
 * @every: for a timer, in seconds: the series needs only one in each such period
 * @scheduled: as in struct pool_snapshot
 * @rollback: the volume, whose blocks pass to the snapshot
 * @hidden: the command deletes the snapshot again, so the user is not told of it
 */
struct snapshot_purpose {
	struct retention keep;
	u32 every;
	bool scheduled, rollback, hidden;
};

/* Does the series of @wish lack a snapshot in the period of its time?  Always, if @every is 0. */
bool series_is_due(const struct catalog *c, const struct pool_snapshot *wish, u32 every);

/*
 * Ask the machines for a snapshot.  @wish has volume, name, series, uuid, moment and time.
 * -EBUSY: another attempt is under way; -EEXIST: the name is taken; -ENOENT: there is no such
 * volume; -EAGAIN: it is not ready; -EHOSTDOWN: no machine can take it;
 * -ENOSPC: the catalog is full; -EDQUOT: too full for a timer; -EALREADY: it is not due
 */
int order_snapshot(struct catalog *c, const struct sight *s, const struct pool_snapshot *wish,
		   struct snapshot_purpose purpose);

/* The pause is about to begin, so the machines that are not ready are left out. */
void order_snapshot_close(struct catalog *c, const u8 *uuid);

/* The pause has had this @end.  -ENOENT: the attempt was given up */
int order_snapshot_cut(struct catalog *c, const u8 *uuid, struct raftblk_point end);

/* -ENOENT: as above; -ENODATA: no machine has it */
int order_snapshot_finish(struct catalog *c, const u8 *uuid);

/* -EBUSY: a volume is being made from it */
int order_snapshot_delete(struct catalog *c, const u8 *uuid);

/* Does a snapshot keep @v from being deleted?  Those of the pool's timer go with the volume. */
bool snapshots_keep_volume(const struct catalog *c, const struct pool_volume *v);
void order_snapshots_delete_scheduled(struct catalog *c, const char *volume);

/* Only @machine frees it.  -EBUSY: as above, or not finished; -ENODATA: no other machine has it */
int order_snapshot_give_up(struct catalog *c, const struct sight *s, const u8 *uuid, u32 machine);

/* Keep the last @keep of a series up to @newest, and delete the older ones.  These may be many. */
void order_snapshot_prune(struct catalog *c, const struct pool_snapshot *newest, u32 keep);
void order_snapshot_prune_by_age(struct catalog *c, const struct pool_snapshot *newest,
				 const struct retention *keep);

/* Enter @wish as if it had been taken.  Do not store @c afterwards.  -ENOENT, -ENOSPC: as above */
int snapshot_imagine(struct catalog *c, struct pool_snapshot *wish);

/* What a machine says about itself.  It never goes back.  Return whether it has come to @take. */
bool order_take(struct catalog *c, const u8 *uuid, u32 machine, enum take take);

/* The part of catalog_revise() for snapshots. */
void snapshots_revise(struct catalog *c, const struct sight *s, const struct memory *m);

#endif /* RAFTBLK_TOOL_POOL_SNAPSHOT_H */
