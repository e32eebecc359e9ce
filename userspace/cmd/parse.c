// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/pooled.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "parse.h"

int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr)
{
	const char *why = address_parse(text, addr);

	if (why)
		return fail(EXIT_USAGE, "%s '%s': %s", what, text, why);
	return EXIT_OK;
}

int member_parse_node(const char *volume, enum node_kinds kinds, const char *text, u32 *id)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl;
	int ret;

	if (node_is_id(text))
		return node_parse_id(text, id);
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	ret = nl_show(&nl, volume, &vol);
	if (!ret)
		ret = node_find(vol, kinds, text, id);
	nl_close(&nl);
	return ret;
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

static int refuse_number(const char *text, const char *before)
{
	struct in_addr ip;
	struct nl nl;
	bool is_pool = !nl_open(&nl, true) && member_is_pool(&nl, before);

	nl_close(&nl);
	if (is_pool)
		return fail(EXIT_USAGE, "'%s': a volume in a pool cannot have a number from 1 to %u as its "
			    "name", text, RAFTBLK_MAX_SHARDS);
	if (inet_pton(AF_INET, before, &ip) == 1)
		return fail(EXIT_USAGE, "'%s' is an address with a prefix length; give only %s", text, before);
	return fail(EXIT_USAGE, "'%s' is neither a volume's name nor a device. A volume with shards is "
		    "handled as a whole; name it as '%s'", text, before);
}

int member_refuse_shards(const struct args *a)
{
	char volume[RAFTBLK_NAME_LEN];

	for (int i = 0; i < a->nr_pos && strstr(a->verb->args, "NAME"); i++)
		if (shard_parse(a->pos[i], volume) && !name_problem(volume) &&
		    access(a->pos[i], F_OK))
			return refuse_number(a->pos[i], volume);
	return EXIT_OK;
}

int member_add_name(struct args *a)
{
	int at = a->verb->unnamed ? a->verb->unnamed(a) : -1;
	static char name[RAFTBLK_NAME_LEN];
	struct nl_volume *all __put = NULL;
	struct nl nl;
	int ret;

	if (at < 0)
		return EXIT_OK;
	ret = a->verb->any_module ? nl_open_any(&nl, false) : nl_open(&nl, false);
	if (ret)
		return ret;
	ret = nl_show(&nl, NULL, &all);
	if (!ret)
		ret = only_name(all, name, sizeof(name));
	nl_close(&nl);
	memmove(&a->pos[at + 1], &a->pos[at], (a->nr_pos - at) * sizeof(a->pos[0]));
	a->pos[at] = name;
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

static int follow_pool(struct nl *nl, struct args *a, int at)
{
	char pool[RAFTBLK_NAME_LEN];
	const char *given = a->pos[at], *name = pooled_split(given, pool);
	bool pooled = name && member_is_pool(nl, pool);
	struct nl_volume *vol __put = pooled ? pooled_find(nl, pool, name, false) :
					       volume_or_empty(nl, given);
	enum verb_pools how = lists_members(a) ? POOLS_AS_PLAIN : a->verb->pools;

	if (how == POOLS_ROOT_ONLY && (pooled || vol->has.pool))
		return fail(EXIT_USAGE, "'%s' is a volume in a pool, and this command is for the pool as a "
			    "whole; name it as '%s'%s", given, pooled ? pool : vol->pool,
			    a->nr_pos > at + 1 || a->opt[OPT_DRAIN] ? ". Give a machine by its name, because "
			    "its number in the pool may be another one" : "");
	if (how == POOLS_VOLUMES_ONLY && !pooled && vol->is_pool)
		return fail(EXIT_USAGE, "'%s' is a pool; name one of its volumes, as in '%s/NAME'", given,
			    vol->name);
	if (pooled && pooled_check_name(given, EXIT_ERROR))
		return EXIT_ERROR;
	if (pooled && !vol)
		return fail(REFUSED(NOT_UP), "%s is not up on this machine; run 'raftblk attach %s' first. "
			    "'raftblk status %s' lists the volumes", given, given, pool);
	if (pooled) {
		a->pos[at] = name;
		nl_pin_name(name, vol->minor);
	}
	return EXIT_OK;
}

int member_follow_pools(struct args *a)
{
	int ret, at = name_at(a);
	struct nl nl;

	if (at < 0 || a->verb->pools == POOLS_OWN_WAY ||
	    (a->verb->pools == POOLS_AS_PLAIN && !strchr(a->pos[at], '/')) || nl_open(&nl, true))
		return EXIT_OK;
	ret = follow_pool(&nl, a, at);
	nl_close(&nl);
	return ret;
}

enum down_mode parse_down_mode(const struct args *a)
{
	return a->opt[OPT_FORCE] ? DOWN_FORCE : a->opt[OPT_UNMOUNT] ? DOWN_UNMOUNT : DOWN_IF_UNUSED;
}
