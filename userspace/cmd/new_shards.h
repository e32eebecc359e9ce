/* SPDX-License-Identifier: GPL-2.0 */
/* What create and join do differently for a volume with shards.  All return an exit code. */
#ifndef RAFTBLK_TOOL_NEW_SHARDS_H
#define RAFTBLK_TOOL_NEW_SHARDS_H

#include "../disk/layout.h"
#include "../module/nl.h"
#include "args.h"

/* Is there either a device or a volume group, and no option that is for the other one? */
int check_device_or_group(const struct args *a);

/* Take --shards and --copies into @s. */
int parse_shards(const struct args *a, struct raftblk_super *s);
int parse_copies(const struct args *a, u8 *copies);

/* Make the volume, whose name is free, and wait until it can be used. */
int create_shards(struct target *t, const struct args *a, const struct raftblk_super *s,
		  const struct layout_request *req);

#endif /* RAFTBLK_TOOL_NEW_SHARDS_H */
