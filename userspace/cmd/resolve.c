// SPDX-License-Identifier: GPL-2.0
/* From the words of a command line to its target, and to the verb's function for that kind. */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "../pool/local/pool.h"
#include "verbs.h"

/* Has @text the form "VOL/3"?  Then copy VOL to @volume. */
static bool names_shard(const char *text, char volume[RAFTBLK_NAME_LEN])
{
	const char *number = pooled_split(text, volume);
	char *end;

	return number && *number >= '1' && *number <= '9' &&
	       strtoul(number, &end, 10) <= RAFTBLK_MAX_SHARDS && !*end && access(text, F_OK);
}

static int refuse_number(struct target *t, const char *text, const char *before)
{
	struct in_addr ip;

	if (!target_connect(t, true) && member_is_pool(t->nl, before))
		return fail(EXIT_USAGE, "'%s': a volume in a pool cannot have a number from 1 to %u as its "
			    "name", text, RAFTBLK_MAX_SHARDS);
	if (inet_pton(AF_INET, before, &ip) == 1)
		return fail(EXIT_USAGE, "'%s' is an address with a prefix length; give only %s", text, before);
	return fail(EXIT_USAGE, "'%s' is neither a volume's name nor a device. A volume with shards is "
		    "handled as a whole; name it as '%s'", text, before);
}

static int refuse_shards(struct target *t, const struct args *a)
{
	char volume[RAFTBLK_NAME_LEN];

	for (int i = 0; i < a->nr_pos && strstr(a->verb->args, "NAME"); i++)
		if (names_shard(a->pos[i], volume))
			return refuse_number(t, a->pos[i], volume);
	return EXIT_OK;
}

/* Write the name of the only volume in @all to @name. */
static int only_name(struct nl_volume *all, char *name, size_t size)
{
	char names[256] = "";

	list_for_each(vol, all) {
		snprintf(name, size, "%s", vol->name);
		text_add(names, sizeof(names), "%s%s", vol != all ? ", " : "", name);
	}
	if (list_count(all) == 1)
		return EXIT_OK;
	return names[0] ? fail(EXIT_USAGE, "name the volume; these are up: %s", names) :
	       fail(REFUSED(NOT_UP), "no volume is up on this machine; 'raftblk up' starts those on its "
		    "disks");
}

/* If the user left out the volume's name, put that of the only volume into its place. */
static int add_name(struct target *t, struct args *a)
{
	int ret, at = a->verb->unnamed ? a->verb->unnamed(a) : -1;
	struct nl_volume *all __put = NULL;

	if (at < 0)
		return EXIT_OK;
	ret = target_connect(t, false) ?: nl_show(t->nl, NULL, &all) ?:
	      only_name(all, a->name, sizeof(a->name));
	memmove(&a->pos[at + 1], &a->pos[at], (a->nr_pos - at) * sizeof(a->pos[0]));
	a->pos[at] = a->name;
	a->nr_pos++;
	return ret;
}

/* Which argument is the volume?  Some verbs have an action before it. */
static int name_at(const struct args *a)
{
	const char *args = a->verb->args, *name = strstr(args, "NAME");
	int at = name && memchr(args, ' ', name - args) && a->nr_pos > 1;

	return name && at < a->nr_pos ? at : -1;
}

static bool lists_members(const struct args *a)
{
	return !strcmp(a->verb->name, "member") && !strcmp(a->pos[0], "list");
}

void target_set_name(struct target *t, const char *text)
{
	const char *volume = pooled_split(text, t->pool_name);

	if (!volume)
		t->pool_name[0] = 0;
	t->kind = volume ? TARGET_POOLED : TARGET_OTHER;
	t->typed = text;
	t->name = t->group.root = volume ?: text;
}

