/* SPDX-License-Identifier: GPL-2.0 */
/* The netlink commands that the module takes to the leader. */
#ifndef RAFTBLK_CONTROL_CHANGE_H
#define RAFTBLK_CONTROL_CHANGE_H

#include "../net/ask.h"
#include "netlink_gen.h"

/**
 * struct raftblk_change_cmd - such a command, while it runs.  It holds secrets
 * @change: what it asks for.  JOIN only looks at the members
 * @body: @change as it is sent
 * @config: the members, in the answer to JOIN
 * @refusal: 0, or why this machine has ended the command by itself
 */
struct raftblk_change_cmd {
	struct genl_info *info;
	struct raftblk_change change;
	union {
		struct raftblk_wire_change change;
		struct raftblk_wire_client longest;
		struct raftblk_disk_member joiner;
	} body;
	struct raftblk_config config;
	enum raftblk_refusal refusal;
	struct raftblk_ask ask;
};

/*
 * Make @cmd->change and @cmd->ask from the attributes.  @cmd->ask.root is set already.  Return 0,
 * or -EINVAL with the name of the bad attribute in extack.
 */
int raftblk_change_parse(struct raftblk_change_cmd *cmd);

#endif /* RAFTBLK_CONTROL_CHANGE_H */
