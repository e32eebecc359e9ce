/* SPDX-License-Identifier: GPL-2.0 */
/* A volume with shards as one volume: the state of its root, with that of all shards in it. */
#ifndef RAFTBLK_TOOL_WHOLE_H
#define RAFTBLK_TOOL_WHOLE_H

#include <json-c/json.h>

#include "nl.h"

/* If @vol has shards, ask the module about each of them, and whole_add() it. */
void whole_gather(struct nl *nl, struct json_object *vol);

/* nl_show(), with whole_gather() for each volume. */
int whole_show(struct nl *nl, const char *which, struct json_object **volumes);

/*
 * Append the next shard to "groups" of @vol, and add its counters to those of @vol.
 * @overview, @copy: as from shard_overview() and shard_copy(), or NULL
 */
void whole_add(struct json_object *vol, struct json_object *overview, struct json_object *copy);

/* Add the "verify" of a copy of @shard to @sum, which has the offsets and node ids of @vol. */
void whole_add_verify(struct json_object *sum, struct json_object *vol, u32 shard,
		      struct json_object *verify);

/* The element of "groups" for @shard, or NULL. */
struct json_object *whole_group(struct json_object *vol, u32 shard);

/* The holder of a group that is on @machine, or NULL.  If there are two, the newer one. */
struct json_object *whole_holder(struct json_object *group, u64 machine);

#endif /* RAFTBLK_TOOL_WHOLE_H */
