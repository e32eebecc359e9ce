// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../../lib/error.h"
#include "room.h"
#include "snapshot.h"
#include "witness.h"

/* ---- looking ---- */

struct pool_snapshot *catalog_snapshot(const struct catalog *c, const u8 *uuid)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (!memcmp(r->snapshot.uuid, uuid, sizeof(r->snapshot.uuid)))
			return (struct pool_snapshot *)&r->snapshot;
	return NULL;
}

static bool belongs_to(const struct pool_snapshot *snap, const char *volume)
{
	return snap->state != SNAPSHOT_DELETED && !strcmp(snap->volume, volume);
}

struct pool_snapshot *snapshot_named(const struct catalog *c, const char *volume, const char *name)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (belongs_to(&r->snapshot, volume) && !strcmp(r->snapshot.name, name))
			return (struct pool_snapshot *)&r->snapshot;
	return NULL;
}

const struct pool_snapshot *snapshot_of_volume(const struct catalog *c, const char *volume)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (belongs_to(&r->snapshot, volume))
			return &r->snapshot;
	return NULL;
}

const struct pool_snapshot *snapshot_under_way(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (r->snapshot.state < SNAPSHOT_GOOD)
			return &r->snapshot;
	return NULL;
}

u32 snapshot_count(const struct pool_snapshot *snap, enum take take)
{
	u32 nr = 0;

	snapshot_for_each_taker(t, snap)
		nr += t->take == take;
	return nr;
}

bool snapshot_has_majority(const struct catalog *c, const struct sight *s,
			   const struct pool_snapshot *snap)
{
	const struct pool_volume *v = catalog_named(c, snap->volume);
	const struct place *witness = v ? witness_wanted(v) : NULL;
	struct pool_volume next = { .copies = v ? v->copies : 0 };

	snapshot_for_each_taker(t, snap)
		if (t->take == TAKE_HAS && sight_hears(s, t->machine))
			volume_place_add(&next, t->machine);
	if (witness && sight_hears(s, witness->machine) && !volume_is_full(&next))
		volume_part_add(&next, witness->machine, true)->wanted = true;
	return v && snap->state == SNAPSHOT_GOOD &&
	       volume_is_majority(&next, (1U << volume_nr_parts(&next)) - 1, VOTERS_PLANNED);
}

/* A machine that is away may be dead, so it is no substitute for one that answers. */
static bool has_substitute(const struct pool_snapshot *snap, const struct sight *s, u32 machine,
			   bool must_answer)
{
	snapshot_for_each_taker(t, snap)
		if (t->machine != machine && t->take == TAKE_HAS &&
		    (sight_hears(s, t->machine) || !must_answer))
			return true;
	return false;
}

const struct pool_snapshot *snapshot_only_on(const struct catalog *c, const struct sight *s,
					     u32 machine)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT) {
		const struct taker *t = snapshot_taker(&r->snapshot, machine);

		if (r->snapshot.state == SNAPSHOT_GOOD && t && t->take == TAKE_HAS &&
		    !has_substitute(&r->snapshot, s, machine, sight_hears(s, machine)))
			return &r->snapshot;
	}
	return NULL;
}

static bool in_series(const struct pool_snapshot *snap, const struct pool_snapshot *of)
{
	return snap->state == SNAPSHOT_GOOD && belongs_to(snap, of->volume) && snap->series &&
	       snap->series == of->series && !strncmp(snap->name, of->name, of->series);
}

/* The command of a snapshot after @newest may still give that up, so it does not count. */
static u32 count_newer(const struct catalog *c, const struct pool_snapshot *than,
		       const struct pool_snapshot *newest)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_SNAPSHOT)
		nr += in_series(&r->snapshot, newest) && r->snapshot.serial > than->serial &&
		      r->snapshot.serial <= newest->serial;
	return nr;
}

static int by_serial(const void *a, const void *b)
{
	const struct pool_snapshot *const *one = a, *const *other = b;

	return ((*one)->serial > (*other)->serial) - ((*one)->serial < (*other)->serial);
}

