/* SPDX-License-Identifier: GPL-2.0 */
/* One backup, from the snapshot to its removal. */
#ifndef RAFTBLK_TOOL_BACKUP_JOB_H
#define RAFTBLK_TOOL_BACKUP_JOB_H

#include "options.h"
#include "source.h"

/* Return EXIT_OK or an exit code. */
int job_run(struct source *source, const struct backup_options *options);

#endif /* RAFTBLK_TOOL_BACKUP_JOB_H */
