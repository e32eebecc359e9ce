/* SPDX-License-Identifier: GPL-2.0 */
/* Shows volumes to users. */
#ifndef RAFTBLK_STATUS_H
#define RAFTBLK_STATUS_H

#include <json-c/json.h>

#include "health.h"

/* Show their settings, in the form that 'raftblk set' takes. */
void status_show_settings(struct json_object *volumes);

/*
 * Show all of @volumes (an array), with hints if something is wrong.  Return the exit code that
 * says how the worst of them is.  @shards: with a line for each shard
 */
int status_show(struct json_object *volumes, bool shards);

/*
 * The output of status --json: {"volumes": [...]}, with "mounts", and the fields that
 * status_complete() adds.  Takes over @volumes.
 */
struct json_object *status_json(struct json_object *volumes);

/* Add to a volume what follows from other fields: "device", and "part" and "host" of members. */
void status_describe(struct json_object *vol);

/*
 * The same, and judge the volume: add "service", "state", "cause", "spare", "why" and "next".
 * Return its state.
 */
enum raftblk_grade status_complete(struct json_object *vol);

/* Show parts of the status: the first line, and members that are catching up. */
void status_show_verdict(struct json_object *vol, enum raftblk_grade state);
void status_show_catchup(struct json_object *vol);

/* Show the members of a volume as a table, or return them as in status --json. */
void status_show_members(struct json_object *vol);
struct json_object *status_members(struct json_object *vol);

/* Show its clients as a table, if it has any. */
void status_show_clients(struct json_object *vol);

#endif /* RAFTBLK_STATUS_H */
