/* SPDX-License-Identifier: GPL-2.0 */
/* A volume with shards as one volume: the state of its root, with that of all shards in it. */
#ifndef RAFTBLK_TOOL_WHOLE_H
#define RAFTBLK_TOOL_WHOLE_H

#include "nl.h"

/* If @vol has shards, ask the module about each of them, and whole_add() it. */
void whole_gather(struct nl *nl, struct nl_volume *vol);

/* nl_show_group(), with whole_gather() for each volume. */
int whole_show(struct nl *nl, const struct group *group, struct nl_volume **volumes);

/*
 * Append the next shard to "groups" of @vol, and add its counters to those of @vol.
 * @overview, @copy: as from shard_overview() and shard_copy(), or NULL; fields move out of them
 */
void whole_add(struct nl_volume *vol, struct nl_volume *overview, struct nl_volume *copy);

/* Add the "verify" of a copy of @shard to @sum, which has the offsets and node ids of @vol. */
void whole_add_verify(struct nl_verify *sum, struct nl_volume *vol, u32 shard,
		      struct nl_verify *verify);

/* The element of "groups" for @shard, or NULL. */
struct nl_group *whole_group(struct nl_volume *vol, u32 shard);

/* The holder of a group that is on @machine, or NULL.  If there are two, the newer one. */
struct nl_holder *whole_holder(struct nl_group *group, u64 machine);

/* The machine of the holder with this node id, or 0. */
u64 whole_machine(struct nl_group *group, u64 id);

#endif /* RAFTBLK_TOOL_WHOLE_H */
