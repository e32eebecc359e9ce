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
 * Parse the value of --token into @t, and overwrite it.  Do this first, because all users can read
 * the arguments of a process.  Both return EXIT_OK or an exit code.
 */
int token_hide(const struct args *a, enum token_kind kind, struct token *t);

/* When the other arguments are checked: refuse that value if it was wrong, or read the token. */
int token_take(const struct args *a, enum token_kind kind, struct token *t);

#endif /* RAFTBLK_TOOL_GIVEN_TOKEN_H */