/* Put those of the series before @newest into @old that @keep does not name.  Return how many. */
static u32 find_expired(const struct catalog *c, const struct pool_snapshot *newest,
			const struct retention *keep, const struct pool_snapshot **old)
{
	struct dated *dated __free = zalloc((c->nr + 1) * sizeof(*dated));
	u32 nr = 0, expired = 0;

	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (in_series(&r->snapshot, newest) && r->snapshot.serial < newest->serial)
			old[nr++] = &r->snapshot;
	qsort(old, nr, sizeof(*old), by_serial);
	for (u32 i = 0; i < nr; i++) {
		dated[i].time = old[i]->time / 1000000000;
		dated[i].sound = snapshot_count(old[i], TAKE_HAS);
	}
	dated[nr] = (struct dated){ .time = newest->time / 1000000000, .sound = true };
	retention_decide(keep, dated, nr + 1);
	for (u32 i = 0; i < nr; i++)
		if (!dated[i].kept)
			old[expired++] = old[i];
	return expired;
}

/* ---- taking one ---- */

/* LVM is left to apply its own limit, because a machine that fails here holds nobody up. */
enum unfit snapshot_unfit(const struct sight *s, const struct catalog *c, u32 machine)
{
	enum unfit why = machine_unfit(s, c, machine, 0);

	if (why == UNFIT_DRAINED || why == UNFIT_FULL)
		return space_unfit(&catalog_machine(c, machine)->space, 0);
	return why;
}

enum unfit clone_unfit(const struct sight *s, const struct catalog *c, u32 machine,
		       const struct pool_snapshot *snap)
{
	const struct pool_machine *m = catalog_machine(c, machine);
	enum unfit why = snapshot_unfit(s, c, machine);

	if (why == UNFIT_FULL && room_for_log(m, room_log_bytes(snap)))
		why = FIT;
	return why ?: room_lvm_refuses(m) ? UNFIT_FULL : FIT;
}

static bool frees_expired(const struct catalog *c, const struct pool_snapshot *next,
			  const struct retention *keep, u32 machine)
{
	const struct pool_snapshot *old[CATALOG_RECORDS];

	for (u32 i = find_expired(c, next, keep, old); i--;)
		if (snapshot_taker(old[i], machine))
			return true;
	return false;
}

/* Will @machine free an older snapshot of the series, once @next is good? */
static bool frees_older(const struct catalog *c, const struct pool_snapshot *next, u32 keep,
			u32 machine)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (in_series(&r->snapshot, next) && snapshot_taker(&r->snapshot, machine) &&
		    count_newer(c, &r->snapshot, next) + 1 >= keep)
			return true;
	return false;
}

static bool frees_one(const struct catalog *c, const struct pool_snapshot *next,
		      const struct retention *keep, u32 machine)
{
	return retention_is_by_age(keep) ? frees_expired(c, next, keep, machine) :
	       frees_older(c, next, keep->last, machine);
}

/* A timer for many volumes could fill the catalog, so it leaves a quarter to people. */
static bool crowds_catalog(const struct catalog *c, const struct pool_snapshot *next,
			   const struct retention *keep)
{
	snapshot_for_each_taker(t, next)
		if (frees_one(c, next, keep, t->machine))
			return false;
	return catalog_count(c, RECORD_SNAPSHOT) + catalog_count(c, RECORD_VOLUME) >=
	       CATALOG_RECORDS * 3 / 4;
}

bool series_is_due(const struct catalog *c, const struct pool_snapshot *wish, u32 every)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (every && in_series(&r->snapshot, wish) &&
		    period_number(r->snapshot.time / 1000000000, every) ==
		    period_number(wish->time / 1000000000, every))
			return false;
	return true;
}

/* A thin pool that is nearly full takes a snapshot only in exchange for something else. */
static bool may_take(const struct catalog *c, const struct sight *s, u32 machine,
		     const struct pool_snapshot *snap, struct snapshot_purpose purpose)
{
	if (!snapshot_unfit(s, c, machine))
		return true;
	if (clone_unfit(s, c, machine, snap))
		return false;
	return purpose.rollback || frees_one(c, snap, &purpose.keep, machine);
}

static u64 next_serial(const struct catalog *c)
{
	u64 last = 0;

	catalog_for_each(r, c, RECORD_SNAPSHOT)
		last = max(last, r->snapshot.serial);
	return last + 1;
}

static void describe(struct pool_snapshot *snap, const struct pool_volume *v)
{
	memcpy(snap->group, v->uuid, sizeof(snap->group));
	snap->size = v->size;
	snap->log_bytes = v->log_bytes;
	snap->block_size = v->block_size;
	snap->extent = v->extent;
	snap->large = v->large;
}

