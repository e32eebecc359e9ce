/* SPDX-License-Identifier: GPL-2.0 */
/* Waiting until a member that has come up is ready. */
#ifndef RAFTBLK_TOOL_WAIT_H
#define RAFTBLK_TOOL_WAIT_H

#include "../module/nl.h"
#include "removal.h"

/* Wait a few seconds at most until the volume has a leader. */
int member_wait_leader(struct nl *nl, const char *name);

/*
 * Wait, with a progress bar, until this member votes or, as a permanent learner, has caught
 * up.  Gives up if there is no progress.
 */
int member_wait_joined(struct nl *nl, const struct group *group);

/* The same for a shard's copy.  @choice: if the old copy may have blocks that this one lacks */
int member_wait_replaced(struct nl *nl, const struct group *group, enum lost_blocks_choice choice);

/* A number that changes as long as this member makes progress with entries or extents. */
u64 member_seen(struct nl_volume *vol);

#endif /* RAFTBLK_TOOL_WAIT_H */
