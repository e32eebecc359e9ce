/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Which volumes have a witness, and on which machine.  A witness votes and keeps the log, but has
 * no data.  Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_WITNESS_H
#define RAFTBLK_TOOL_WITNESS_H

#include "choose.h"

/* With one copy or three, a witness would let the volume survive no further failure. */
static inline bool volume_needs_witness(const struct pool_volume *v)
{
	return v->copies == 2;
}

/* The place that is to have the witness of @v, or NULL. */
struct place *witness_wanted(const struct pool_volume *v);

/* Has the pool a witness machine that is not drained? */
bool catalog_offers_witness(const struct catalog *c);

/* Why @machine gets no witness of @v.  UNFIT_KIND: it is a machine for copies. */
enum unfit witness_unfit(const struct sight *s, const struct catalog *c, u32 machine,
			 const struct pool_volume *v);

/* The fit machine that has the fewest witnesses, or 0. */
u32 witness_choose(const struct sight *s, const struct catalog *c, const struct pool_volume *v);

/* For the leader of @g: may the witness @m leave, which is not wanted? */
bool witness_may_go(const struct pool_volume *v, const struct sight_group *g,
		    const struct sight_member *m);

#endif /* RAFTBLK_TOOL_WITNESS_H */
