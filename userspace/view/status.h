/* SPDX-License-Identifier: GPL-2.0 */
/* Shows volumes to users. */
#ifndef RAFTBLK_STATUS_H
#define RAFTBLK_STATUS_H

#include "health.h"

/* Show the settings of a volume, in the form that 'raftblk set' takes. */
void status_show_settings(struct nl_volume *vol);

/* The same for a pool.  @replace_after: in ms, all ones for never; NULL if neither is known */
void status_show_pool_settings(struct nl_volume *root, const u64 *replace_after, u32 copies);

/* Show the pool whose root this is, and return its state. */
typedef enum raftblk_grade status_pool_fn(struct nl_volume *root);

/*
 * Show all of @volumes (a list), with hints if something is wrong.  Return the exit code that
 * says how the worst of them is.  @shards: with a line for each shard
 */
int status_show(struct nl_volume *volumes, bool shards, status_pool_fn *show_pool);

/* Show the hints that are about the root of a pool itself. */
void status_show_root(struct nl_volume *root);

/*
 * The output of status --json: {"volumes": [...]}, with "mounts", and the fields that
 * status_complete() adds.
 */
struct json_object *status_json(struct nl_volume *volumes);

/* Add to a volume what follows from other fields: "device", and "part" and "host" of members. */
void status_describe(struct nl_volume *vol);

/*
 * The same, and judge the volume: add "service", "state", "cause", "spare", "why" and "next".
 * Return its state.
 */
enum raftblk_grade status_complete(struct nl_volume *vol);

/* Show parts of the status: the verdict in one line, and members that are catching up. */
void status_show_verdict(struct nl_volume *vol, enum raftblk_grade state);
void status_show_catchup(struct nl_volume *vol);

/* Show the members of a volume as a table, or return them as in status --json. */
void status_show_members(struct nl_volume *vol);
struct nl_member *status_members(struct nl_volume *vol);

/* Show its clients as a table, if it has any. */
void status_show_clients(struct nl_volume *vol);

#endif /* RAFTBLK_STATUS_H */
