/* SPDX-License-Identifier: GPL-2.0 */
/* Removing a copy from a shard, or from a volume of a pool. */
#ifndef RAFTBLK_TOOL_REMOVAL_H
#define RAFTBLK_TOOL_REMOVAL_H

#include "ask.h"

enum lost_blocks_choice { KEEP_BLOCKS, GIVE_UP_BLOCKS };

/*
 * Ask the leader of @group to remove member @id.  A member that has left already is no error.
 * @copies: see struct raftblk_change
 * @choice: what to do if the member may have blocks that all other members have lost
 * Return: as ask_change(); -ENODATA if the member stays for such blocks.
 */
int ask_removal(struct nl *nl, const struct group *group, u32 id, u32 copies,
		enum lost_blocks_choice choice);

#endif /* RAFTBLK_TOOL_REMOVAL_H */
