/* SPDX-License-Identifier: GPL-2.0 */
/* Error messages and exit codes. */
#ifndef RAFTBLK_TOOL_ERROR_H
#define RAFTBLK_TOOL_ERROR_H

#include "../../kernel/core/base/port.h"
#include "../../kernel/uapi/raftblk.h"

/* Where the packages put Documentation */
#define DOCUMENTS	"/usr/share/doc/raftblk-utils/Documentation"

/* Exit codes; part of the interface, listed in the man page */
enum exit_code {
	EXIT_OK = 0,
	EXIT_ERROR = 1,		/* refused, or something failed */
	EXIT_USAGE = 2,		/* the command line is wrong */
	EXIT_PERM = 3,		/* not permitted */
	EXIT_TIMEOUT = 4,	/* no answer in time */
	EXIT_NO_MODULE = 5,	/* the kernel module is not loaded */
	EXIT_NO_ADDRESS = 6,	/* this machine lacks the member's address, or it is in use */
	EXIT_NO_LOG = 7,	/* the member's log device is missing, or not there yet */
	EXIT_LOCK_LOST = 8,	/* lock: the command was killed, because the lock was lost */
	EXIT_LOCKS_FULL = 9,	/* lock: the volume has no room for another lock */
	/* status: how the worst volume is, see health.h */
	EXIT_CATCHING_UP = 10,
	EXIT_DEGRADED = 11,
	EXIT_ELECTING = 12,
	EXIT_STOPPED = 13,
	EXIT_FAULT = 14,
};

/* For fail(): an exit code together with the cause that --json prints. */
#define with_cause(code, cause)	((code) | (cause) << 8)
#define REFUSED(cause)		with_cause(EXIT_ERROR, RAFTBLK_REFUSAL_##cause)

/* Print "raftblk VERB: message" on stderr.  Returns the exit @code, so it can end a function. */
int fail(int code, const char *fmt, ...) __printf(2, 3);
extern const char *fail_verb;

/* The beginning of the last such message, for a daemon that has to pass it on. */
#define FAIL_LAST	400
extern char fail_last[FAIL_LAST];

/* Further lines of that message have shown its @cause. */
void fail_set_cause(enum raftblk_refusal cause);

/* The cause of the last message, or else the one that the exit @code stands for. */
enum raftblk_refusal fail_cause(int code);

/* Exit code for an errno. */
int code_of(int err);

/* Allocate zeroed memory, or abort. */
void *zalloc(size_t bytes);

/* Free a pointer at the end of its scope. */
#define __free	__attribute__((cleanup(free_variable)))
void free_variable(void *pointer);

#endif /* RAFTBLK_TOOL_ERROR_H */
