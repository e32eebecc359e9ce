// SPDX-License-Identifier: GPL-2.0
/* verify for a pool.  Each machine compares what it leads, so all of them together compare all. */
#include <stdio.h>

#include "../../lib/error.h"
#include "../../module/command.h"
#include "../../module/volume.h"
#include "../local/pool.h"
#include "admin.h"

/* The period of raftblk-verify@.timer, which gives --if-leader */
#define TIMER_PERIOD	(31 * DAY_SECONDS)

static bool is_wanted(struct nl_volume *vol, const struct verify_request *q)
{
	return !member_is_client(vol) &&
	       (q->stop ? vol->verify.running : vol->leader == vol->node_id);
}

static int verify_group(struct pool *p, const struct verify_request *q, struct nl_volume *vol)
{
	if (vol->is_pool)
		printf("The catalog of %s:\n", p->name);
	else
		printf("%s/%s:\n", p->name, vol->name);
	fflush(stdout);
	if (list_count(vol->members) > 1 || q->stop)
		return verify_members(p->nl, GROUP_OF(vol), q);
	/* A single copy is no failure of the whole run.  The module says what it checks then. */
	if (nl_verify(p->nl, GROUP_OF(vol), false, 0))
		puts(p->nl->error);
	return EXIT_OK;
}

int verify_pool(struct pool *p, const struct verify_request *q)
{
	int ret = pool_look_at_volumes(p);

	/* The copies are compared even if the catalog cannot be read. */
	if (!ret && q->if_leader && !q->stop && p->root->quorum && !p->is_client)
		pool_sweep_expects(p, NULL, BY_COMPARISON, TIMER_PERIOD);
	if (!ret && is_wanted(p->root, q))
		ret = verify_group(p, q, p->root);
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && is_wanted(vol, q) && !verify_is_interrupted())
			ret = verify_group(p, q, vol) ?: ret;
	if (!q->if_leader && !q->stop)
		printf("What other machines lead was not compared; run this command on each of them.\n");
	return verify_is_interrupted() ? EXIT_ERROR : ret;
}
