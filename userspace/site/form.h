/* SPDX-License-Identifier: GPL-2.0 */
/* Making a new volume with shards, or the root of a new pool. */
#ifndef RAFTBLK_TOOL_FORM_H
#define RAFTBLK_TOOL_FORM_H

#include "../disk/layout.h"
#include "../module/nl.h"

/* What each shard needs for a volume of @bytes: whole stripes. */
u64 form_shard_bytes(u64 bytes, u32 shards);

/**
 * form_volume() - make the logical volumes, format them, and bring them up
 * @root: name, listen, shards and copies are set.  The root of a pool has no shards, but its UUID
 * @req: for the whole volume, except for the ring, which is that of each shard
 *
 * If this fails or is interrupted, no logical volume is left.
 *
 * Return: EXIT_OK or an exit code.
 */
int form_volume(struct nl *nl, const char *group, const struct raftblk_super *root,
		const struct layout_request *req);

#endif /* RAFTBLK_TOOL_FORM_H */
