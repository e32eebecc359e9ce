// SPDX-License-Identifier: GPL-2.0
/* What the verbs for pools have in common. */
#include <string.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "../pool/admin.h"
#include "pools.h"

bool names_pooled(const struct args *a)
{
	char pool[RAFTBLK_NAME_LEN];

	return a->nr_pos && pooled_split(a->pos[0], pool);
}

bool names_pool(const struct args *a)
{
	struct nl nl;
	bool is;

	if (!a->nr_pos || nl_open(&nl, true))
		return false;
	is = member_is_pool(&nl, a->pos[0]);
	nl_close(&nl);
	return is;
}

int pool_run_on(const char *text, const struct args *a, pool_verb *fn, void *arg)
{
	char name[RAFTBLK_NAME_LEN];
	const char *volume = pooled_split(text, name);
	struct pool p;
	struct nl nl;
	int ret = pooled_check_name(text, EXIT_USAGE) ?: nl_open(&nl, false);

	if (ret)
		return ret;
	ret = pool_open(&p, &nl, volume ? name : text) ?: fn(&p, volume, a, arg);
	pool_close(&p);
	nl_close(&nl);
	return ret;
}

int pool_run(const struct args *a, pool_verb *fn, void *arg)
{
	return pool_run_on(a->pos[0], a, fn, arg);
}

#define REPLACE_AFTER_MIN_MS	10000

int pool_parse_replace_after(const char *text, u64 *ms)
{
	u32 given;

	*ms = REPLACE_NEVER;
	if (!strcmp(text, "never"))
		return EXIT_OK;
	if (!duration_has_unit(text) || parse_duration(text, &given) ||
	    given < REPLACE_AFTER_MIN_MS)
		return fail(EXIT_USAGE, "replace-after is 'never', or a time from 10s to 49 days, such as "
			    "30min or 2h; not '%s'", text);
	*ms = given;
	return EXIT_OK;
}

int named_prepare_removal(struct nl *nl, const char *name, u32 id)
{
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: pool_prepare_removal(&p, id);

	pool_close(&p);
	return ret;
}

int named_set_replace_after(struct nl *nl, const char *name, u64 ms)
{
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: pool_set_replace_after(&p, ms);

	pool_close(&p);
	return ret;
}
