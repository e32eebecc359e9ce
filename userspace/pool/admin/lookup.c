// SPDX-License-Identifier: GPL-2.0
/* Finding records in the catalog, and polling them while the machines work. */
#include <errno.h>
#include <unistd.h>

#include "../../lib/error.h"
#include "../../module/node.h"
#include "../local/store.h"
#include "../plan/snapshot.h"
#include "admin.h"

#define POLL_MS	200

int pool_find_volume(struct pool *p, const char *name, struct pool_volume *v)
{
	int ret = store_read(p);
	const struct pool_volume *found = ret ? NULL : catalog_named(p->catalog, name);

	if (found)
		*v = *found;
	return ret ?: pool_refused(p, name, found ? 0 : -ENOENT);
}

int snapshot_find_any(struct pool *p, struct pool_snapshot *snap)
{
	int ret = store_read(p);
	const struct pool_snapshot *found = ret ? NULL :
					    snapshot_named(p->catalog, snap->volume, snap->name);

	if (found)
		*snap = *found;
	return ret || found ? ret :
	       fail(REFUSED(NOT_FOUND), "there is no snapshot %s/%s@%s; 'raftblk snapshot list %s' shows them",
		    p->name, snap->volume, snap->name, p->name);
}

int snapshot_find(struct pool *p, struct pool_snapshot *snap)
{
	return snapshot_find_any(p, snap) ?: snap->state == SNAPSHOT_GOOD ? EXIT_OK :
	       fail(REFUSED(IN_PROGRESS), "%s/%s@%s is still being taken", p->name, snap->volume, snap->name);
}

int pool_find_machine(struct pool *p, const char *text, u32 *machine)
{
	int ret = node_find(p->root, NODE_MEMBER, text, machine);

	if (ret || sight_machine(p->sight, *machine))
		return ret;
	return fail(REFUSED(NOT_FOUND), "%s has no machine with the node id %u; 'raftblk status %s' lists them",
		    p->name, *machine, p->name);
}

bool pool_poll(struct pool *p)
{
	usleep(POLL_MS * 1000);
	return !pool_look_at_root(p) && !store_try_read(p);
}

const struct pool_volume *pool_poll_volume(struct pool *p, const struct pool_volume *v)
{
	return pool_poll(p) ? catalog_volume(p->catalog, v->uuid) : v;
}
