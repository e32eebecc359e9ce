/* SPDX-License-Identifier: GPL-2.0 */
/* Letting one shard go on with the only copy that is left, while the volume stays up. */
#ifndef RAFTBLK_TOOL_SHARD_RESCUE_ONE_H
#define RAFTBLK_TOOL_SHARD_RESCUE_ONE_H

#include "../cluster/rescue.h"
#include "../site/site.h"

/* Rescue this machine's copy of @shard, which is on @q->path.  Return EXIT_OK or an exit code. */
int rescue_one(struct site *site, u32 shard, const struct rescue_request *q);

#endif /* RAFTBLK_TOOL_SHARD_RESCUE_ONE_H */