int order_snapshot(struct catalog *c, const struct sight *s, const struct pool_snapshot *wish,
		   struct snapshot_purpose purpose)
{
	const struct pool_volume *v = catalog_named(c, wish->volume);
	const struct pool_snapshot *other = snapshot_under_way(c);
	struct pool_snapshot snap = *wish;
	struct record *r;

	if (catalog_snapshot(c, snap.uuid))
		return 0;
	if (!v || v->state != VOLUME_READY)
		return v ? -EAGAIN : -ENOENT;
	if (!series_is_due(c, &snap, purpose.every))
		return -EALREADY;
	/* LVM does one thing at a time, so a pause could run out while it works for another one. */
	if (other && other->moment != snap.moment)
		return -EBUSY;
	if (snapshot_named(c, snap.volume, snap.name))
		return -EEXIST;
	describe(&snap, v);
	snap.state = SNAPSHOT_ASKED;
	snap.scheduled = purpose.scheduled;
	snap.asker = s->self;
	snap.serial = next_serial(c);
	snap.nr_takers = 0;
	volume_for_each_place(p, v)
		if (p->seen == SEEN_GOOD && may_take(c, s, p->machine, &snap, purpose))
			snap.taker[snap.nr_takers++] = (struct taker){ p->machine, TAKE_ASKED, 0 };
	if (purpose.every && snap.nr_takers && crowds_catalog(c, &snap, &purpose.keep))
		return -EDQUOT;
	r = snap.nr_takers ? catalog_add(c, RECORD_SNAPSHOT) : NULL;
	if (!r)
		return snap.nr_takers ? -ENOSPC : -EHOSTDOWN;
	r->snapshot = snap;
	return 0;
}

int snapshot_imagine(struct catalog *c, struct pool_snapshot *wish)
{
	struct record *r;

	if (!catalog_named(c, wish->volume))
		return -ENOENT;
	wish->state = SNAPSHOT_GOOD;
	wish->serial = next_serial(c);
	r = catalog_add(c, RECORD_SNAPSHOT);
	if (r)
		r->snapshot = *wish;
	return r ? 0 : -ENOSPC;
}

bool order_take(struct catalog *c, const u8 *uuid, u32 machine, enum take take)
{
	const struct pool_snapshot *snap = catalog_snapshot(c, uuid);
	struct taker *t = snap ? snapshot_taker(snap, machine) : NULL;

	if (!t || snap->state == SNAPSHOT_DELETED)
		return false;
	if (t->take <= TAKE_READY)
		t->take = take;
	return t->take == take;
}

void order_snapshot_close(struct catalog *c, const u8 *uuid)
{
	struct pool_snapshot *snap = catalog_snapshot(c, uuid);

	if (snap)
		snapshot_for_each_taker(t, snap)
			if (t->take == TAKE_ASKED)
				t->take = TAKE_FAILED;
}

int order_snapshot_cut(struct catalog *c, const u8 *uuid, struct raftblk_point end)
{
	struct pool_snapshot *snap = catalog_snapshot(c, uuid);

	if (!snap || snap->state == SNAPSHOT_DELETED)
		return -ENOENT;
	snap->state = SNAPSHOT_CUT;
	snap->end = end;
	return 0;
}

int order_snapshot_finish(struct catalog *c, const u8 *uuid)
{
	struct pool_snapshot *snap = catalog_snapshot(c, uuid);

	if (!snap || snap->state == SNAPSHOT_DELETED)
		return -ENOENT;
	if (!snapshot_count(snap, TAKE_HAS))
		return -ENODATA;
	snap->state = SNAPSHOT_GOOD;
	return 0;
}

/* ---- deleting ---- */

static bool is_being_cloned(const struct catalog *c, const u8 *uuid)
{
	catalog_for_each(r, c, RECORD_VOLUME)
		if (r->volume.state < VOLUME_READY && volume_is_clone(&r->volume) &&
		    !memcmp(r->volume.from, uuid, sizeof(r->volume.from)))
			return true;
	return false;
}

int order_snapshot_delete(struct catalog *c, const u8 *uuid)
{
	struct pool_snapshot *snap = catalog_snapshot(c, uuid);

	if (is_being_cloned(c, uuid))
		return -EBUSY;
	if (snap)
		snap->state = SNAPSHOT_DELETED;
	return 0;
}

