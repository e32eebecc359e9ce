// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "error.h"
#include "terminal.h"

const char *fail_verb;
char fail_last[FAIL_LAST];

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
	return code;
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
