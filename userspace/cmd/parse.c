// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/retention.h"
#include "../lib/text.h"
#include "../module/node.h"
#include "../module/pooled.h"
#include "parse.h"

enum down_mode parse_down_mode(const struct args *a)
{
	return a->opt[OPT_FORCE] ? DOWN_FORCE : a->opt[OPT_UNMOUNT] ? DOWN_UNMOUNT : DOWN_IF_UNUSED;
}

int check_node(const char *text)
{
	u32 id;

	return text && node_is_id(text) ? node_parse_id(text, &id) : EXIT_OK;
}

int parse_snapshot(const char *text, char pool[RAFTBLK_NAME_LEN], struct pool_snapshot *snap)
{
	const char *volume = pooled_split(text, pool), *at = volume ? strchr(volume, '@') : NULL;
	char name[RAFTBLK_NAME_LEN + 1];
	const char *why;

	if (!at)
		return fail(EXIT_USAGE, "'%s' names no snapshot; write POOL/NAME@SNAP, as in tank/db@monday%s",
			    text, volume ? "" : ". Only the volumes of a pool have snapshots");
	snprintf(name, sizeof(name), "%.*s", (int)(at - volume), volume);
	why = name_problem(name) ?: snapshot_name_problem(at + 1);
	if (why)
		return fail(EXIT_USAGE, "'%s': %s", text, why);
	*snap = (struct pool_snapshot){ .series = 0 };
	strcpy(snap->volume, name);
	strcpy(snap->name, at + 1);
	return EXIT_OK;
}

int parse_snapshot_in(const struct pool *p, const char *text, struct pool_snapshot *snap)
{
	char pool[RAFTBLK_NAME_LEN];

	return parse_snapshot(text, pool, snap) ?: !strcmp(pool, p->name) ? EXIT_OK :
	       fail(EXIT_USAGE, "%s is not in the pool '%s', and one command works in one pool", text,
		    p->name);
}

static int parse_rule(char *rule, u32 most, struct retention *keep)
{
	static const struct { const char *name; } kinds[PERIODS] = {
		[HOURLY] = { "hourly" }, [DAILY] = { "daily" }, [WEEKLY] = { "weekly" },
		[MONTHLY] = { "monthly" },
	};
	const char *name = strchr(rule, '=') ? strsep(&rule, "=") : NULL;
	u32 *count = &keep->last;

	if (name && !find_named(kinds, name))
		return fail(EXIT_USAGE, "--keep knows hourly, daily, weekly and monthly, not '%s'", name);
	if (name)
		count = &keep->periods[find_named(kinds, name) - kinds];
	if (*count)
		return fail(EXIT_USAGE, "--keep has %s twice", name ?: "a plain number");
	*count = args_count(name ? FORMAT("%s in --keep", name) : "--keep", rule, most);
	return *count ? EXIT_OK : EXIT_USAGE;
}

int parse_keep(const char *text, u32 most, struct retention *keep)
{
	char *rest = text ? strdupa(text) : NULL;
	int ret = EXIT_OK;

	*keep = (struct retention){ .text = text };
	while (rest && !ret)
		ret = parse_rule(strsep(&rest, ","), most, keep);
	return ret;
}

int parse_every(const char *text, u32 *seconds)
{
	u32 ms;

	if (!duration_has_unit(text) || parse_duration(text, &ms) || ms < 1000)
		return fail(EXIT_USAGE, "--every takes a time from 1s to 7w, such as 6h or 1d, not '%s'", text);
	*seconds = ms / 1000;
	return EXIT_OK;
}
