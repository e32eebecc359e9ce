/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A command that may run only until a deadline.  A process of its own, the warden, starts the
 * command.  It kills the command and all its descendants when the deadline passes, or when the
 * caller dies.  So the caller may block, or be stopped, at any time.
 *
 * The caller can have only one warden.  Deadlines are in boot_ms() time.
 */
#ifndef RAFTBLK_TOOL_WARDEN_H
#define RAFTBLK_TOOL_WARDEN_H

#include "../../kernel/core/base/port.h"

enum warden_end {
	WARDEN_DONE,		/* the command and its descendants have ended by themselves */
	WARDEN_LATE,		/* they were killed, because the deadline had passed */
	WARDEN_KILLED,		/* they were killed, because somebody had killed the warden */
};

/*
 * Start @argv.  From now on, SIGHUP, SIGINT, SIGQUIT and SIGTERM go to the command instead of the
 * caller.  They and the end of the command interrupt system calls.  Return 0 or -errno.
 */
int warden_start(char *const argv[], u64 deadline);

/* Set another deadline.  That does nothing if the warden has begun to kill. */
void warden_allow(u64 deadline);

/* Has the caller got one of these signals since warden_start()? */
bool warden_was_signalled(void);

/* Wait until @until at most.  Return true if warden_finish() should be called now. */
bool warden_wait(u64 until);

/*
 * Return when nothing of the command is left.  With WARDEN_DONE, @code is its exit code as a shell
 * would give it.
 */
enum warden_end warden_finish(int *code);

#endif /* RAFTBLK_TOOL_WARDEN_H */
