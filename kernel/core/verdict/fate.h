/* SPDX-License-Identifier: GPL-2.0 */
/* Does a machine free its copy of a shard?  Status, 'balance' and its --dry-run ask this. */
#ifndef RAFTBLK_VERDICT_FATE_H
#define RAFTBLK_VERDICT_FATE_H

#include "copy.h"

/* What the shard lists on this machine */
enum raftblk_listing {
	RAFTBLK_LISTS_NOTHING,
	RAFTBLK_LISTS_LEARNER,
	RAFTBLK_LISTS_VOTER,
};

/* Has the leader said whether the shard was rescued since the copy last heard of its members? */
enum raftblk_inquiry {
	RAFTBLK_INQUIRY_NONE,
	RAFTBLK_INQUIRY_FAILED,
	RAFTBLK_INQUIRY_ANSWERED,
};

/**
 * struct raftblk_fate_facts - what a machine knows of its copy of a shard
 * @led: the shard has a leader
 * @blank: the copy is not up, and its logical volume has no trace of a superblock
 * @copy: its local facts; zeros if it is not up.  Only an answer to the @inquiry sets "rescued"
 * @unused: the copy says that it has no vote, and that it has never had an entry
 */
struct raftblk_fate_facts {
	bool led;
	enum raftblk_listing listing;
	bool blank;
	struct raftblk_copy_facts copy;
	bool unused;
	enum raftblk_inquiry inquiry;
};

/* The last three keep a copy that the shard does not use.  With the last two, it has left. */
enum raftblk_fate {
	RAFTBLK_FATE_STAYS,		/* the shard needs it, or may need it */
	RAFTBLK_FATE_FREE_BLANK,	/* making it was interrupted */
	RAFTBLK_FATE_FREE_REMOVED,
	RAFTBLK_FATE_ASK_LEADER,	/* it was removed: make the inquiry, and ask again */
	RAFTBLK_FATE_KEEP_UNTOLD,	/* the shard does not list it, but it has not heard so */
	RAFTBLK_FATE_KEEP_UNANSWERED,	/* it was removed, and the inquiry has failed */
	RAFTBLK_FATE_KEEP_RESCUED,	/* it may have newer data than the shard */
};

enum raftblk_fate raftblk_shard_fate(const struct raftblk_fate_facts *f);

#endif /* RAFTBLK_VERDICT_FATE_H */
