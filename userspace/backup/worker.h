/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The process that touches the target of a backup.  The target may block it for ever, so it holds
 * neither the snapshot nor its lock.  It takes one step at a time, when it is told to.
 */
#ifndef RAFTBLK_TOOL_BACKUP_WORKER_H
#define RAFTBLK_TOOL_BACKUP_WORKER_H

#include "chain.h"
#include "snapshot.h"

#define EXIT_AGAIN	100	/* of STEP_COPY: nothing was written, and a new snapshot may do */

enum step {
	STEP_OPEN,		/* lock the directory, and check its chain; or EXIT_NOT_DUE */
	STEP_COPY,		/* judge the snapshot, and write the file */
	STEP_PUBLISH,		/* give the file its name */
	STEP_PRUNE,		/* for --keep: delete old chains */
};

/* The caller sets the fields up to @options. */
struct worker {
	struct source *source;
	const struct backup_options *options;

	pid_t pid;
	int socket;
};

/*
 * Return EXIT_OK or an exit code.  After EXIT_OK, only the worker has the standard output, unless
 * more volumes follow.
 */
int worker_start(struct worker *w);

/* @snapshot: for STEP_COPY, its path */
void worker_begin(const struct worker *w, enum step step, const char *snapshot);

/* Wait a moment.  Return whether the step has ended, and then its exit code in @ret. */
bool worker_poll(struct worker *w, int *ret);

/* Make it remove what has no name yet, and end.  If the target blocks it, leave it behind. */
void worker_stop(struct worker *w);

#endif /* RAFTBLK_TOOL_BACKUP_WORKER_H */
