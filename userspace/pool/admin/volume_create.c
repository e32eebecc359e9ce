// SPDX-License-Identifier: GPL-2.0
/* A new volume or clone: add its record to the catalog, and wait for the machines. */
#include <errno.h>
#include <stdio.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/size.h"
#include "../../lib/terminal.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "../plan/witness.h"
#include "admin.h"

#define ATTEMPTS	3
#define STRANDED_MS	15000	/* a shorter break of the network ends no attempt */

/* @v: the record of the present attempt */
struct creation {
	const struct pool_volume *request;
	const struct placement *where;
	struct pool_volume v;
};

static int refuse_few(const struct pool *p, const struct pool_volume *v)
{
	u32 nr = pool_count_servers(p);

	if (nr < v->copies)
		return fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but the pool has %u; let more "
			    "machines join, or give --copies %u. 'raftblk set %s copies=%u' makes that the default",
			    p->name, v->name, v->copies, nr, nr, p->name, nr);
	fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but too few can take one:", p->name, v->name,
	     v->copies);
	pool_tell_unfit(p, v);
	return EXIT_ERROR;
}

static int refuse_named(const struct pool *p, const struct creation *c)
{
	fail(REFUSED(NO_ROOM), "%s/%s cannot get a copy on each machine that --on names:", p->name, c->v.name);
	for (const u32 *id = c->where->named; id < c->where->named + c->where->nr_named; id++)
		pool_tell_why(p, *id, machine_unfit_for(p->sight, p->catalog, *id, &c->v));
	return EXIT_ERROR;
}

int pooled_settle_copies(const struct pool *p, struct pool_volume *v, const struct placement *where)
{
	v->copies = v->copies ?: catalog_default_copies(p->catalog);
	return where->nr_named > v->copies ? fail(EXIT_USAGE, TOO_MANY_NAMED) : EXIT_OK;
}

/* A clone has no size yet. */
static int enter_volume(struct pool *p, void *arg)
{
	struct creation *c = arg;
	struct pool_volume *v = &c->v;
	int err = pooled_settle_copies(p, v, c->where);

	if (err)
		return err;
	/* An earlier try may have been stored, deleted and freed.  Its UUID must not come back. */
	if (!catalog_volume(p->catalog, v->uuid))
		random_uuid(v->uuid);
	err = (v->size ? order_create : order_clone)(p->catalog, p->sight, v, c->where);
	if (err == -ENXIO)
		return refuse_named(p, c);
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

static bool is_postponed(const struct pool *p, const struct place *place)
{
	return place->wanted && place->seen != SEEN_GOOD && !sight_hears(p->sight, place->machine);
}

/* Count the first copies that cannot be made now, because their machines are away. */
static u32 count_postponed(const struct pool *p, const struct pool_volume *v)
{
	u32 nr = 0;

	volume_for_each_place(place, v)
		nr += is_postponed(p, place);
	return nr;
}

static bool awaits_witness(const struct pool *p, const struct pool_volume *v)
{
	const struct place *place = witness_wanted(v);

	return place && place->seen != SEEN_GOOD && !is_postponed(p, place) &&
	       place->own != OWN_REFUSED;
}

/* The machine that has failed or gone is unfit now.  Could the others make the volume? */
static bool has_other_machines(const struct pool *p, const struct creation *c)
{
	struct pool_volume next = *c->request;

	return next.size && (is_refused(&c->v) || count_postponed(p, &c->v)) &&
	       !volume_choose_places(p->catalog, p->sight, &next, c->where);
}

/* Do machines that have gone since the record was stored keep a blank volume from getting ready? */
static bool is_stranded(const struct pool *p, const struct pool_volume *v)
{
	u32 able = 0;

	if (volume_is_clone(v))
		return false;
	volume_for_each_part(place, v)
		if (place->wanted && !is_postponed(p, place))
			able |= place_bit(v, place);
	return !volume_is_majority(v, able, VOTERS_PLANNED) ||
	       (v->state == VOLUME_NEW && v->founder && !sight_hears(p->sight, v->founder));
}

/* Count the copies of all volumes that the machines have made for which @v still waits. */
static u32 count_made_by_late(const struct pool *p, const struct pool_volume *v)
{
	u32 nr = 0;

	volume_for_each_place(late, v) {
		if (!late->wanted || late->seen == SEEN_GOOD)
			continue;
		catalog_for_each(r, p->catalog, RECORD_VOLUME)
			nr += or_zero(volume_place(&r->volume, late->machine), own) == OWN_WORKS;
	}
	return nr;
}

/* A machine makes one copy at a time, so its work for other new volumes counts as progress. */
void pooled_await_copies(struct pool *p, struct pool_volume *v)
{
	u32 made = count_made_by_late(p, v);
	u64 viable_at = now_ms();

	for (u64 moved_at = now_ms(); now_ms() < moved_at + POOL_PATIENCE_MS;) {
		const struct pool_volume *now = pool_poll_volume(p, v);
		u32 good = count_good(v), made_before = made;

		if (now)
			*v = *now;
		else
			v->state = VOLUME_DELETED;
		made = count_made_by_late(p, v);
		if (count_good(v) > good || made > made_before)
			moved_at = now_ms();
		progress_show("making copies", count_good(v), first_copies(v), false);
		if (!is_stranded(p, v))
			viable_at = now_ms();
		if (v->state == VOLUME_DELETED || is_refused(v) ||
		    now_ms() >= viable_at + STRANDED_MS)
			break;
		if (v->state == VOLUME_READY && !awaits_witness(p, v) &&
		    count_good(v) + count_postponed(p, v) >= first_copies(v))
			break;
	}
	progress_end();
}

/* The machines that have failed explain it.  The others may only be waiting for those. */
void pooled_tell_missing(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_part(place, v)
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
	} else if (volume_needs_witness(v) && catalog_offers_witness(p->catalog)) {
		if (or_zero(witness_wanted(v), seen) != SEEN_GOOD)
			fprintf(stderr, "It needs both copies until it has its witness; 'raftblk status %s' says "
				"what that waits for.\n", p->name);
	} else if (v->copies == 2) {
		fputs("With 2 copies, a volume needs both. While one machine is away, it stands still. 3 "
		      "copies or a witness avoid that.\n", stderr);
	}
}

