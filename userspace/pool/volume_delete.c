// SPDX-License-Identifier: GPL-2.0
/* Deleting a volume: fence its users, mark its record, and wait until the copies are freed. */
#include <errno.h>
#include <stdio.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "admin.h"
#include "fence.h"
#include "orders.h"
#include "store.h"

#define PATIENCE_MS	60000

/* The users that @arg lists are fenced. */
static int enter_deletion(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;
	int err = order_delete(p->catalog, v->uuid, v->user, v->nr_users);

	return err != -EBUSY ? pool_refused(p, v->name, err) :
	       fail(REFUSED(IN_USE), "%s/%s was attached just now, and stays; 'raftblk status %s' says where",
		    p->name, v->name, p->name);
}

/* How many machines that answer have not freed their part? */
static u32 count_left(const struct pool *p, const struct pool_volume *v)
{
	u32 left = 0;

	volume_for_each_place(place, v)
		left += sight_hears(p->sight, place->machine);
	return left;
}

void pooled_await_freed(struct pool *p, const struct pool_volume *v)
{
	struct pool_volume rest = *v;
	u64 until = now_ms() + PATIENCE_MS;

	while (count_left(p, &rest) && now_ms() < until) {
		const struct pool_volume *now = pool_poll_volume(p, &rest);

		rest = now ? *now : (struct pool_volume){ .nr_places = 0 };
		progress_show("freeing copies", v->nr_places - min(v->nr_places, rest.nr_places),
			      v->nr_places, false);
	}
	progress_end();
	if (rest.nr_places) {
		fputs("Some machines will free their copies later:\n", stderr);
		volume_for_each_place(place, &rest)
			pool_tell_trouble(p, place->machine);
	}
}

/* ---- those who have attached it ---- */

static int refuse_if_attached(const struct pool *p, const struct pool_volume *v)
{
	for (u32 i = 0; i < v->nr_users; i++)
		if (v->user[i] != p->self && pool_hears(p, v->user[i]))
			return fail(REFUSED(IN_USE), "%s/%s is attached on %s; first run 'raftblk detach %s/%s' there",
				    p->name, v->name, pool_host(p, v->user[i]), p->name,
				    v->name);
	return EXIT_OK;
}

/* A machine that the pool does not hear may still reach the volume. */
static int fence_users(struct pool *p, const struct pool_volume *v, bool force)
{
	for (u32 i = 0; i < v->nr_users; i++) {
		int err = pool_fence(p, v, v->user[i], !force);
		const char *host = pool_host(p, v->user[i]);

		if (!err)
			fprintf(stderr, "%s has attached the volume, and is fenced until 'raftblk unfence'\n", host);
		else if (force)
			return EXIT_OK;
		else if (err == -EBUSY)
			return pool_refuse_unheard(p, v, v->user[i], "give --force");
		else
			return fail(with_cause(code_of(-err), RAFTBLK_REFUSAL_IN_USE), "%s/%s is attached on %s, which does not answer and cannot "
				    "be fenced: %s. --force deletes the volume anyway", p->name, v->name, host,
				    p->nl->error);
	}
	return EXIT_OK;
}

int pooled_check_deletion(const struct pool *p, const struct pool_volume *v, bool force)
{
	if (volume_is_kept(p->catalog, v))
		return pool_refused(p, v->name, -ENOTEMPTY);
	return force ? EXIT_OK : refuse_if_attached(p, v);
}

int pooled_delete(struct pool *p, struct pool_volume *v, bool force)
{
	int ret = EXIT_OK;

	if (volume_has_user(v, p->self)) {
		ret = pooled_detach(p, v->name, force ? DOWN_FORCE : DOWN_IF_UNUSED);
		volume_user_remove(v, p->self);
	}
	ret = ret ?: fence_users(p, v, force) ?: store_change(p, enter_deletion, v);
	if (!ret)
		pooled_await_freed(p, v);
	return ret;
}
