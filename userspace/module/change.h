/* SPDX-License-Identifier: GPL-2.0 */
/* The commands that the module takes to a group's leader. */
#ifndef RAFTBLK_TOOL_CHANGE_H
#define RAFTBLK_TOOL_CHANGE_H

#include "../../kernel/core/msg/change.h"
#include "group.h"
#include "nl.h"

/*
 * Ask for @c; JOIN only lists the members.  This needs nl->takes_changes.  Return 0, or -errno with
 * nl->error set.  @reply is set in both cases, and the caller frees it.
 */
int nl_change(struct nl *nl, const struct group *group, const struct raftblk_change *c,
	      struct nl_change **reply);

#endif /* RAFTBLK_TOOL_CHANGE_H */
