/* SPDX-License-Identifier: GPL-2.0 */
/* What the user asks of a backup. */
#ifndef RAFTBLK_TOOL_BACKUP_OPTIONS_H
#define RAFTBLK_TOOL_BACKUP_OPTIONS_H

#include "../lib/retention.h"

/**
 * struct backup_options - see 'raftblk help backup'
 * @dir: NULL for the standard output
 * @parent: for a whole pool, the directory that @dir is in; else NULL
 * @before: for a whole pool, the UUID that the volume had before its last rollback; or NULL
 * @every: in seconds; 0 without that option
 */
struct backup_options {
	const char *dir;
	const char *parent;
	const char *before;
	bool full;
	bool force;
	bool dry_run;
	struct retention keep;
	u32 every;
};

#endif /* RAFTBLK_TOOL_BACKUP_OPTIONS_H */
