/* SPDX-License-Identifier: GPL-2.0 */
/* A group as a machine sees it that uses it: a shard, or the volume of a client. */
#ifndef RAFTBLK_TOOL_GROUP_H
#define RAFTBLK_TOOL_GROUP_H

#include "../../kernel/core/verdict/verdict.h"
#include "../module/spec_gen.h"
#include "survival.h"

/**
 * struct group - sets of machines; bit i stands for element i of the volume's "members"
 * @shard: its number; 0: the root, or the only group
 * @holders: those that are members of the group
 * @old, @new: the two sets of voters, with their majorities
 * @witnesses: those without data
 * @answering: those that answer, this machine or the leader
 * @good: those of them that have all data, and store what they get
 * @behind: those that are catching up
 * @cut: those that are good, but that this machine does not reach
 * @unreached: those that this machine does not reach, while it reaches a majority but no leader.
 *	One of them probably leads
 * @leader: the one that leads
 * @strays: how many holders are on machines that were removed
 * @cause: how the group is
 */
struct group {
	u32 shard;
	u32 holders;
	struct quorum old, new;
	u32 witnesses;
	u32 answering;
	u32 good;
	u32 behind;
	u32 cut;
	u32 unreached;
	u32 leader;
	u32 strays;
	enum raftblk_cause cause;
};

/* @j: an element of "groups" of @vol, or NULL for the root on a client */
void group_read(struct nl_volume *vol, struct nl_group *j, struct group *g);

/* How many copies are good?  A new one counts only when it votes. */
u32 group_copies(const struct group *g);

/* Write what @g needs to @q, which has room for GROUP_QUORUMS.  Return how many these are. */
#define GROUP_QUORUMS	3
u32 group_quorums(const struct group *g, struct quorum *q);

/* Are the voters that are not in @away too few? */
bool group_lacks_majority(const struct group *g, u32 away);

/* Has this machine's copy, from "copy" of a group, stopped working? */
bool group_copy_failed(struct nl_copy *copy);

/* Does a member not answer?  A client goes by its own connections, and by the leader's word. */
bool group_machine_away(struct nl_volume *vol, struct nl_member *member);

#endif /* RAFTBLK_TOOL_GROUP_H */