/* After a success, @v is ready, or was given up. */
static int await_or_give_up(struct pool *p, struct pool_volume *v)
{
	pooled_await_copies(p, v);
	if (v->state == VOLUME_DELETED)
		return fail(EXIT_ERROR, "%s/%s was deleted while it was being made", p->name, v->name);
	return v->state == VOLUME_READY ? EXIT_OK : store_change(p, enter_giving_up, v);
}

static int refuse_given_up(struct pool *p, const struct pool_volume *v)
{
	fail(0, "%s/%s could not be made, and is deleted again:", p->name, v->name);
	pooled_tell_missing(p, v);
	pooled_await_freed(p, v);
	return is_refused(v) ? EXIT_ERROR : EXIT_TIMEOUT;
}

int pooled_plan(const struct pool *p, struct pool_volume *v, const struct placement *where)
{
	const struct creation c = { v, where, *v };
	int err = volume_choose_places(p->catalog, p->sight, v, where);

	return !err ? EXIT_OK : err == -ENXIO ? refuse_named(p, &c) : refuse_few(p, &c.v);
}

/* Each attempt is a volume of its own, so that no volume ever has a second founder. */
int pooled_make(struct pool *p, struct pool_volume *v, const struct placement *where, bool wait)
{
	/* The catalog was read for a clone's snapshot.  For a blank volume, the change reads it. */
	if (!v->size && pooled_settle_copies(p, v, where))
		return EXIT_USAGE;
	if (!v->size && pool_count_servers(p) < v->copies)
		return refuse_few(p, v);
	for (u32 attempt = 1;; attempt++) {
		struct creation c = { v, where, *v };
		int ret = store_change(p, enter_volume, &c);

		v->copies = c.v.copies;
		if (!ret && wait)
			ret = await_or_give_up(p, &c.v);
		if (ret)
			return ret;
		if (!wait || c.v.state == VOLUME_READY) {
			*v = c.v;
			return EXIT_OK;
		}
		if (attempt == ATTEMPTS || !has_other_machines(p, &c))
			return refuse_given_up(p, &c.v);
		fprintf(stderr, "%s/%s begins again on other machines:\n", p->name, v->name);
		pooled_tell_missing(p, &c.v);
	}
}

int pooled_create(struct pool *p, const struct pool_volume *v, const struct placement *where,
		  bool wait)
{
	struct pool_volume made = *v;
	int ret = pooled_make(p, &made, where, wait);

	if (ret)
		return ret;
	pooled_warn_of_size(p, made.uuid);
	if (wait)
		tell_ready(p, &made);
	return EXIT_OK;
}
