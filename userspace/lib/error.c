// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "error.h"
#include "terminal.h"

const char *fail_verb;
char fail_last[FAIL_LAST];
static enum raftblk_refusal last_cause;

int fail(int code, const char *fmt, ...)
{
	va_list ap;

	progress_end();
	fprintf(stderr, "raftblk%s%s: ", fail_verb ? " " : "", fail_verb ? fail_verb : "");
	va_start(ap, fmt);
	vfprintf(stderr, fmt, ap);
	va_end(ap);
	va_start(ap, fmt);
	vsnprintf(fail_last, sizeof(fail_last), fmt, ap);
	va_end(ap);
	fputc('\n', stderr);
	last_cause = code < 0 ? 0 : code >> 8;
	return code < 0 ? code : code & 0xff;
}

void fail_set_cause(enum raftblk_refusal cause)
{
	last_cause = cause;
}

enum raftblk_refusal fail_cause(int code)
{
	static const enum raftblk_refusal of_code[] = {
		[EXIT_USAGE] = RAFTBLK_REFUSAL_INVALID,
		[EXIT_PERM] = RAFTBLK_REFUSAL_NOT_PERMITTED,
		[EXIT_TIMEOUT] = RAFTBLK_REFUSAL_TIMED_OUT,
		[EXIT_NO_MODULE] = RAFTBLK_REFUSAL_NO_MODULE,
		[EXIT_LOCKS_FULL] = RAFTBLK_REFUSAL_NO_ROOM,
	};

	return last_cause ?: ((size_t)code < ARRAY_SIZE(of_code) ? of_code[code] : 0) ?:
	       RAFTBLK_REFUSAL_FAILED;
}

int code_of(int err)
{
	switch (err) {
	case 0:
		return EXIT_OK;
	case EPERM:
	case EACCES:
		return EXIT_PERM;
	case ETIMEDOUT:
		return EXIT_TIMEOUT;
	case EADDRNOTAVAIL:
		return EXIT_NO_ADDRESS;
	default:
		return EXIT_ERROR;
	}
}

void *zalloc(size_t bytes)
{
	void *p = calloc(1, bytes);

	if (!p)
		abort();
	return p;
}

void free_variable(void *pointer)
{
	free(*(void **)pointer);
}
