/* SPDX-License-Identifier: GPL-2.0 */
/* What a change of one machine means for its copies.  @vol is a volume with shards. */
#ifndef RAFTBLK_TOOL_MACHINE_H
#define RAFTBLK_TOOL_MACHINE_H

#include "../../kernel/core/format/config.h"
#include "../module/nl.h"

/* Refuse if the machine has copies, or if too few machines would be left.  Return an exit code. */
int machine_check_removal(struct nl *nl, struct nl_volume *vol, u32 id);

/* Tell each shard with a copy on that machine its new address.  Return an exit code. */
int machine_move(struct nl *nl, struct nl_volume *vol, u32 id, const struct raftblk_addr *addr);

/* Was this node id once a member?  One that is still to be given out must not be fenced. */
bool machine_has_left(struct nl_volume *vol, u32 id);

#endif /* RAFTBLK_TOOL_MACHINE_H */
