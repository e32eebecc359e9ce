// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "../lib/error.h"
#include "given_token.h"

/* What is wrong with the value of --token, or NULL */
static const char *problem;

int token_hide(const struct args *a, enum token_kind kind, struct token *t)
{
	if (!a->opt[OPT_TOKEN])
		return EXIT_OK;
	problem = token_parse(a->opt[OPT_TOKEN], kind, t);
	memset((char *)a->opt[OPT_TOKEN], 'x', strlen(a->opt[OPT_TOKEN]));
	return a->opt[OPT_TOKEN_FILE] ? fail(EXIT_USAGE, "use --token or --token-file, not both") :
					EXIT_OK;
}

/* Read a line from a file or standard input; without echo if it is a terminal. */
static const char *read_quietly(FILE *f, enum token_kind kind, struct token *t)
{
	struct termios old, quiet;
	const char *why;

	if (!isatty(fileno(f)) || tcgetattr(fileno(f), &old))
		return token_read(f, false, kind, t);
	fprintf(stderr, "token (from 'raftblk %s' on a member): ",
		kind == TOKEN_CLIENT ? "client add" : "token");
	quiet = old;
	quiet.c_lflag &= ~ECHO;
	tcsetattr(fileno(f), TCSANOW, &quiet);
	why = token_read(f, true, kind, t);
	tcsetattr(fileno(f), TCSANOW, &old);
	fputc('\n', stderr);
	return why;
}

int token_take(const struct args *a, enum token_kind kind, struct token *t)
{
	const char *why;
	FILE *f = stdin;

	if (a->opt[OPT_TOKEN])
		return problem ? fail(EXIT_USAGE, "--token: %s", problem) : EXIT_OK;
	if (a->opt[OPT_TOKEN_FILE] && strcmp(a->opt[OPT_TOKEN_FILE], "-")) {
		f = fopen(a->opt[OPT_TOKEN_FILE], "re");
		if (!f)
			return fail(code_of(errno), "%s: %m", a->opt[OPT_TOKEN_FILE]);
	}
	why = read_quietly(f, kind, t);
	if (f != stdin)
		fclose(f);
	return why ? fail(EXIT_USAGE, "%s", why) : EXIT_OK;
}
