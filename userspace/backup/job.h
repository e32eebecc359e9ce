/* SPDX-License-Identifier: GPL-2.0 */
/* One backup, from the snapshot to its removal. */
#ifndef RAFTBLK_TOOL_BACKUP_JOB_H
#define RAFTBLK_TOOL_BACKUP_JOB_H

#include "source.h"

/*
 * Write the next file in the directory @dir, or to the standard output if that is NULL.  @full:
 * begin a new chain.  Return EXIT_OK or an exit code.
 */
int job_run(struct source *source, const char *dir, bool full);

#endif /* RAFTBLK_TOOL_BACKUP_JOB_H */