static bool goes_with_volume(const struct catalog *c, const struct pool_snapshot *snap)
{
	return snap->scheduled && !is_being_cloned(c, snap->uuid);
}

bool snapshots_keep_volume(const struct catalog *c, const struct pool_volume *v)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (belongs_to(&r->snapshot, v->name) && !goes_with_volume(c, &r->snapshot))
			return v->state == VOLUME_READY;
	return false;
}

void order_snapshots_delete_scheduled(struct catalog *c, const char *volume)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (belongs_to(&r->snapshot, volume) && goes_with_volume(c, &r->snapshot))
			r->snapshot.state = SNAPSHOT_DELETED;
}

int order_snapshot_give_up(struct catalog *c, const struct sight *s, const u8 *uuid, u32 machine)
{
	struct pool_snapshot *snap = catalog_snapshot(c, uuid);
	struct taker *t = snap ? snapshot_taker(snap, machine) : NULL;

	if (!t || snap->state == SNAPSHOT_DELETED)
		return 0;
	if (snap->state != SNAPSHOT_GOOD || is_being_cloned(c, uuid))
		return -EBUSY;
	if (!has_substitute(snap, s, machine, true))
		return -ENODATA;
	t->take = TAKE_FAILED;
	return 0;
}

void order_snapshot_prune(struct catalog *c, const struct pool_snapshot *newest, u32 keep)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (in_series(&r->snapshot, newest) && count_newer(c, &r->snapshot, newest) >= keep)
			order_snapshot_delete(c, r->snapshot.uuid);
}

void order_snapshot_prune_by_age(struct catalog *c, const struct pool_snapshot *newest,
				 const struct retention *keep)
{
	const struct pool_snapshot *old[CATALOG_RECORDS], *now = catalog_snapshot(c, newest->uuid);

	/* Somebody may have deleted it meanwhile. */
	if (!now || now->state != SNAPSHOT_GOOD)
		return;
	for (u32 i = find_expired(c, newest, keep, old); i--;)
		order_snapshot_delete(c, old[i]->uuid);
}

/* ---- what tend says ---- */

static void taker_remove(struct pool_snapshot *snap, struct taker *t)
{
	snap->nr_takers--;
	memmove(t, t + 1, (snap->taker + snap->nr_takers - t) * sizeof(*t));
}

/* Only a machine itself leaves the list.  A snapshot that turns up again is checked again. */
static void note_own(struct pool_snapshot *snap, const struct sight *s)
{
	struct taker *t = snapshot_taker(snap, s->self);
	const struct sight_snapshot *has = sight_snapshot(s, snap->uuid);
	enum take unchecked = snap->state == SNAPSHOT_GOOD ? TAKE_ASKED : TAKE_READY;

	/* A suspect one stays, but counts only after another check. */
	if (has && has->suspect && t && (t->take == TAKE_HAS || t->take == TAKE_READY))
		t->take = unchecked;
	else if (has && !t && snap->nr_takers < ARRAY_SIZE(snap->taker))
		snap->taker[snap->nr_takers++] = (struct taker){ s->self, unchecked, 0 };
	else if (!has && t && s->knows_copies && snap->state != SNAPSHOT_ASKED)
		taker_remove(snap, t);
}

/* Has its command died?  If that is wrong, the command only begins again. */
static bool is_abandoned(const struct pool_snapshot *snap, const struct sight *s,
			 const struct memory *m)
{
	if (!sight_machine(s, s->self))
		return false;
	return !sight_hears(s, snap->asker) || (snap->asker == s->self && s->nobody_asks) ||
	       memory_moment_is_old(m, snap->moment, s->now);
}

void snapshots_revise(struct catalog *c, const struct sight *s, const struct memory *m)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT) {
		struct pool_snapshot *snap = &r->snapshot;

		for (u32 i = snap->nr_takers; i--;)
			if (sight_has_left(s, snap->taker[i].machine))
				taker_remove(snap, &snap->taker[i]);
		if (snap->state < SNAPSHOT_GOOD && is_abandoned(snap, s, m))
			snap->state = SNAPSHOT_DELETED;
		note_own(snap, s);
		if (snap->state == SNAPSHOT_DELETED && !snap->nr_takers)
			r->kind = RECORD_FREE;
	}
}
