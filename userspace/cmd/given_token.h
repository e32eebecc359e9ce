/* SPDX-License-Identifier: GPL-2.0 */
/* The ways in which a user gives a token: as an option, in a file, or on standard input. */
#ifndef RAFTBLK_TOOL_GIVEN_TOKEN_H
#define RAFTBLK_TOOL_GIVEN_TOKEN_H

#include "../lib/token.h"
#include "args.h"

#define OPT_DEF_TOKEN \
	{ OPT_TOKEN, "token", "TOKEN", \
	  "the token; other users of this machine can see it for a moment", FOR_ALL }
#define OPT_DEF_TOKEN_FILE \
	{ OPT_TOKEN_FILE, "token-file", "FILE", "read the token from FILE; - is standard input", FOR_ALL }

/*
 * Move the value of --token to @given, which has TOKEN_INPUT bytes.  Do this first, because all
 * users can read the arguments of a process.  Erase @given.  Return EXIT_OK or an exit code.
 */
int token_hide(const struct args *a, char *given);

/* Parse @given, or read the token.  Return EXIT_OK or an exit code. */
int token_take(const struct args *a, const char *given, enum token_kind kind, struct token *t);

#endif /* RAFTBLK_TOOL_GIVEN_TOKEN_H */
