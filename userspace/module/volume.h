/* SPDX-License-Identifier: GPL-2.0 */
/* A volume and its members, in the JSON that the module's answer becomes. */
#ifndef RAFTBLK_TOOL_VOLUME_H
#define RAFTBLK_TOOL_VOLUME_H

#include <json-c/json.h>
#include <sys/types.h>

#include "nl.h"

/*
 * Get the volume as this machine's member sees it; the caller frees it.  Return EXIT_OK or
 * an exit code.
 */
int member_volume(struct nl *nl, const char *name, struct json_object **vol);

/* The same, but refuse on a client. */
int member_own_volume(struct nl *nl, const char *name, struct json_object **vol);

/*
 * Name the device of a volume: /dev/raftblk/NAME, or /dev/raftblkN where udev does not make that.
 * @path: MEMBER_DEVICE bytes; returns it
 */
#define MEMBER_DEVICE	64
char *member_device(const char *name, u32 minor, char *path);

/* The member with this node id, or NULL. */
struct json_object *member_find(struct json_object *vol, u64 id);

/* This machine's member of a volume, or NULL. */
struct json_object *member_self(struct json_object *vol);

/* Does this machine use the volume as a client, without being a member? */
bool member_is_client(struct json_object *vol);

/* Has this member the right to write?  An older module only says who the owner is. */
bool member_writes(struct json_object *vol, struct json_object *member);

/* The node id of a member or client other than @but that has the right to write, or 0. */
u64 member_writer(struct json_object *vol, u64 but);

/* The same for one that holds a lock. */
u64 member_holder(struct json_object *vol, u64 but);

/*
 * What to call the machine of a member, or of nobody, in a message.  This machine knows its own
 * name even if /etc/hosts does not.  @buf: ADDRESS_HOST bytes; returns it
 */
char *member_host(struct json_object *member, char *buf);

/* The same for any node that may use the volume: "n2", or "client web1". */
char *member_user(struct json_object *vol, u64 id, char *buf);

/* Has a member this flag ("old", "new", "promote", "witness")? */
bool member_has_flag(struct json_object *member, const char *flag);

/* Parse exactly @len bytes of hex digits, with or without dashes.  Return 0 or -1. */
int member_parse_hex(const char *text, u8 *out, size_t len);

/* The volume that is up on this lower device or log device, as in 'status', or NULL. */
struct json_object *device_volume(struct nl *nl, dev_t rdev);

/* Describe a member's part: voter, learner, witness, joining, leaving, demoted. */
const char *member_part(struct json_object *member);

#endif /* RAFTBLK_TOOL_VOLUME_H */
