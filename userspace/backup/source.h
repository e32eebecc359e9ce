/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The running member that a backup is taken from.  The functions that return an int return EXIT_OK
 * or an exit code.
 */
#ifndef RAFTBLK_TOOL_BACKUP_SOURCE_H
#define RAFTBLK_TOOL_BACKUP_SOURCE_H

#include <sys/types.h>

#include "../module/nl.h"
#include "../module/pooled.h"
#include "../module/target.h"
#include "rules.h"

/**
 * struct source - this machine's copy of a volume
 * @name: "POOL/NAME" in a pool
 * @path, @rdev: its disk
 * @before, @after: what it said when source_check() and source_judge() last asked
 */
struct source {
	struct nl *nl;
	const struct target *target;
	char name[POOLED_NAME];
	char uuid[37];
	char path[RAFTBLK_PATH_LEN];
	dev_t rdev;
	struct standing before;
	struct standing after;
};

/* Find the copy, and refuse a kind that cannot be backed up. */
int source_find(struct source *s, const struct target *t);

/* Wait until it has each write that has completed by now.  Refuse if its data is not whole. */
int source_check(struct source *s);

/* Wait for a ruling other than RULING_NOT_YET about a snapshot whose log ends at @end. */
int source_judge(struct source *s, struct raftblk_point end, enum ruling *ruling);

/* Refuse because the copy has this @flaw, see rules_flaw(). */
int source_refuse(const struct source *s, const char *flaw);

#endif /* RAFTBLK_TOOL_BACKUP_SOURCE_H */
