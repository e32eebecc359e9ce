/* SPDX-License-Identifier: GPL-2.0 */
/* This machine's copies that their shards no longer need.  The rule is in core/verdict/fate.c. */
#ifndef RAFTBLK_TOOL_FATE_H
#define RAFTBLK_TOOL_FATE_H

#include "../../kernel/core/verdict/fate.h"
#include "../site/site.h"
#include "plan.h"

/* Observe the copy of @shard, whose holders are in @s.  Ask the leader if the rule needs that. */
enum raftblk_fate fate_find(struct site *site, const struct shard *s, u32 shard);

/* Free the copy if its @fate says so, or say why it is kept.  Return EXIT_OK or an exit code. */
int fate_settle(struct site *site, u32 shard, enum raftblk_fate fate);

/* Do that for all copies, after they have had time to hear that they were removed. */
int fate_settle_all(struct site *site, const struct placement *p);

/* Only print what that would do. */
void fate_show_all(struct site *site, const struct placement *p);

#endif /* RAFTBLK_TOOL_FATE_H */
