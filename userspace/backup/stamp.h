/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What this machine knows of a volume's backups, for the metrics.  These must not read the
 * directory of the backups, because that may hang.  No backup depends on a stamp.  The timers for
 * snapshots and comparisons keep their stamps here too, see pool/status/protection.h.
 */
#ifndef RAFTBLK_TOOL_BACKUP_STAMP_H
#define RAFTBLK_TOOL_BACKUP_STAMP_H

#include "label.h"

#define CLOCKS_DIFFER	3600	/* seconds, at most */

/* It has a file NAME.stamp or POOL:NAME.stamp for each volume.  Only tests change this. */
extern const char *stamp_folder;

/* The volume @name is to get a backup each @every seconds. */
void stamp_expect(const char *name, u32 every);

/* The timer leaves the volume @name out. */
void stamp_forget(const char *name);

/* This machine has a copy of the volume @uuid, and its timer has begun to see to it by @now. */
void stamp_duty(const char *name, const char *uuid, u64 now);

/* A directory has the file with this label. */
void stamp_backup(const struct label *l);

/*
 * The timer has looked at the directory.  @good: the time of the last backup that can be restored,
 * or 0.  @damage: the time now if it has found some, else 0
 */
void stamp_round(const char *name, u64 good, u64 damage);

/**
 * struct stamp_verdict - how the backups of a volume are, for a machine that has a copy
 * @is_expected: a timer here has come by for this name
 * @is_known: it has done so for this very volume, with a copy
 * @is_overdue: two periods have passed without one
 * @time: of the last one that can be restored, or 0
 * @trouble: NULL, or a few words
 */
struct stamp_verdict {
	bool is_expected;
	bool is_known;
	bool is_overdue;
	u64 time;
	const char *trouble;
};

/* @last: 0, or a success that the stamp does not know of.  @uptime: of this machine, in seconds */
struct stamp_verdict stamp_judge(const char *name, const char *uuid, u64 last, u64 now, u64 uptime);

enum stamp_metric { STAMP_TIME, STAMP_EVERY, STAMP_DAMAGE, STAMP_METRICS };

void stamp_describe(enum stamp_metric metric);

/* Print the sample of @volume, if it has one.  @uuid: of @pool, or of @volume if @pool is NULL */
void stamp_print(enum stamp_metric metric, const char *pool, const char *uuid, const char *volume);

#endif /* RAFTBLK_TOOL_BACKUP_STAMP_H */
