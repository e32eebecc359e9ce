/* SPDX-License-Identifier: GPL-2.0 */
/* The blocks of 4 KiB that a forced backup lacks, because its copy has lost them. */
#ifndef RAFTBLK_TOOL_BACKUP_GAPS_H
#define RAFTBLK_TOOL_BACKUP_GAPS_H

#include "../disk/replay.h"

/**
 * struct gaps - the blocks that were found to be lost; it begins as zeros
 * @sector: where each one begins, in ascending order.  The caller frees it
 * @sectors: how many they have in all
 * @counted: the label has that number, so a further lost block is an error
 */
struct gaps {
	u32 nr;
	u64 *sector;
	u32 sectors;
	bool counted;
};

/* As replay_read() from the start of a block, but note each lost block, and give zeros for it. */
int gaps_read(struct gaps *g, const struct replay *r, u64 sector, u32 nsect, u8 *buf);

/* List them on the standard error, if there are any. */
void gaps_list(const struct gaps *g, const struct replay *r);

#endif /* RAFTBLK_TOOL_BACKUP_GAPS_H */
