/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Which node does a user mean?  A machine is called by its address, by the name that 'status'
 * shows, by any word on a line of /etc/hosts that has one of these, or by the host name that it has
 * reported to its pool.  A port may follow.  DNS is not asked: fencing must not wait for it, and a
 * wildcard there would turn a typing error into a member.
 *
 * The functions return EXIT_OK, or an exit code after an error message.  They never guess.
 */
#ifndef RAFTBLK_TOOL_NODE_H
#define RAFTBLK_TOOL_NODE_H

#include "../../kernel/core/format/config.h"
#include "spec_gen.h"

enum node_kinds {
	NODE_MEMBER = 1,
	NODE_CLIENT = 2,
	NODE_ANY = NODE_MEMBER | NODE_CLIENT,
	NODE_NO_IDS = 4,	/* for a volume of a pool: messages list no numbers of members */
};

/* Is @text meant as a node id?  An id is not looked up, because its node may be gone. */
bool node_is_id(const char *text);
int node_parse_id(const char *text, u32 *id);

/* Look in what the module says of a volume, or in the members that a disk or a leader lists. */
int node_find(struct nl_volume *vol, enum node_kinds kinds, const char *text, u32 *id);
int node_find_listed(const struct raftblk_config *config, const char *volume, const char *text,
		     u32 *id);

#endif /* RAFTBLK_TOOL_NODE_H */
