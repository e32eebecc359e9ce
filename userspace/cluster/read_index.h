/* SPDX-License-Identifier: GPL-2.0 */
/* How far a member's log must reach to have each write that has completed by now. */
#ifndef RAFTBLK_TOOL_READ_INDEX_H
#define RAFTBLK_TOOL_READ_INDEX_H

#include "../module/nl.h"

/* Ask the leader of @copy, which is up here.  Return 0, or -errno with nl->error set. */
int read_index_ask(struct nl *nl, struct nl_volume *copy, u64 *index);

#endif /* RAFTBLK_TOOL_READ_INDEX_H */
