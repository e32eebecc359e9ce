/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The verdict on a group that a machine uses from outside: a shard, or the volume of a client.
 * In a set of machines, bit i stands for member i of the root's facts.
 */
#ifndef RAFTBLK_VERDICT_GROUP_H
#define RAFTBLK_VERDICT_GROUP_H

#include "verdict.h"

/* Within this many ms a leader should answer, and after 'up' the first holder. */
#define RAFTBLK_ANSWER_MS	3000

/**
 * struct raftblk_holder_facts - a member of the group, as in the netlink attribute "holder"
 * @machine: the set with its machine; empty if that was removed
 */
struct raftblk_holder_facts {
	u32 machine;
	u32 flags;
	bool connected, leads, good, catching_up, lacks_blocks;
};

/**
 * struct raftblk_group_facts - what this machine has heard of a group
 * @shard, @copies: its number, and how many copies it should have; both are 0 for a root
 * @up: this machine uses the group
 * @copy_works: this machine has a copy that is not RAFTBLK_IS_LOST
 * @electing_ms: for how long no leader has answered
 */
struct raftblk_group_facts {
	u32 shard, copies;
	bool up, copy_works;
	u64 electing_ms;
	u32 nr;
	struct raftblk_holder_facts holder[RAFTBLK_MAX_MEMBERS];
};

/* I/O goes on only while @needed of the @machines are left. */
struct raftblk_quorum {
	u32 machines, needed;
};

/**
 * struct raftblk_group_verdict - how well a group is; mostly sets of machines
 * @holders: those that are members of the group
 * @old, @new: the two sets of voters, with their majorities
 * @data: the voters that are no witnesses
 * @answering: those that answer, this machine or the leader
 * @good: those of them that have all data, and store what they get
 * @behind: those that are catching up
 * @lacking: those that have lost blocks
 * @cut: those that are good, but that this machine does not reach
 * @unreached: those that this machine does not reach, while it reaches a majority but no leader.
 *	One of them probably leads
 * @leader: the one that leads
 * @copies: how many copies are good.  A new one counts only when it votes
 * @strays: how many holders are on machines that were removed
 */
struct raftblk_group_verdict {
	u32 shard;
	enum raftblk_cause cause;
	struct raftblk_quorum old, new;
	u32 holders, data, answering, good, behind, lacking, cut, unreached, leader;
	u32 copies, strays;
};

/* @away: the machines that do not answer in the root */
void raftblk_judge_group(const struct raftblk_facts *root, u32 away,
			 const struct raftblk_group_facts *f, struct raftblk_group_verdict *g);

/* The machines that answer this one or, if the group is @led, its leader. */
u32 raftblk_holders_answering(const struct raftblk_group_facts *f, bool led);

/* How many of the machines in @set may fail, so that a majority is left?  Negative: it is none. */
int raftblk_holders_margin(const struct raftblk_group_verdict *g, u32 set);

#endif /* RAFTBLK_VERDICT_GROUP_H */
