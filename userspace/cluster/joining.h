/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making a copy of a shard, or of a pool's volume, on this machine.
 *
 * The order is: a logical volume that reads as zeros, a learner in the group, a superblock.  From
 * then on the group does the rest: it gives the learner its data and its vote, and only then
 * removes the old copy.  What an interrupt leaves before that has no data, and is made again.
 */
#ifndef RAFTBLK_TOOL_JOINING_H
#define RAFTBLK_TOOL_JOINING_H

#include "../disk/device.h"
#include "ask.h"

/**
 * struct joining - a copy that is being made
 * @s, @join: its superblock, and its request.  The leader's answers complete both
 * @path: its logical volume
 */
struct joining {
	struct nl *nl;
	struct group group;
	struct raftblk_super s;
	struct join join;
	const char *path;
};

/**
 * struct joining_steps - what differs between the kinds.  Each returns 0, or what ends the making
 * @make_lv: make the logical volume, and set @path.  Only this step is mandatory
 * @zero: write zeros, if a new logical volume does not read as zeros
 * @enter: become a learner, see joining_ask()
 * @lay_out: complete the superblock for the size that the leader has answered
 * @discard: a step after @make_lv has failed, so free the logical volume
 */
struct joining_steps {
	int (*make_lv)(struct joining *j);
	int (*zero)(struct joining *j, const struct device *dev);
	int (*enter)(struct joining *j);
	int (*lay_out)(struct joining *j, const struct device *dev);
	void (*discard)(struct joining *j);
};

/* Ask the leader to admit the copy, or only @look at the group.  Return 0 or -errno. */
int joining_ask(struct joining *j, bool look);

/* Make the copy, and bring it up.  Return EXIT_OK, an exit code, or what a step has returned. */
int joining_make(struct joining *j, const struct joining_steps *steps);

#endif /* RAFTBLK_TOOL_JOINING_H */
