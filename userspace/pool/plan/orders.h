/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What the commands change in the catalog.  Each changes one record, or none if it refuses.  They
 * return 0 or -errno, and may be repeated if it is unknown whether the record was stored.  Nothing
 * here does I/O.
 */
#ifndef RAFTBLK_TOOL_ORDERS_H
#define RAFTBLK_TOOL_ORDERS_H

#include "sight.h"

/**
 * struct placement - where the copies of a new volume should be
 * @preferred: this machine gets one if it is fit; 0: none is preferred
 * @named: each of these has to get one.  Not for a clone
 */
struct placement {
	u32 preferred;
	u32 nr_named;
	u32 named[POOL_MACHINES];
};

/*
 * Give the new volume @v its places, and change no record.  If too few machines are fit, a minority
 * goes to machines that are away.  -EHOSTDOWN: there are too few even so; -ENXIO: a named machine
 * is unfit
 */
int volume_choose_places(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			 const struct placement *where);

/*
 * @wish has name, uuid, copies, and the fields for its layout.  Errors as above, and -EEXIST: the
 * name is taken; -ENOSPC: the catalog is full; -ENOTEMPTY: an earlier volume of that name has left
 * snapshots
 */
int order_create(struct catalog *c, const struct sight *s, const struct pool_volume *wish,
		 const struct placement *where);

/*
 * The same from a snapshot.  @wish has name, uuid, copies and from.  -ENODATA: there is no such
 * snapshot; -EHOSTDOWN: no machine that has it is fit
 */
int order_clone(struct catalog *c, const struct sight *s, const struct pool_volume *wish,
		const struct placement *where);

/**
 * struct rollback - a clone takes the place of a volume
 * @uuid, @from, @replaces: as in struct pool_volume
 * @before: a snapshot of @replaces from after its users were fenced; zeros if it was not ready
 * @fenced: those @nr_fenced users
 */
struct rollback {
	u8 uuid[16];
	u8 from[16];
	u8 replaces[16];
	u8 before[16];
	const u32 *fenced;
	u32 nr_fenced;
};

/*
 * Claim a volume that is ready.  Then fence the users that its record has now.  An attach or
 * another rollback ends the claim.  -ESTALE: the volume is gone
 */
int order_rollback_claim(struct catalog *c, const struct rollback *r);

/*
 * May a rollback that has failed lift its fences?  Another one may rely on them.  Ask within a
 * change of the catalog, and lift only fences that were found before.
 */
bool rollback_may_lift(const struct catalog *c, const struct rollback *r);

/* Errors as of order_clone().  -ESTALE: the volume has changed, or its claim has ended */
int order_rollback(struct catalog *c, const struct sight *s, const struct rollback *r);

/*
 * The draft of the founder @machine is whole.  It may become a copy only after this is stored,
 * because a copy also starts without the catalog.  -ESTALE: that copy is no longer wanted
 */
int order_drafted(struct catalog *c, const u8 *uuid, u32 machine);

/* How many machines could make a copy from this snapshot now? */
u32 snapshot_cloners(const struct catalog *c, const struct sight *s,
		     const struct pool_snapshot *snap);

/* -ENOENT: it is deleted, or NULL; -EAGAIN: it is not ready */
int volume_check_ready(const struct pool_volume *v);

/* -ENOENT, -EAGAIN: as above; -ENOSPC: it has too many users */
int order_attach(struct catalog *c, const u8 *uuid, u32 user);

/* -ENOENT, -EAGAIN: as above; -ERANGE: it would shrink; -EFBIG: see volume_limit() */
int order_resize(struct catalog *c, const u8 *uuid, u64 size);

bool volume_has_snapshots(const struct catalog *c, const struct pool_volume *v);

/*
 * The first order deletes the snapshots that go with the volume.  Store that before the second
 * order, so that no snapshot outlives its volume if a change is torn.
 *
 * @fenced: the @nr users that can no longer write.  -EBUSY: another one has attached it;
 * -ENOTEMPTY: it has other snapshots
 */
int order_prepare_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr);
int order_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr);

/* Delete a volume that could not be made.  -EBUSY: it has got ready meanwhile, and may have data */
int order_give_up(struct catalog *c, const u8 *uuid);

/* -ENOSPC: the catalog is full */
int order_drain(struct catalog *c, u32 machine, bool drained);
int order_replace_after(struct catalog *c, u64 ms);
/* The same.  @copies: POOL_MACHINES at most, and 0 unless the root has the feature "catalog" */
int order_default_copies(struct catalog *c, u32 copies);

/*
 * Return a volume for whose sake @machine must stay in the pool, or NULL.  One that answers has to
 * give up its places itself, because its copy may have got the vote since the leader last reported.
 */
const struct pool_volume *volume_that_needs(const struct catalog *c, const struct sight *s,
					    u32 machine);

#endif /* RAFTBLK_TOOL_ORDERS_H */
