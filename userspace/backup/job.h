/* SPDX-License-Identifier: GPL-2.0 */
/* One backup, from the snapshot to its removal. */
#ifndef RAFTBLK_TOOL_BACKUP_JOB_H
#define RAFTBLK_TOOL_BACKUP_JOB_H

#include "chain.h"
#include "source.h"

/*
 * Write the next file of @chain, or to the standard output if that is NULL.  Return EXIT_OK or an
 * exit code.  The signals that end a program stay blocked, so that the caller can clean up.
 */
int job_run(struct source *source, const struct chain *chain);

#endif /* RAFTBLK_TOOL_BACKUP_JOB_H */
