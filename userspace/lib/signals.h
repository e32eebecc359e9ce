/* SPDX-License-Identifier: GPL-2.0 */
/* The signals that ask a program to end. */
#ifndef RAFTBLK_TOOL_SIGNALS_H
#define RAFTBLK_TOOL_SIGNALS_H

#include <signal.h>
#include <stdbool.h>

/* Put them off, until the mask @before is set again. */
void signals_defer(sigset_t *before);

/* Has one of them come since?  One that is ignored does not count. */
bool signals_are_pending(void);

/* The same, but only for those that the mask @before lets through. */
bool signals_would_end(const sigset_t *before);

/*
 * While they are put off: run @work in a child with the mask @before, and pass them on to it.  So
 * the work can be ended at any point, and the caller cleans up.
 * Return its exit code; -EINTR if a signal has ended it; another -errno if it cannot be started.
 */
int signals_run_child(int (*work)(void *data), void *data, const sigset_t *before);

#endif /* RAFTBLK_TOOL_SIGNALS_H */
