/* SPDX-License-Identifier: GPL-2.0 */
/* Which machine gets the next copy.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_CHOOSE_H
#define RAFTBLK_TOOL_CHOOSE_H

#include "sight.h"

#define REBUILDS_AT_ONCE	2	/* on each machine */

/* Why a machine gets no copy of a volume. */
enum unfit {
	FIT,
	UNFIT_AWAY,
	UNFIT_UNKNOWN,		/* its tend has not reported yet */
	UNFIT_KIND,		/* it is a witness; see also witness_unfit() */
	UNFIT_DRAINED,
	UNFIT_TROUBLE,		/* see enum thin_trouble */
	UNFIT_FULL,
	UNFIT_SECTORS,		/* they are larger than the volume's blocks */
	UNFIT_HAS_ONE,
	UNFIT_BUSY,		/* it is taking REBUILDS_AT_ONCE copies already */
};

/* UNFIT_TROUBLE or UNFIT_FULL, for a copy that takes @bytes more. */
enum unfit space_unfit(const struct thin_space *space, u64 bytes);

/* All reasons up to UNFIT_FULL. */
enum unfit machine_unfit(const struct sight *s, const struct catalog *c, u32 machine, u64 bytes);

/* All reasons. */
enum unfit machine_unfit_for(const struct sight *s, const struct catalog *c, u32 machine,
			     const struct pool_volume *v);

/* Is @machine away, and could take a copy of @v when it is back? */
bool machine_may_follow(const struct sight *s, const struct catalog *c, u32 machine,
			const struct pool_volume *v);

/* The part of its room that @machine has promised; 0 if it has reported no thin pool. */
double machine_share(const struct catalog *c, u32 machine);

/* The fit machine that has promised the smallest part of its room, or 0. */
u32 machine_choose(const struct sight *s, const struct catalog *c, const struct pool_volume *v);

/* Does a machine that answers say that the volume has a leader? */
bool volume_is_led(const struct sight *s, const struct pool_volume *v);

/* Is the copy at @p about to be filled, or being filled? */
bool place_is_arriving(const struct place *p);

/* A copy that was to leave, and still works, can simply stay.  @p may be NULL. */
bool place_may_stay(const struct place *p);

/* A machine whose copy is lost or broken keeps its place until its member is replaced. */
bool place_may_begin_again(const struct place *p);

/* Does the copy at @p vote, work and have all data? */
bool place_is_good(const struct sight *s, const struct place *p);

/*
 * What would @v lack if the disk of @machine, and all copies that do not run now, were lost?  A
 * copy that runs, but was not good at the leader's last look, may lack writes.
 */
enum loss { LOSS_NONE, LOSS_MAJORITY, LOSS_ALL };
enum loss volume_loss_without(const struct sight *s, const struct pool_volume *v, u32 machine);
bool snapshot_is_lost_without(const struct sight *s, const struct pool_snapshot *snap, u32 machine);

#endif /* RAFTBLK_TOOL_CHOOSE_H */
