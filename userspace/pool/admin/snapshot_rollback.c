// SPDX-License-Identifier: GPL-2.0
/*
 * A rollback: the volume's users are fenced, its state is kept in a snapshot, and one write to the
 * catalog gives its name to a clone.  The machines do the rest, with or without this command.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../cluster/member.h"
#include "../../disk/etc.h"
#include "../../disk/scan.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/signals.h"
#include "../local/fence.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "../plan/snapshot.h"
#include "admin.h"

#define BEFORE		"before-rollback"
#define DEVICES_MS	60000

/**
 * struct return_to - a rollback that is under way
 * @old: the record of the volume that it replaces
 * @lifts: for each of its users: this command may have fenced it, and nobody before
 * @entered: the catalog may have the new volume
 */
struct return_to {
	struct pool *p;
	struct pool_volume old;
	struct rollback order;
	bool lifts[POOL_USERS];
	bool entered;
};

/* ---- the old volume ---- */

/* The leader knows only who writes.  This finds a filesystem that is mounted read-only, too. */
static int refuse_if_mounted(const struct return_to *r)
{
	int ret = pool_look_at_volumes(r->p);
	struct nl_volume *vol = ret ? NULL : pool_device_up(r->p, r->old.uuid);
	char path[40];

	if (!vol)
		return ret;
	snprintf(path, sizeof(path), "/dev/raftblk%" PRIu64, vol->minor);
	return !vol->openers && !home_in_use(path) ? EXIT_OK :
	       fail(REFUSED(IN_USE), "%s/%s is in use on this machine; unmount or close it first", r->p->name,
		    r->old.name);
}

static int fence_user(struct return_to *r, u32 i)
{
	struct pool *p = r->p;
	struct user_fences before;
	int err = pool_find_fences(p, &r->old, r->old.user[i], &before);

	r->lifts[i] = !err && !before.any;
	err = err ?: pool_fence(p, &r->old, r->old.user[i], true);
	if (err == -EBUSY)
		return fail(REFUSED(IN_USE), "%s/%s is in use on %s; unmount or close it there first", p->name,
			    r->old.name, pool_host(p, r->old.user[i]));
	return !err ? EXIT_OK :
	       fail(nl_code(p->nl, err), "%s/%s: %s. Without a majority, 'raftblk create --from' still gives "
		    "the snapshot's data", p->name, r->old.name, p->nl->error);
}

static int refuse_changed(const struct return_to *r)
{
	return fail(REFUSED(IN_PROGRESS), "%s/%s was attached or changed just now, and is not rolled back; run this "
		    "command again", r->p->name, r->old.name);
}

static int enter_claim(struct pool *p, void *arg)
{
	struct return_to *r = arg;

	if (order_rollback_claim(p->catalog, &r->order))
		return refuse_changed(r);
	r->old = *catalog_volume(p->catalog, r->order.replaces);
	return EXIT_OK;
}

static int keep_old(struct return_to *r)
{
	struct pool_snapshot before = { .name = BEFORE, .series = strlen(BEFORE) };
	int ret = refuse_if_mounted(r) ?: store_change(r->p, enter_claim, r);

	for (u32 i = 0; !ret && i < r->old.nr_users; i++)
		ret = fence_user(r, i);
	strcpy(before.volume, r->old.name);
	ret = ret ?: snapshots_take(r->p, &before, 1,
				    (struct snapshot_purpose){ .rollback = true });
	memcpy(r->order.before, before.uuid, sizeof(before.uuid));
	r->order.fenced = r->old.user;
	r->order.nr_fenced = r->old.nr_users;
	return ret;
}

/* ---- the new one ---- */

static int enter_rollback(struct pool *p, void *arg)
{
	struct return_to *r = arg;
	int err;

	if (signals_are_pending() && !r->entered)
		return fail(EXIT_ERROR, "interrupted; %s/%s is not rolled back", p->name, r->old.name);
	err = order_rollback(p->catalog, p->sight, &r->order);
	r->entered = !err;
	if (err == -ESTALE)
		return refuse_changed(r);
	return err == -ENODATA || err == -EHOSTDOWN ? snapshot_refuse_clone(p, r->order.from) :
						      pool_refused(p, r->old.name, err);
}

/*
 * The fences stay if the catalog may have the new volume.  Otherwise a user could still write to
 * the old one, and those writes would be lost.
 */
