/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Shards, as the module reports them.  Inside the tool, the name "VOL/3" stands for shard 3 of
 * VOL.  In a request to the module, it means this machine's copy of that shard.
 */
#ifndef RAFTBLK_TOOL_SHARD_H
#define RAFTBLK_TOOL_SHARD_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "nl.h"

#define SHARD_NAME	(RAFTBLK_NAME_LEN + 12)

/* Write "VOL/3" to @name, or "VOL" for shard 0, the root.  @name: SHARD_NAME bytes; returns it */
char *shard_name(const char *volume, u32 shard, char *name);

/*
 * The number of the shard that @name stands for, or 0 if it is no shard's name.
 * @volume: NULL, or RAFTBLK_NAME_LEN bytes for the volume's name; it is set only for a shard
 */
u32 shard_parse(const char *name, char *volume);

/* The bit of @shard in a set of shards. */
static inline u64 shard_bit(u32 shard)
{
	return 1ULL << (shard - 1);
}

/* Write "shard 3" or "shards 1 to 4, 7 and 9" to @text, which has SHARD_LIST bytes.  Return it. */
#define SHARD_LIST	256
char *shard_list(u64 set, char *text);

/*
 * Get a shard as this machine uses it, with its "holders"; that needs no copy here.  The caller
 * frees it.  Return 0, or -errno with nl->error set.
 */
int shard_overview(struct nl *nl, const char *volume, u32 shard, struct nl_volume **overview);

/* The same for the state of this machine's copy.  -ENODEV: none is up. */
int shard_copy(struct nl *nl, const char *volume, u32 shard, struct nl_volume **copy);

#endif /* RAFTBLK_TOOL_SHARD_H */
