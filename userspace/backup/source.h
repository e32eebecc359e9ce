/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What a backup is taken from: a running member, or a snapshot in a pool.  The functions that
 * return an int return EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_BACKUP_SOURCE_H
#define RAFTBLK_TOOL_BACKUP_SOURCE_H

#include <sys/types.h>

#include "../lvm/lv.h"
#include "../module/nl.h"
#include "../module/pooled.h"
#include "../module/target.h"
#include "rules.h"

/* See struct pool_snapshot.  @time: in seconds */
struct source_snapshot {
	char name[RAFTBLK_NAME_LEN];
	struct raftblk_point end;
	u64 time;
	struct lv lv;
};

/**
 * struct source - this machine's copy of a volume
 * @name: "POOL/NAME" in a pool
 * @path, @rdev: its disk.  For a snapshot, that of the pool's root, and 0
 * @snapshot: zeros for a running member
 * @before, @after: what it said when source_check() and source_judge() last asked
 */
struct source {
	struct nl *nl;
	const struct target *target;
	char name[POOLED_NAME];
	char uuid[37];
	char path[RAFTBLK_PATH_LEN];
	dev_t rdev;
	struct source_snapshot snapshot;
	struct standing before;
	struct standing after;
};

static inline bool source_is_snapshot(const struct source *s)
{
	return s->snapshot.name[0];
}

/* Is this machine only a client or a witness of the volume, or in its pool without a copy? */
bool source_is_elsewhere(const struct target *t);

/* Find the copy, and refuse a kind that cannot be backed up. */
int source_find(struct source *s, const struct target *t);

/* The same if the caller has found the copy @vol. */
int source_take(struct source *s, const struct target *t, struct nl_volume *vol);

/*
 * Wait until a member has each write that has completed by now.  Refuse if its data is not whole.
 * @force: lost blocks do not count
 */
int source_check(struct source *s, bool force);

/* Wait for a ruling other than RULING_NOT_YET about a snapshot whose log ends at @end. */
int source_judge(struct source *s, struct raftblk_point end, enum ruling *ruling);

/* Refuse because the copy has this @flaw, see rules_flaw(). */
int source_refuse(const struct source *s, const char *flaw);

#endif /* RAFTBLK_TOOL_BACKUP_SOURCE_H */