static int replace(struct return_to *r)
{
	sigset_t before;
	int ret;

	signals_defer(&before);
	ret = (r->old.state == VOLUME_READY ? keep_old(r) : EXIT_OK) ?:
	      store_change(r->p, enter_rollback, r);
	if (!ret)
		fprintf(stderr, "%s/%s has the snapshot's content from now on; waiting for its machines\n",
			r->p->name, r->old.name);
	else if (r->entered)
		fail(0, "it is not known whether %s/%s is rolled back, so its users stay fenced; run this "
		     "command again", r->p->name, r->old.name);
	for (u32 i = 0; ret && !r->entered && i < r->old.nr_users; i++)
		if (r->lifts[i])
			pool_lift_fence(r->p, &r->old, r->old.user[i], &r->order);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}

/* Return a machine that answers and has the old device, or this one without the new one; or 0. */
static u32 find_deviceless(const struct return_to *r, const struct pool_volume *v)
{
	struct pool *p = r->p;
	const struct pool_volume *old = catalog_volume(p->catalog, r->old.uuid);

	for (u32 i = 0; old && i < old->nr_users; i++)
		if (pool_hears(p, old->user[i]))
			return old->user[i];
	if (volume_has_user(v, p->self) && !pool_look_at_volumes(p) && !pool_device_up(p, v->uuid))
		return p->self;
	return 0;
}

static int await_devices(const struct return_to *r, const struct pool_volume *v)
{
	u64 until = now_ms() + DEVICES_MS;
	struct nl_volume *vol;
	u32 late = 0;

	while (!pool_poll(r->p) || (late = find_deviceless(r, v))) {
		if (now_ms() < until)
			continue;
		fail(0, "%s/%s is rolled back. Not all machines have the new device yet; they get it by "
		     "themselves when they can, see 'raftblk status %s'", r->p->name, v->name, r->p->name);
		if (late)
			pool_tell_trouble(r->p, late);
		return EXIT_TIMEOUT;
	}
	vol = pool_device_up(r->p, v->uuid);
	if (vol)
		member_await_device(v->name, vol->minor);
	return EXIT_OK;
}

static int await_new(const struct return_to *r, const struct pool_snapshot *snap)
{
	struct pool *p = r->p;
	struct pool_volume v = *catalog_volume(p->catalog, r->order.uuid);

	pooled_await_copies(p, &v);
	if (v.state == VOLUME_DELETED)
		return fail(REFUSED(IN_PROGRESS), "%s/%s was rolled back by another command meanwhile", p->name, v.name);
	if (v.state != VOLUME_READY) {
		fail(0, "%s/%s is rolled back, but does not work yet. It comes up when its machines can do "
		     "their part. If they cannot, run this command again:", p->name, v.name);
		pooled_tell_missing(p, &v);
		return EXIT_TIMEOUT;
	}
	if (await_devices(r, &v))
		return EXIT_TIMEOUT;
	printf("volume '%s/%s' is rolled back to '%s'\n", p->name, v.name, snap->name);
	if (v.nr_cloners < v.copies)
		fprintf(stderr, "It has %u of its %u copies, and gets the rest as soon as it can.\n",
			v.nr_cloners, v.copies);
	return EXIT_OK;
}

/* The other machines free their copies, and need room and time for whole new ones. */
static int check_copies(const struct return_to *r, const struct pool_snapshot *snap, bool force)
{
	const struct pool *p = r->p;
	u32 nr = snapshot_cloners(p->catalog, p->sight, snap);

	if (!nr)
		return snapshot_refuse_clone(p, snap->uuid);
	if (nr >= r->old.copies || force)
		return EXIT_OK;
	fail(0, "%s/%s would have only %u of its %u copies, because no more machines have the snapshot and "
	     "can use it now. The others would have to be copied in full, if there is room. --force goes "
	     "on all the same", p->name, snap->volume, nr, r->old.copies);
	snapshot_for_each_taker(t, snap)
		pool_tell_why(p, t->machine, clone_unfit(p->sight, p->catalog, t->machine, snap));
	return EXIT_ERROR;
}

int snapshot_rollback(struct pool *p, const struct pool_snapshot *snap, bool force)
{
	struct return_to r = { .p = p };
	int ret = pool_find_volume(p, snap->volume, &r.old) ?: check_copies(&r, snap, force);

	/* The old device would go, and the new one needs its file. */
	if (!ret && volume_has_user(&r.old, p->self))
		ret = etc_check_writable();
	if (ret)
		return ret;
	random_uuid(r.order.uuid);
	memcpy(r.order.from, snap->uuid, sizeof(r.order.from));
	memcpy(r.order.replaces, r.old.uuid, sizeof(r.order.replaces));
	return replace(&r) ?: await_new(&r, snap);
}
