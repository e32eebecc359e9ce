/* SPDX-License-Identifier: GPL-2.0 */
/* The module's commands.  As a rule, they return 0, or -errno with nl->error set. */
#ifndef RAFTBLK_TOOL_COMMAND_H
#define RAFTBLK_TOOL_COMMAND_H

#include <limits.h>
#include <sys/types.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/token.h"
#include "nl.h"

/**
 * struct nl_disks - the devices of a member
 * @path, @rdev: its own device; the path is absolute
 * @thin: that is a thin logical volume
 * @log_path, @log_rdev: the device that its log is on; "" if that is its own
 * @shard: the shard that the member is a copy of, or 0
 */
struct nl_disks {
	char path[PATH_MAX];
	dev_t rdev;
	bool thin;
	char log_path[PATH_MAX];
	dev_t log_rdev;
	u32 shard;
};

/* Bring a member up.  @reply: name and minor of its volume; the caller frees it */
int nl_up(struct nl *nl, const struct nl_disks *disks, struct nl_volume **reply);

/* The same for a client, which has a ticket instead of a disk. */
int nl_attach(struct nl *nl, const struct raftblk_disk_ticket *ticket, struct nl_volume **reply);

/**
 * struct nl_borrowed - a volume of a pool that this machine uses without a copy
 * @size: in bytes; it may have grown since
 */
struct nl_borrowed {
	char name[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	u64 size;
	u32 block_size;
};

/* Give a volume of a pool its device: that of the bare copy @minor, or that of a client. */
int nl_attach_copy(struct nl *nl, u32 minor, struct nl_volume **reply);
int nl_attach_borrowed(struct nl *nl, const char *pool, const struct nl_borrowed *b,
		       struct nl_volume **reply);

/* Get a client's ticket, with the newest members.  Erase it.  -EINVAL: this machine is a member. */
int nl_ticket(struct nl *nl, const char *name, struct raftblk_disk_ticket *ticket);

/* Take a volume down; @force: even if it is in use. */
int member_down(struct nl *nl, const struct group *group, bool force);

/* Get the volume's plain token and, unless @s is NULL, this member's secrets.  Erase both. */
int member_token(struct nl *nl, const struct group *group, struct token *t,
		 struct raftblk_secrets *s);

/**
 * struct nl_settings - settings to change; each counts only with its has_ field
 * @rate_min, @rate_max: bytes per second; 0: no maximum
 */
struct nl_settings {
	bool has_io_timeout, has_read_mode, has_rate_min, has_rate_max;
	u32 io_timeout_ms;
	bool quorum_reads;
	u64 rate_min, rate_max;
};

/* Apply settings on this machine.  After a success, nl->error may have a remark. */
int nl_set(struct nl *nl, const struct group *group, const struct nl_settings *s);

/* Stop the member for good, because its device may have lost data. */
int nl_suspect(struct nl *nl, const struct group *group);

/* As the owner: propose "owner_wait" and "owner_ready" of the status.  Return 0 or -errno. */
int nl_give_notice(struct nl *nl, const char *name, u32 wait_ms, bool ready, bool exports);

/* Say for the next 20 s that this machine would take the service, or cease to. */
int nl_stand_by(struct nl *nl, const char *name, bool on);

/* Begin to compare the members.  @rewrite: the node that gets this member's data, or 0 */
int nl_verify(struct nl *nl, const struct group *group, bool repair, u32 rewrite);
int nl_verify_stop(struct nl *nl, const struct group *group);

#endif /* RAFTBLK_TOOL_COMMAND_H */
