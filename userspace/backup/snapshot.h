/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The logical volume that a backup reads: a snapshot of the member's disk, which lives as long as
 * the command.  The functions that return an int return EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_BACKUP_SNAPSHOT_H
#define RAFTBLK_TOOL_BACKUP_SNAPSHOT_H

#include "../lvm/lvm.h"
#include "source.h"

#define SNAPSHOT_THIN_PERCENT	95	/* a full thin pool would stop its members */

/**
 * struct backup_snapshot - the snapshot for a backup of @source
 * @lock: held while it may exist.  A snapshot whose lock is free was left over
 * @origin: the member's disk, or a snapshot of the pool.  That one may be deleted meanwhile
 * @lv: the snapshot.  Its size is how much old data it can hold; 0: it is thin
 */
struct backup_snapshot {
	const struct source *source;
	int lock;
	char name[LVM_NAME];
	struct lv origin;
	struct lv lv;
};

/* Find the member's disk in LVM, and remove snapshots that were left over in its group. */
int snapshot_prepare(struct backup_snapshot *s, const struct source *source);

/* Call this in the end, even if snapshot_prepare() has failed. */
void snapshot_release(struct backup_snapshot *s);

/* After a failure, there is no snapshot. */
int snapshot_make(const struct backup_snapshot *s);
int snapshot_remove(const struct backup_snapshot *s);

/* How full is the thin pool?  0: it has room.  This is cheap. */
unsigned int snapshot_pool_too_full(const struct backup_snapshot *s);

/* Refuse to go on, unless that @percent is 0. */
int snapshot_refuse_pool(const struct backup_snapshot *s, unsigned int percent);

/* The backup has failed.  If that is because the snapshot is full, say so. */
void snapshot_explain(const struct backup_snapshot *s);

#endif /* RAFTBLK_TOOL_BACKUP_SNAPSHOT_H */
