/* SPDX-License-Identifier: GPL-2.0 */
/* Doing this machine's part of a balance or a resize that was typed on another one. */
#ifndef RAFTBLK_TOOL_SHARD_TEND_H
#define RAFTBLK_TOOL_SHARD_TEND_H

#include "../module/nl.h"

/*
 * Run until the volume is no longer up on this machine; then return EXIT_OK.  The process may be
 * killed at any time.
 */
int shards_tend(struct nl *nl, const char *name);

#endif /* RAFTBLK_TOOL_SHARD_TEND_H */
