// SPDX-License-Identifier: GPL-2.0
/* A new volume or clone: add its record to the catalog, and wait for the machines. */
#include <errno.h>
#include <stdio.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "admin.h"
#include "orders.h"
#include "store.h"

static int refuse_few(const struct pool *p, const struct pool_volume *v)
{
	u32 nr = p->sight->nr_machines;

	if (nr < v->copies)
		return fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but the pool has %u; let more "
			    "machines join, or give --copies %u", p->name, v->name, v->copies, nr, nr);
	fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but too few can take one:", p->name, v->name,
	     v->copies);
	pool_tell_unfit(p, v);
	return EXIT_ERROR;
}

/* A clone has no size yet. */
static int enter_volume(struct pool *p, void *arg)
{
	struct pool_volume *v = arg;
	int err;

	/* An earlier try may have been stored, deleted and freed.  Its UUID must not come back. */
	if (!catalog_volume(p->catalog, v->uuid))
		random_uuid(v->uuid);
	err = (v->size ? order_create : order_clone)(p->catalog, p->sight, v);
	if (!v->size && (err == -ENODATA || err == -EHOSTDOWN))
		return snapshot_refuse_clone(p, v->from);
	if (err == -EEXIST)
		return fail(REFUSED(EXISTS), "the pool '%s' has a volume '%s' already; choose another name",
			    p->name, v->name);
	return err == -EHOSTDOWN ? refuse_few(p, v) : pool_refused(p, v->name, err);
}

static u32 count_good(const struct pool_volume *v)
{
	u32 good = 0;

	volume_for_each_place(place, v)
		good += place->wanted && place->seen == SEEN_GOOD;
	return good;
}

static bool is_refused(const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (place->own == OWN_REFUSED)
			return true;
	return false;
}

/* A clone's other copies may take hours. */
static u32 first_copies(const struct pool_volume *v)
{
	return v->nr_cloners ?: v->copies;
}

void pooled_await_copies(struct pool *p, struct pool_volume *v)
{
	for (u64 moved_at = now_ms(); now_ms() < moved_at + POOL_PATIENCE_MS;) {
		const struct pool_volume *now = pool_poll_volume(p, v);

		if (now && count_good(now) > count_good(v))
			moved_at = now_ms();
		if (now)
			*v = *now;
		else
			v->state = VOLUME_DELETED;
		progress_show("making copies", count_good(v), first_copies(v), false);
		if (v->state == VOLUME_DELETED || is_refused(v) ||
		    (v->state == VOLUME_READY && count_good(v) >= first_copies(v)))
			break;
	}
	progress_end();
}

/* The machines that have failed explain it.  The others may only be waiting for those. */
void pooled_tell_missing(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (is_refused(v) ? place->own == OWN_REFUSED :
		    v->state == VOLUME_NEW ? place->machine == v->founder || place->founds :
		    place->wanted && place->seen != SEEN_GOOD)
			pool_tell_trouble(p, place->machine);
}

/* This machine may have been cut off, while the others have finished the volume and used it. */
static int enter_giving_up(struct pool *p, void *arg)
{
	struct pool_volume *v = arg;

	if (order_give_up(p->catalog, v->uuid) == -EBUSY)
		*v = *catalog_volume(p->catalog, v->uuid);
	return EXIT_OK;
}

static void tell_ready(const struct pool *p, const struct pool_volume *v)
{
	char size[16];

	printf("volume '%s/%s' is ready: %s, %u cop%s. 'raftblk attach %s/%s' makes it a device\n", p->name,
	       v->name, format_size(v->size, size), count_good(v), count_good(v) == 1 ? "y" : "ies",
	       p->name, v->name);
	if (count_good(v) < v->copies) {
		fprintf(stderr, "It should have %u copies, and gets the rest as soon as it can.\n", v->copies);
		if (count_good(v) < first_copies(v))
			pooled_tell_missing(p, v);
	} else if (v->copies == 2) {
		fputs("With 2 copies, a volume needs both. While one machine is away, it stands still. 3 "
		      "copies avoid that.\n", stderr);
	}
}

static int finish_create(struct pool *p, struct pool_volume *v)
{
	int ret;

	pooled_await_copies(p, v);
	if (v->state == VOLUME_DELETED)
		return fail(EXIT_ERROR, "%s/%s was deleted while it was being made", p->name, v->name);
	ret = v->state == VOLUME_READY ? EXIT_OK : store_change(p, enter_giving_up, v);
	if (ret)
		return ret;
	if (v->state != VOLUME_READY) {
		fail(0, "%s/%s could not be made, and is deleted again:", p->name, v->name);
		pooled_tell_missing(p, v);
		pooled_await_freed(p, v);
		return is_refused(v) ? EXIT_ERROR : EXIT_TIMEOUT;
	}
	tell_ready(p, v);
	return EXIT_OK;
}

int pooled_create(struct pool *p, struct pool_volume *v, bool wait)
{
	int ret;

	if (!v->size && p->sight->nr_machines < v->copies)
		return refuse_few(p, v);
	ret = store_change(p, enter_volume, v);
	return ret || !wait ? ret : finish_create(p, v);
}
