/* SPDX-License-Identifier: GPL-2.0 */
/* Which moves even out the machines of a pool.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_SPREAD_H
#define RAFTBLK_TOOL_SPREAD_H

#include "sight.h"

struct copy_move {
	u8 uuid[16];
	u32 from;
	u32 to;
};

/**
 * struct spread_plan - what 'balance' does
 * @move: in this order
 * @held: for each volume, a move that would help after those, but whose copy has to stay
 * @after: the catalog as it should be after the moves
 */
struct spread_plan {
	u32 nr_moves;
	struct copy_move move[CATALOG_RECORDS];
	u32 nr_held;
	struct copy_move held[CATALOG_RECORDS];
	struct catalog after;
};

void spread_plan(const struct catalog *c, const struct sight *s, struct spread_plan *plan);

/* May 'balance' take the copy of @v from this machine? */
bool spread_may_move(const struct catalog *c, const struct sight *s, const struct pool_volume *v,
		     u32 from);

/* Could 'balance' take data from @machine, whose thin pool is filling? */
bool spread_relieves(const struct catalog *c, const struct sight *s, u32 machine);

#endif /* RAFTBLK_TOOL_SPREAD_H */
