/* SPDX-License-Identifier: GPL-2.0 */
/* Enlarging one group, when every member has room. */
#ifndef RAFTBLK_TOOL_CLUSTER_RESIZE_H
#define RAFTBLK_TOOL_CLUSTER_RESIZE_H

#include "ask.h"

/**
 * struct resize - a request for a larger volume
 * @size: in bytes; with shards, it is rounded up
 * @relative: the user gave +SIZE
 * @err, @refusal: -errno if a member holds it up, and then which one, and its room
 */
struct resize {
	u64 size;
	bool relative;
	bool assume_zero;
	int err;
	struct raftblk_change refusal;
};

/* For a plain volume.  Return an exit code. */
int resize_volume(const struct target *t, struct resize *r);

/* ask_change() for a new @size, for as long as the members are making room. */
int resize_ask(struct nl *nl, const char *volume, u32 shard, u64 size, bool assume_zero,
	       struct raftblk_change *c);

/* Explain why @node has refused with @err.  Return an exit code. */
int resize_explain(const char *name, u64 size, int err, unsigned int node, u64 room);

#endif /* RAFTBLK_TOOL_CLUSTER_RESIZE_H */
