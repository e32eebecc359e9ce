/* SPDX-License-Identifier: GPL-2.0 */
/* What the user asks of a backup. */
#ifndef RAFTBLK_TOOL_BACKUP_OPTIONS_H
#define RAFTBLK_TOOL_BACKUP_OPTIONS_H

#include "../../kernel/core/base/port.h"

/**
 * struct backup_options - see 'raftblk help backup'
 * @dir: NULL for the standard output
 * @keep, @every: 0 without that option.  @every is in seconds
 */
struct backup_options {
	const char *dir;
	bool full;
	bool force;
	u32 keep;
	u32 every;
};

#endif /* RAFTBLK_TOOL_BACKUP_OPTIONS_H */
