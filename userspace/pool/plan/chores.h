/* SPDX-License-Identifier: GPL-2.0 */
/* What 'raftblk tend' has to do on its own machine.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_CHORES_H
#define RAFTBLK_TOOL_CHORES_H

#include "memory.h"

/* The most urgent first.  Each may be interrupted at any point, and is safe however late it is. */
enum chore_kind {
	CHORE_SET_BACK,		/* make all copies suspect that are alone */
	CHORE_TAKE,		/* wait for the pauses, and take all snapshots that are asked for */
	CHORE_START,		/* bring the copy up; one that has stopped goes down first */
	CHORE_ATTACH,		/* bring up the device of a volume that is attached */
	CHORE_DETACH,		/* the volume is deleted, so its device goes, even if it is open */
	CHORE_FOLLOW,		/* the same after a rollback, but the new volume is attached */
	CHORE_DROP,		/* remove a member from the group that this machine leads */
	CHORE_GIVE_UP,		/* remove this machine's new copy, which would fill the thin pool */
	CHORE_FREE,		/* remove the logical volume, once its device is closed */
	CHORE_FREE_IF_LEFT,	/* the same, if the group's leader knows that its member has left */
	CHORE_CHECK,		/* read a new snapshot, and note whether it counts */
	CHORE_FREE_SNAPSHOT,	/* remove a snapshot or a draft */
	CHORE_MAKE_THIN,	/* make the thin pool */
	CHORE_FOUND,		/* make the first copy */
	CHORE_CLONE,		/* make a copy from a snapshot, or from its whole draft */
	CHORE_JOIN,		/* make another one, as join_plan() says */
	CHORE_RENEW,		/* the same, in place of an unusable one */
	CHORE_EXTEND,		/* enlarge the logical volume for wanted_size */
	CHORE_RESIZE,		/* ask the group that this machine leads for wanted_size */
	CHORE_VERIFY,		/* let it compare its members, before a good one leaves */
	CHORE_UPGRADE,		/* ask it for the features that the pool has */
	CHORE_ASK,		/* ask for the members, so that a copy hears if it has left */
	CHORE_LEAD,		/* ask for leadership, so that a copy can correct its machine */
	CHORE_KINDS
};

extern const u8 no_volume[16];

/*
 * @uuid: the volume or snapshot; no_volume if it is for the machine
 * @member: to be removed
 * @bytes: what the new copies here take beyond the figures of LVM, with the one that this begins
 */
struct chore {
	enum chore_kind kind;
	u8 uuid[16];
	u32 member;
	u64 bytes;
};

#define CHORES_MAX	64

/*
 * Write the most urgent chores to @chores, and return how many.  @c is NULL if the catalog cannot
 * be read.  Call memory_put_off() for one that fails, and for each CHORE_START, CHORE_ASK and
 * CHORE_LEAD.
 */
u32 chores_list(const struct sight *s, const struct catalog *c, const struct memory *m,
		struct chore chores[CHORES_MAX]);

/* Must @copy stay down until the pool has answered?  @c: as above */
bool copy_awaits_pool(const struct sight *s, const struct catalog *c,
		      const struct sight_copy *copy);

/* Is this machine still to take @snap? */
bool snapshot_is_due(const struct sight *s, const struct pool_snapshot *snap);

/**
 * struct join_plan - how a machine without a copy enters a group
 * @drop: first remove this learner, which an interrupted attempt has left; or 0
 * @replaces: the member whose place it takes, or 0
 */
struct join_plan {
	u32 drop;
	u32 replaces;
};

/* @g: the members, as the leader has just listed them */
struct join_plan join_plan(const struct pool_volume *v, const struct sight_group *g, u32 self);

#endif /* RAFTBLK_TOOL_CHORES_H */
