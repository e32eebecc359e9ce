// SPDX-License-Identifier: GPL-2.0
/* Deleting a volume: fence its users, mark its record, and wait until the copies are freed. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/terminal.h"
#include "../local/fence.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "../plan/snapshot.h"
#include "admin.h"

#define PATIENCE_MS	60000

/**
 * struct deletion - a deletion that is under way
 * @lifts: for each user of @v: it answers, and had no fence before
 * @entered: the catalog may have the deletion
 */
struct deletion {
	const struct pool_volume *v;
	bool lifts[POOL_USERS];
	bool entered;
};

static int refuse(const struct pool *p, const struct pool_volume *v, int err)
{
	return err != -EBUSY ? pool_refused(p, v->name, err) :
	       fail(REFUSED(IN_USE), "%s/%s was attached just now, and stays; 'raftblk status %s' says where",
		    p->name, v->name, p->name);
}

/* For these two, the users that the volume of @arg lists are fenced. */
static int prepare_deletion(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;

	return refuse(p, v, order_prepare_delete(p->catalog, v->uuid, v->user, v->nr_users));
}

static int enter_deletion(struct pool *p, void *arg)
{
	struct deletion *d = arg;
	const struct pool_volume *v = d->v;
	/* The timer may have begun another snapshot since the first order. */
	int err = order_prepare_delete(p->catalog, v->uuid, v->user, v->nr_users) ?:
		  order_delete(p->catalog, v->uuid, v->user, v->nr_users);

	d->entered |= !err;
	return refuse(p, v, err);
}

/* How many machines that answer have not freed their part? */
static u32 count_left(const struct pool *p, const struct pool_volume *v)
{
	u32 left = 0;

	volume_for_each_part(place, v)
		left += sight_hears(p->sight, place->machine);
	return left;
}

void pooled_await_freed(struct pool *p, const struct pool_volume *v)
{
	struct pool_volume rest = *v;
	u64 until = now_ms() + PATIENCE_MS;
	u32 all = volume_nr_parts(v);

	while (count_left(p, &rest) && now_ms() < until) {
		const struct pool_volume *now = pool_poll_volume(p, &rest);

		rest = now ? *now : (struct pool_volume){ .nr_places = 0 };
		progress_show("freeing copies", all - min(all, volume_nr_parts(&rest)), all, false);
	}
	progress_end();
	if (volume_nr_parts(&rest)) {
		fputs("Some machines will free their copies later:\n", stderr);
		volume_for_each_part(place, &rest)
			pool_tell_trouble(p, place->machine);
	}
}

/* ---- those who have attached it ---- */

static int refuse_if_attached(const struct pool *p, const struct pool_volume *v)
{
	for (u32 i = 0; i < v->nr_users; i++)
		if (v->user[i] != p->self && pool_hears(p, v->user[i]))
			return fail(REFUSED(IN_USE), "%s/%s is attached on %s; first run 'raftblk detach %s/%s' there, "
				    "or give --detach", p->name, v->name, pool_host(p, v->user[i]),
				    p->name, v->name);
	return EXIT_OK;
}

static int refuse_unfenced(const struct pool *p, const struct pool_volume *v, u32 user, int err)
{
	const char *host = pool_host(p, user);

	if (err == -EBUSY && pool_hears(p, user))
		return fail(REFUSED(IN_USE), "%s/%s is in use on %s; unmount or close it there first", p->name,
			    v->name, host);
	if (err == -EBUSY)
		return pool_refuse_unheard(p, v, user, "give --force");
	return fail(with_cause(code_of(-err), RAFTBLK_REFUSAL_IN_USE), "%s/%s is attached on %s, which %scannot "
		    "be fenced: %s. --force deletes the volume anyway", p->name, v->name, host,
		    pool_hears(p, user) ? "" : "does not answer and ", p->nl->error);
}

static void tell_fenced(const struct pool *p, u32 user)
{
	fprintf(stderr, "%s has attached the volume, and is fenced until 'raftblk unfence'\n",
		pool_host(p, user));
}

/* A machine that the pool does not hear may still reach the volume. */
static int fence_users(struct pool *p, struct deletion *d, bool force)
{
	const struct pool_volume *v = d->v;

	for (u32 i = 0; i < v->nr_users; i++) {
		struct user_fences before;
		int err;

		d->lifts[i] = !force && pool_hears(p, v->user[i]) &&
			      !pool_find_fences(p, v, v->user[i], &before) && !before.any;
		err = pool_fence(p, v, v->user[i], !force);
		if (err)
			return force ? EXIT_OK : refuse_unfenced(p, v, v->user[i], err);
		if (!d->lifts[i])
			tell_fenced(p, v->user[i]);
	}
	return EXIT_OK;
}

/* After a failure.  If the catalog may have the deletion, the fences have to stay. */
static void lift_fences(struct pool *p, const struct deletion *d)
{
	struct rollback no_claim = { };

	memcpy(no_claim.replaces, d->v->uuid, sizeof(no_claim.replaces));
	for (u32 i = 0; i < d->v->nr_users; i++) {
		if (d->lifts[i] && d->entered)
			tell_fenced(p, d->v->user[i]);
		else if (d->lifts[i])
			pool_lift_fence(p, d->v, d->v->user[i], &no_claim);
	}
}

int pooled_check_deletion(const struct pool *p, const struct pool_volume *v, bool detach)
{
	if (snapshots_keep_volume(p->catalog, v))
		return pool_refused(p, v->name, -ENOTEMPTY);
	return detach ? EXIT_OK : refuse_if_attached(p, v);
}

int pooled_delete(struct pool *p, struct pool_volume *v, bool force)
{
	struct deletion d = { .v = v };
	int ret = EXIT_OK;

	if (volume_has_user(v, p->self)) {
		ret = pooled_detach(p, v->name, force ? DOWN_FORCE : DOWN_IF_UNUSED);
		volume_user_remove(v, p->self);
	}
	ret = ret ?: fence_users(p, &d, force);
	if (!ret && volume_has_snapshots(p->catalog, v)) {
		ret = store_change(p, prepare_deletion, v);
		if (!ret)
			fprintf(stderr, "%s/%s: the snapshots of the pool's timer are deleted\n", p->name,
				v->name);
	}
	ret = ret ?: store_change(p, enter_deletion, &d);
	if (ret)
		lift_fences(p, &d);
	else
		pooled_await_freed(p, v);
	return ret;
}
