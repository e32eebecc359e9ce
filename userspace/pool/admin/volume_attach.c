// SPDX-License-Identifier: GPL-2.0
/* attach and detach for a volume of a pool. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../cluster/member.h"
#include "../../disk/ticket.h"
#include "../../lib/error.h"
#include "../../module/observe.h"
#include "../../module/volume.h"
#include "../local/devices.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "admin.h"

/* ---- attach ---- */

static int enter_user(struct pool *p, void *arg)
{
	const struct nl_borrowed *attached = arg;

	return pool_refused(p, attached->name, order_attach(p->catalog, attached->uuid, p->self));
}

/* A missing record is no proof. */
static bool is_deleted(const struct pool *p, const u8 *uuid)
{
	const struct pool_volume *v = catalog_volume(p->catalog, uuid);

	return v && v->state == VOLUME_DELETED;
}

/* An earlier volume of the same name may still have its device here. */
static int check_name(struct pool *p, const struct pool_volume *v)
{
	struct nl_borrowed old;
	u8 pool[16];

	if (devices_find(v->name, &old, pool)) {
		if (!memcmp(old.uuid, v->uuid, sizeof(old.uuid)))
			return EXIT_OK;
		if (!memcmp(pool, p->uuid, sizeof(pool)))
			return is_deleted(p, old.uuid) ? EXIT_OK :
			       fail(REFUSED(EXISTS), "an earlier volume '%s' is still attached here; first run "
				    "'raftblk detach %s/%s'", v->name, p->name, v->name);
	} else if (!ticket_exists(v->name)) {
		struct nl_volume *other __put = volume_or_empty(p->nl, VOLUME_GROUP(v->name));

		if (!other->has.uuid || other->bare)
			return EXIT_OK;
	}
	return fail(REFUSED(EXISTS), "this machine has another volume called '%s', and both cannot be "
		    "/dev/raftblk/%s", v->name, v->name);
}

/*
 * tend ends the device of a volume that was deleted or rolled back.  But a guest that starts at
 * boot can come before tend, and gets only one try.  check_name() has said that the device may end.
 */
static int end_earlier(struct pool *p, const struct pool_volume *v)
{
	struct nl_borrowed old;
	u8 pool[16];

	if (!devices_find(v->name, &old, pool) || !memcmp(old.uuid, v->uuid, sizeof(old.uuid)))
		return EXIT_OK;
	fprintf(stderr, "%s/%s was rolled back or made again, so its old device here ends.\n", p->name,
		v->name);
	return pool_look_at_volumes(p) ?:
	       devices_end(p, old.uuid, volume_is_rollback(v) ? v : NULL);
}

/* The record comes first, so that 'delete' knows of each machine that could write. */
int pooled_attach(struct pool *p, const char *volume)
{
	struct nl_borrowed attached = { .size = 0 };
	struct pool_volume v;
	int ret = pool_find_volume(p, volume, &v) ?: pool_refuse_witness(p, "attach");

	if (ret)
		return ret;
	memcpy(attached.name, v.name, sizeof(attached.name));
	memcpy(attached.uuid, v.uuid, sizeof(attached.uuid));
	attached.size = v.size;
	attached.block_size = v.block_size;
	pool_lock(p, POOL_LOCK_FOREVER);
	ret = pool_look_at_volumes(p) ?: check_name(p, &v) ?:
	      store_change(p, enter_user, &attached) ?: end_earlier(p, &v) ?:
	      devices_add(p, &attached) ?: devices_up(p, v.uuid);
	pool_unlock(p);
	return ret;
}

/* ---- detach ---- */

static int remove_user(struct pool *p, void *arg)
{
	struct pool_volume *v = catalog_named(p->catalog, arg);

	if (v)
		volume_user_remove(v, p->self);
	return EXIT_OK;
}

/* A block device cannot be hidden again, so a copy goes down with it, and comes up bare. */
static int end_device(struct pool *p, const struct nl_borrowed *attached, enum down_mode mode)
{
	struct nl_volume *vol = pool_device_up(p, attached->uuid);
	int ret = vol ? down_device(p->nl, vol, mode) : EXIT_OK;

	ret = ret ?: devices_remove(attached->name);
	if (!ret && vol && !member_is_client(vol) && !own_is(vol, REMOVED) &&
	    member_up_copy(p->nl, vol->path, 0))
		fputs("'raftblk tend' tries again to start this machine's copy.\n", stderr);
	return ret;
}

int pooled_detach(struct pool *p, const char *volume, enum down_mode mode)
{
	struct nl_borrowed attached;
	u8 pool[16];
	int ret = EXIT_OK;

	pool_lock(p, POOL_LOCK_FOREVER);
	if (devices_find(volume, &attached, pool) && !memcmp(pool, p->uuid, sizeof(pool)))
		ret = pool_look_at_volumes(p) ?: end_device(p, &attached, mode);
	else if (p->root->quorum && !store_try_read(p) && !catalog_named(p->catalog, volume))
		ret = pool_refused(p, volume, -ENOENT);
	/* If this fails, tend does it later. */
	if (!ret && p->root->quorum)
		store_change(p, remove_user, (void *)volume);
	pool_unlock(p);
	return ret;
}
