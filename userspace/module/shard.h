/* SPDX-License-Identifier: GPL-2.0 */
/* Shards, as the module reports them. */
#ifndef RAFTBLK_TOOL_SHARD_H
#define RAFTBLK_TOOL_SHARD_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "nl.h"

#define SHARD_NAME	(RAFTBLK_NAME_LEN + 12)

/* For messages: "VOL", or "VOL/3" for a shard.  The macro's text lasts to the end of the block. */
const char *group_text(const struct group *group, char buf[SHARD_NAME]);
#define GROUP_TEXT(group)	group_text(group, (char[SHARD_NAME]){ 0 })

/* The bit of @shard in a set of shards. */
static inline u64 shard_bit(u32 shard)
{
	return 1ULL << (shard - 1);
}

/* Write "shard 3" or "shards 1 to 4, 7 and 9" to @text, which has SHARD_LIST bytes.  Return it. */
#define SHARD_LIST	256
char *shard_list(u64 set, char *text);
#define SHARDS_TEXT(set)	shard_list(set, (char[SHARD_LIST]){ })

/*
 * Get a shard as this machine uses it, with its "holders"; that needs no copy here.  The caller
 * frees it.  Return 0, or -errno with nl->error set.
 */
int shard_overview(struct nl *nl, const char *volume, u32 shard, struct nl_volume **overview);

/* The same for the state of this machine's copy.  -ENODEV: none is up. */
int shard_copy(struct nl *nl, const char *volume, u32 shard, struct nl_volume **copy);

#endif /* RAFTBLK_TOOL_SHARD_H */
