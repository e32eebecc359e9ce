/* SPDX-License-Identifier: GPL-2.0 */
/* The volume's setting "cache". */
#ifndef RAFTBLK_TOOL_CACHE_H
#define RAFTBLK_TOOL_CACHE_H

#include "../module/target.h"

/* Both return an exit code, and have reported an error. */
int cache_parse(const char *text, bool *writeback);
int cache_set(const struct target *t, bool writeback);

/* Name cache=writeback if the new volume or pool @name would gain from it. */
void cache_advise(struct nl *nl, const char *name);

#endif /* RAFTBLK_TOOL_CACHE_H */
