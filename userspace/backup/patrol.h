/* SPDX-License-Identifier: GPL-2.0 */
/* The timer's round through a directory, in which it reads the files whose turn has come. */
#ifndef RAFTBLK_TOOL_BACKUP_PATROL_H
#define RAFTBLK_TOOL_BACKUP_PATROL_H

#include "chain.h"

/*
 * Follows chain_open() for the volume @name.  Report damage, bring the stamp up to date, and make a
 * full backup due if the newest one cannot be restored.  Return EXIT_OK, also after damage, or an
 * exit code.
 */
int patrol_run(struct chain *c, const char *name, u64 now);

#endif /* RAFTBLK_TOOL_BACKUP_PATROL_H */
