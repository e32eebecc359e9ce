/* SPDX-License-Identifier: GPL-2.0 */
/* Ask the leader to share a volume, to fence a member, or to lift a fence. */
#ifndef RAFTBLK_TOOL_ACCESS_H
#define RAFTBLK_TOOL_ACCESS_H

#include "../module/nl.h"

/* All return an exit code, and have reported an error. */

int access_parse_shared(const char *text, bool *shared);
int access_share(struct nl *nl, const char *volume, bool shared);

int access_fence(struct nl *nl, const char *volume, u32 id);

/* Ask the leader for the entry that has fenced member @id.  @at becomes 0 if it is not fenced. */
int access_find_fence(struct nl *nl, const char *volume, u32 id, u64 *at);

/* Lift the fence of entry @at, but no later one. */
int access_unfence(struct nl *nl, const char *volume, u32 id, u64 at);

#endif /* RAFTBLK_TOOL_ACCESS_H */
