// SPDX-License-Identifier: GPL-2.0
/* token, key: inviting a machine, and showing and changing the keys of a volume. */
#include <stdio.h>
#include <string.h>

#include "../cluster/keys.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "args.h"
#include "verbs.h"

#define ONCE_SECONDS	(24 * 3600)	/* join zeroes the disk before it uses the token up */

/* A number without a unit means seconds here, because no token is of use for milliseconds. */
static int parse_expires(const char *text, u32 *seconds)
{
	u32 ms;

	if (parse_seconds(text, &ms) || ms < 1000)
		return fail(EXIT_USAGE, "--expires '%s': give a time from 1s to 49d, such as 10m or 2h",
			    text);
	*seconds = DIV_ROUND_UP((u64)ms, 1000);
	return EXIT_OK;
}

static int run_token(struct target *t, const struct args *a)
{
	u32 seconds = a->opt[OPT_ONCE] ? ONCE_SECONDS : 0;
	char text[TOKEN_TEXT];
	struct token token;
	int ret = a->opt[OPT_EXPIRES] ? parse_expires(a->opt[OPT_EXPIRES], &seconds) : EXIT_OK;

	ret = ret ?: target_require(t);
	if (ret)
		return ret;
	ret = seconds ? keys_new_token(t, seconds, a->opt[OPT_ONCE], &token) :
			keys_plain_token(t, &token);
	if (!ret) {
		puts(token_format(&token, TOKEN_JOIN, text));
		token_warn();
	}
	explicit_bzero(&token, sizeof(token));
	explicit_bzero(text, sizeof(text));
	return ret;
}

static int run_key(struct target *t, const struct args *a)
{
	bool rotate = !strcmp(a->pos[0], "rotate");
	int ret;

	if (!rotate && strcmp(a->pos[0], "list"))
		return fail(EXIT_USAGE, "unknown action '%s'; try list or rotate", a->pos[0]);
	ret = target_require(t) ?: rotate ? keys_rotate(t) : keys_list(t);
	if (!ret && rotate)
		printf("%s has a new secret, and all of its tokens have ended\n", a->pos[1]);
	return ret;
}

static int unnamed_key(const struct args *a)
{
	return a->nr_pos == 1 && (!strcmp(a->pos[0], "list") || !strcmp(a->pos[0], "rotate")) ?
	       1 : -1;
}

static const struct opt token_opts[] = {
	{ OPT_ONCE, "once", NULL, "make a token for one join; it lasts 24 hours by default", FOR_ALL },
	{ OPT_EXPIRES, "expires", "TIME",
	  "make a token that lasts this long, as in 10m or 2h; 49 days at most", FOR_ALL },
	OPT_END
};

const struct verb token_verb = {
	.name = "token", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "print what another machine needs to join",
	.opts = token_opts, .on = { run_token }, .unnamed = args_first_missing,
	.pools = POOLS_ROOT_ONLY,
	.help =
	"Prints a token. Anybody who has it can join the volume, and then read all of it and\n"
	"change its members. Keep it like a password.\n"
	"\n"
	"Without options, the token serves any number of joins and does not expire. The\n"
	"options make a new token each time, which takes a majority. All tokens end when a\n"
	"member is removed or replaced, and with 'raftblk key rotate'. A TIME without a unit\n"
	"is in seconds.\n"
	"\n"
	"Example: raftblk token tank --once | ssh n2 raftblk join 10.0.0.1 --vg vg \\\n"
	"             --addr 10.0.0.2 --token-file -",
};

const struct verb key_verb = {
	.name = "key", .args = "list|rotate [NAME]", .min = 1, .max = 2,
	.summary = "show the members' keys, or change the volume's secret",
	.on = { run_key }, .unnamed = unnamed_key,
	.pools = POOLS_ROOT_ONLY,
	.help =
	"list NAME      show how the public key of each member begins, and when tokens end\n"
	"rotate NAME    make a new secret, and end all tokens\n"
	"\n"
	"Rotate if a token has got into the wrong hands. I/O goes on, and members may be\n"
	"away. Removing or replacing a member does the same by itself. A member keeps its own\n"
	"key, so if somebody has a copy of its disk, replace the member.\n"
	"\n"
	"Example: raftblk key rotate vol0",
};
