/* SPDX-License-Identifier: GPL-2.0 */
/* Bringing a member up, and waiting until it is ready. */
#ifndef RAFTBLK_MEMBER_H
#define RAFTBLK_MEMBER_H

#include "../../kernel/core/format/config.h"
#include "../module/nl.h"

struct args;
struct token;

/*
 * Bring up the member on a device, and wait for the volume's device.  @name: 32 bytes, or NULL.
 * Return EXIT_OK or an exit code.
 */
int member_up(struct nl *nl, const char *path, char *name, u32 *minor);

/* Take a volume down; @force: even if it is in use.  Return 0, or -errno with nl->error set. */
int member_down(struct nl *nl, const char *name, bool force);

/*
 * Name the device of a volume: /dev/raftblk/NAME, or /dev/raftblkN where udev does not make that.
 * @path: MEMBER_DEVICE bytes; returns it
 */
#define MEMBER_DEVICE	64
char *member_device(const char *name, u32 minor, char *path);

/*
 * Get the volume as this machine's member sees it; the caller frees it.  Return EXIT_OK or
 * an exit code.
 */
int member_volume(struct nl *nl, const char *name, struct json_object **vol);

/*
 * Get the volume's uuid and key, which the caller wipes.  Return 0, or -errno with
 * nl->error set.
 */
int member_token(struct nl *nl, const char *name, struct token *t);

/* Wait a few seconds at most until the volume has a leader. */
int member_wait_leader(struct nl *nl, const char *name);

/*
 * Wait, with a progress bar, until this member votes or, as a permanent learner, has caught
 * up.  Gives up if there is no progress.
 */
int member_wait_joined(struct nl *nl, const char *name);

/* A number that changes as long as this member makes progress with entries or extents. */
u64 member_seen(struct json_object *vol);

/*
 * Parse an argument: an address, called @what in the error message, or a node id.  Return
 * EXIT_OK or EXIT_USAGE.
 */
int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr);
int member_parse_id(const char *text, u32 *id);

/*
 * Find the member that an argument means: a node id, or a machine as 'raftblk status' calls it.
 * An id is not looked up.  Return EXIT_OK or an exit code.
 */
int member_parse_node(const char *volume, const char *text, u32 *id);

/*
 * If the user left out the volume's name, put that of the only volume on this machine into its
 * place.  Return EXIT_OK or an exit code.
 */
int member_add_name(struct args *a);

/*
 * Can this machine listen on the address?  Check this before writing anything or asking a
 * cluster.  Return EXIT_OK or an exit code.
 */
int member_check_local(const struct raftblk_addr *addr);

/* Parse exactly @len bytes of hex digits, with or without dashes.  Return 0 or -1. */
int member_parse_hex(const char *text, u8 *out, size_t len);

/* The member with this node id, or NULL. */
struct json_object *member_find(struct json_object *vol, u64 id);

/* This machine's member of a volume, or NULL. */
struct json_object *member_self(struct json_object *vol);

/*
 * What to call the machine of a member, or of nobody, in a message.  This machine knows its own
 * name even if /etc/hosts does not.  @buf: ADDRESS_HOST bytes; returns it
 */
char *member_host(struct json_object *member, char *buf);

/* Has a member this flag ("old", "new", "promote", "witness")? */
bool member_has_flag(struct json_object *member, const char *flag);

#endif /* RAFTBLK_MEMBER_H */