/* Find out what is up under that name.  Say nothing yet, because usage errors come first. */
static void look_up(struct target *t)
{
	bool connected = !target_connect(t, true);
	struct nl_volume *vol = NULL;

	if (connected && t->pool_name[0] && member_is_pool(t->nl, t->pool_name)) {
		t->vol = pooled_find(t->nl, t->pool_name, t->name, false);
		t->group.pool = t->pool_name;
		t->group.minor = or_zero(t->vol, minor);
		return;
	}
	/* A slash is then a part of a path. */
	t->name = t->group.root = t->typed;
	if (connected)
		nl_get_group(t->nl, &t->group, &vol);
	target_set_state(t, vol);
	snprintf(t->pool_name, sizeof(t->pool_name), "%s", vol ? vol->pool : "");
}

/* @advice: NULL, or a sentence for a user who has named a volume in place of its pool */
static int check_kind(const struct target *t, enum verb_pools how, const char *advice)
{
	if (how == POOLS_ROOT_ONLY && t->kind == TARGET_POOLED)
		return fail(EXIT_USAGE, "'%s' is a volume in a pool, and this command is for the pool as a "
			    "whole; name it as '%s'%s", t->typed, t->pool_name,
			    advice ? FORMAT(". %s", advice) : "");
	if (how == POOLS_VOLUMES_ONLY && t->kind == TARGET_POOL)
		return fail(EXIT_USAGE, "'%s' is a pool; name one of its volumes, as in '%s/NAME'", t->typed,
			    t->vol->name);
	if (t->kind != TARGET_POOLED || t->vol)
		return EXIT_OK;
	return pooled_check_name(t->typed, EXIT_ERROR) ?:
	       fail(REFUSED(NOT_UP), "%s is not up on this machine; run 'raftblk attach %s' first. "
		    "'raftblk status %s' lists the volumes", t->typed, t->typed, t->pool_name);
}

static int resolve(struct target *t, struct args *a)
{
	enum verb_pools how = lists_members(a) ? POOLS_AS_PLAIN : a->verb->pools;
	int at = name_at(a);

	if (at < 0)
		return EXIT_OK;
	if (a->verb->by_catalog && a->verb->by_catalog(a))
		how = POOLS_BY_NAME;
	target_set_name(t, a->pos[at]);
	if (how == POOLS_BY_FULL_NAME || (how == POOLS_BY_NAME && t->kind == TARGET_POOLED))
		return EXIT_OK;
	look_up(t);
	/* The catalog does not know a volume by its device. */
	if (how == POOLS_BY_NAME && t->kind == TARGET_POOLED)
		t->name = strcpy(a->name, t->vol->name);
	return check_kind(t, how, a->nr_pos <= at + 1 && !a->opt[OPT_DRAIN] ? a->verb->for_pooled :
			  "Give a machine by its name, because its number in the pool may be another one");
}

int target_open_pool(struct target *t)
{
	const char *own = t->vol ? t->vol->name : t->name;

	return pooled_check_name(t->typed, EXIT_USAGE) ?: target_connect(t, false) ?:
	       pool_open(t->pool, t->nl, t->pool_name[0] ? t->pool_name : own);
}

static int run_on(struct target *t, struct args *a)
{
	const struct verb *v = a->verb;
	int ret = refuse_shards(t, a) ?: add_name(t, a) ?: resolve(t, a);

	if (!ret && v->check)
		ret = v->check(a);
	if (!ret && v->needs_up && t->kind == TARGET_OTHER)
		ret = target_require(t);
	return ret ?: (v->on[t->kind] ?: v->on[TARGET_OTHER])(t, a);
}

int verb_run(struct args *a)
{
	struct nl nl __nl_close = { };
	struct pool pool = { .nl = NULL };
	struct target t = { .nl = &nl, .pool = &pool, .any_module = a->verb->any_module };
	int ret = a->verb->run ? a->verb->run(a) : run_on(&t, a);

	if (pool.nl)
		pool_close(&pool);
	spec_put(t.vol);
	return ret;
}
