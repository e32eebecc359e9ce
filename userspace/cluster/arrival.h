/* SPDX-License-Identifier: GPL-2.0 */
/* Waiting until this machine shows a change, so that the user's next command finds it. */
#ifndef RAFTBLK_TOOL_ARRIVAL_H
#define RAFTBLK_TOOL_ARRIVAL_H

#include "../module/nl.h"

#define ARRIVAL_MS	2000	/* for the leader's word to reach this machine */

/* Wait until @has_arrived, for @ms at most.  A member that has stopped is not waited for. */
void arrival_await(struct nl *nl, const struct group *group, u32 ms,
		   bool (*has_arrived)(struct nl_volume *vol, const void *what), const void *what);

#endif /* RAFTBLK_TOOL_ARRIVAL_H */
