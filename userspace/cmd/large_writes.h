/* SPDX-License-Identifier: GPL-2.0 */
/* The option --large-writes of create and join, and its default. */
#ifndef RAFTBLK_TOOL_LARGE_WRITES_H
#define RAFTBLK_TOOL_LARGE_WRITES_H

#include "../disk/layout.h"
#include "args.h"

/* What the option says; LARGE_ONCE_IF_ROOM without it. */
enum large_writes large_writes_wanted(const struct args *a);

/* Check the option against the others, before anything is opened.  Return an exit code. */
int large_writes_check(const struct args *a);

/*
 * Set @req->large.  @s has the name and the features of the volume, and its number of shards.
 * Return an exit code.
 */
int large_writes_choose(const struct args *a, const struct device *dev,
			const struct raftblk_super *s, struct layout_request *req);

#endif /* RAFTBLK_TOOL_LARGE_WRITES_H */
