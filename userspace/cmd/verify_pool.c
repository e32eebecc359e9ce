// SPDX-License-Identifier: GPL-2.0
/* verify for a pool.  Each machine compares what it leads, so all of them together compare all. */
#include <stdio.h>

#include "../lib/error.h"
#include "../module/command.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "../pool/pool.h"
#include "verify.h"

void verify_prefer_copy(struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = volume_or_empty(nl, name), *copy __put = NULL;

	if (vol->has.pool)
		copy = pooled_find(nl, vol->pool, vol->name, true);
	if (copy)
		nl_pin_name(name, copy->minor);
}

static bool is_wanted(struct nl_volume *vol, const struct args *a)
{
	return !member_is_client(vol) &&
	       (a->opt[OPT_STOP] ? vol->verify.running : vol->leader == vol->node_id);
}

static int verify_group(struct pool *p, const struct args *a, struct nl_volume *vol)
{
	char which[MEMBER_DEVICE];

	if (vol->is_pool)
		printf("The catalog of %s:\n", p->name);
	else
		printf("%s/%s:\n", p->name, vol->name);
	fflush(stdout);
	member_which(vol, which);
	if (list_count(vol->members) > 1 || a->opt[OPT_STOP])
		return verify_members(p->nl, a, which, 0);
	/* A single copy is no failure of the whole run.  The module says what it checks then. */
	if (nl_verify(p->nl, which, false, 0))
		puts(p->nl->error);
	return EXIT_OK;
}

int verify_pool(struct nl *nl, const struct args *a, const char *name)
{
	struct pool p;
	int ret;

	if (a->opt[OPT_JSON])
		return fail(EXIT_USAGE, "--json is for one volume; name it as '%s/NAME'", name);
	ret = pool_open(&p, nl, name) ?: pool_look_at_volumes(&p);
	if (!ret && is_wanted(p.root, a))
		ret = verify_group(&p, a, p.root);
	list_for_each(vol, p.up)
		if (pool_has(&p, vol) && is_wanted(vol, a) && !verify_is_interrupted())
			ret = verify_group(&p, a, vol) ?: ret;
	if (!a->opt[OPT_IF_LEADER] && !a->opt[OPT_STOP])
		printf("What other machines lead was not compared; run this command on each of them.\n");
	pool_close(&p);
	return verify_is_interrupted() ? EXIT_ERROR : ret;
}
