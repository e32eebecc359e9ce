/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Lost blocks in a pool.  A volume's leader lets no copy leave while that may have a block that the
 * others lack.  These functions let tend, the commands and status foresee this, from what the
 * machines report.  Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_POOL_LOST_H
#define RAFTBLK_TOOL_POOL_LOST_H

#include "sight.h"

/* Enter into @profile what the copies of this machine have lost. */
void lost_report(struct machine_profile *profile, const struct sight *s);

/* What the copy of @v on @machine has lost, or NULL. */
const struct lost_blocks *lost_on(const struct catalog *c, const struct pool_volume *v,
				  u32 machine);

/*
 * Has a wanted copy lost blocks, while no good one has them all?  Then return its place.  Any other
 * copy may have those blocks, even one that is damaged or away.
 */
const struct place *lost_by_all(const struct sight *s, const struct catalog *c,
				const struct pool_volume *v);

/* Has a copy on any machine but @machine lost blocks? */
bool lost_elsewhere(const struct catalog *c, const struct pool_volume *v, u32 machine);

/* Stands for a machine that has left the pool, or has got a new root.  No place names it. */
#define LOST_FORMER_MACHINE	(~0U)

/* Return the machine of a copy that is to leave, and only stays because of lost_by_all(); or 0. */
u32 lost_keeps_copy(const struct sight *s, const struct catalog *c, const struct pool_volume *v);

#endif /* RAFTBLK_TOOL_POOL_LOST_H */
