// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "choose.h"
#include "orders.h"
#include "room.h"
#include "snapshot.h"
#include "witness.h"

static int check_name(const struct catalog *c, const char *name)
{
	return catalog_named(c, name) ? -EEXIST : snapshot_of_volume(c, name) ? -ENOTEMPTY : 0;
}

static int add_volume(struct catalog *c, const struct sight *s, struct pool_volume *v)
{
	struct record *r = catalog_add(c, RECORD_VOLUME);

	if (!r)
		return -ENOSPC;
	v->state = VOLUME_NEW;
	v->wanted_size = v->size;
	volume_for_each_place(p, v)
		if (!v->founder && sight_hears(s, p->machine))
			v->founder = p->machine;
	r->volume = *v;
	return 0;
}

static bool has_other_user(const struct pool_volume *v, const u32 *fenced, u32 nr)
{
	struct pool_volume rest = *v;

	for (u32 i = 0; i < nr; i++)
		volume_user_remove(&rest, fenced[i]);
	return rest.nr_users;
}

/* The machine that has gone last is the most likely to come back. */
static u32 choose_away(const struct catalog *c, const struct sight *s, const struct pool_volume *v)
{
	const struct sight_machine *best = NULL;

	sight_for_each_machine(m, s)
		if (machine_may_follow(s, c, m->id, v) && (!best || m->away_ms < best->away_ms))
			best = m;
	return best ? best->id : 0;
}

int volume_choose_places(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			 const struct placement *where)
{
	u32 present = 0, witness;

	for (const u32 *id = where->named; id < where->named + where->nr_named; id++) {
		if (machine_unfit_for(s, c, *id, v) && !machine_may_follow(s, c, *id, v))
			return -ENXIO;
		volume_place_add(v, *id)->wanted = true;
	}
	while (v->nr_places < v->copies) {
		u32 machine = where->preferred;

		if (machine_unfit_for(s, c, machine, v))
			machine = machine_choose(s, c, v) ?: choose_away(c, s, v);
		if (!machine)
			return -EHOSTDOWN;
		volume_place_add(v, machine)->wanted = true;
	}
	witness = volume_needs_witness(v) ? witness_choose(s, c, v) : 0;
	if (witness)
		volume_part_add(v, witness, true)->wanted = true;
	volume_for_each_part(p, v)
		present |= sight_hears(s, p->machine) ? place_bit(v, p) : 0;
	return volume_is_majority(v, present, VOTERS_PLANNED) ? 0 : -EHOSTDOWN;
}

int order_create(struct catalog *c, const struct sight *s, const struct pool_volume *wish,
		 const struct placement *where)
{
	struct pool_volume v = *wish;

	if (catalog_volume(c, v.uuid))
		return 0;
	return check_name(c, v.name) ?: volume_choose_places(c, s, &v, where) ?:
	       add_volume(c, s, &v);
}

/* ---- from a snapshot ---- */

static bool may_clone(const struct catalog *c, const struct sight *s,
		      const struct pool_snapshot *snap, const struct taker *t)
{
	return t->take == TAKE_HAS && !clone_unfit(s, c, t->machine, snap);
}

/*
 * A new volume goes into a thin pool that is nearly full only if no other one has the snapshot.
 * The clones that are there may not have written their logs yet.
 */
static bool is_spared(const struct catalog *c, const struct sight *s,
		      const struct pool_snapshot *snap, u32 machine)
{
	u64 logs = room_log_bytes(snap);

	if (snapshot_unfit(s, c, machine) != UNFIT_FULL)
		return false;
	snapshot_for_each_taker(t, snap)
		if (may_clone(c, s, snap, t) && !snapshot_unfit(s, c, t->machine))
			return true;
	catalog_for_each(r, c, RECORD_VOLUME)
		if (volume_is_clone(&r->volume) && volume_wants(&r->volume, machine))
			logs += r->volume.log_bytes;
	return !room_for_log(catalog_machine(c, machine), logs);
}

u32 snapshot_cloners(const struct catalog *c, const struct sight *s,
		     const struct pool_snapshot *snap)
{
	u32 nr = 0;

	snapshot_for_each_taker(t, snap)
		nr += may_clone(c, s, snap, t);
	return nr;
}

/*
 * A snapshot may be from a time with more copies.  Then a rollback has to choose, and keeps those
 * that the volume has now, so that no device loses its local copy.
 */
static bool keeps_copy(const struct catalog *c, const struct sight *s, const struct pool_volume *v,
		       u32 machine)
{
	return volume_is_rollback(v) && volume_wants(catalog_volume(c, v->replaces), machine) &&
	       snapshot_cloners(c, s, catalog_snapshot(c, v->from)) > v->copies;
}

/* Return the next founder of @v, or 0.  Drained machines come last. */
static u32 choose_cloner(const struct catalog *c, const struct sight *s,
			 const struct pool_volume *v, u32 preferred)
{
	const struct pool_snapshot *snap = catalog_snapshot(c, v->from);
	u32 best = 0, drained = 0, highest = 0;

	snapshot_for_each_taker(t, snap) {
		u32 rank = 2 * keeps_copy(c, s, v, t->machine) + (t->machine == preferred);

		if (!may_clone(c, s, snap, t) || volume_place(v, t->machine))
			continue;
		if (!volume_is_rollback(v) && is_spared(c, s, snap, t->machine))
			continue;
		if (catalog_is_drained(c, t->machine)) {
			drained = drained ?: t->machine;
			continue;
		}
		if (rank < highest)
			continue;
		if (!best || rank > highest ||
		    machine_share(c, t->machine) < machine_share(c, best))
			best = t->machine;
		highest = rank;
	}
	return best ?: drained;
}

/* The machines without the snapshot get their copies later, as after a loss. */
static int add_clone(struct catalog *c, const struct sight *s, struct pool_volume *v, u32 preferred)
{
	const struct pool_snapshot *snap = catalog_snapshot(c, v->from);
	u32 machine;

	if (!snap || snap->state != SNAPSHOT_GOOD)
		return -ENODATA;
	while (v->nr_cloners < v->copies && (machine = choose_cloner(c, s, v, preferred))) {
		v->cloner[v->nr_cloners++] = snapshot_taker(snap, machine)->was ?: machine;
		v->place[v->nr_places++] = (struct place){
			.machine = machine, .wanted = true, .founds = true,
		};
	}
	v->size = snap->size;
	v->log_bytes = snap->log_bytes;
	v->block_size = snap->block_size;
	v->extent = snap->extent;
	v->large = snap->large;
	return v->nr_cloners ? add_volume(c, s, v) : -EHOSTDOWN;
}

int order_clone(struct catalog *c, const struct sight *s, const struct pool_volume *wish,
		const struct placement *where)
{
	struct pool_volume v = *wish;

	return catalog_volume(c, v.uuid) ? 0 :
	       check_name(c, v.name) ?: add_clone(c, s, &v, where->preferred);
}

int order_drafted(struct catalog *c, const u8 *uuid, u32 machine)
{
	struct pool_volume *v = catalog_volume(c, uuid);

	if (!v || !volume_wants(v, machine) || !volume_place(v, machine)->founds)
		return -ESTALE;
	volume_place(v, machine)->drafted = true;
	return 0;
}

int order_rollback_claim(struct catalog *c, const struct rollback *r)
{
	struct pool_volume *old = catalog_volume(c, r->replaces);

	if (!old || old->state != VOLUME_READY)
		return -ESTALE;
	memcpy(old->claim, r->uuid, sizeof(old->claim));
	return 0;
}

static bool has_claim(const struct pool_volume *v, const u8 *uuid)
{
	return !memcmp(v->claim, uuid, sizeof(v->claim));
}

bool rollback_may_lift(const struct catalog *c, const struct rollback *r)
{
	const struct pool_volume *old = catalog_volume(c, r->replaces);
	static const u8 none[16];

	return old && old->state == VOLUME_READY &&
	       (has_claim(old, r->uuid) || has_claim(old, none));
}

/* Nobody gets the device of a volume that is not ready, so such a one has nothing to keep. */
static bool may_be_replaced(const struct catalog *c, const struct pool_volume *old,
			    const struct rollback *r)
{
	const struct pool_snapshot *before = catalog_snapshot(c, r->before);

	if (old->state != VOLUME_READY)
		return old->state != VOLUME_DELETED;
	if (!before || before->state != SNAPSHOT_GOOD || !snapshot_count(before, TAKE_HAS))
		return false;
	return has_claim(old, r->uuid) && !has_other_user(old, r->fenced, r->nr_fenced);
}

int order_rollback(struct catalog *c, const struct sight *s, const struct rollback *r)
{
	const struct pool_volume *old = catalog_volume(c, r->replaces);
	struct pool_volume v = { .state = VOLUME_NEW };

	if (catalog_volume(c, r->uuid))
		return 0;
	if (!old || !may_be_replaced(c, old, r))
		return -ESTALE;
	memcpy(v.name, old->name, sizeof(v.name));
	memcpy(v.uuid, r->uuid, sizeof(v.uuid));
	memcpy(v.from, r->from, sizeof(v.from));
	memcpy(v.replaces, r->replaces, sizeof(v.replaces));
	memcpy(v.user, old->user, sizeof(v.user));
	v.nr_users = old->nr_users;
	v.copies = old->copies;
	return add_clone(c, s, &v, s->self);
}

/* ---- the others ---- */

int volume_check_ready(const struct pool_volume *v)
{
	if (!v || v->state == VOLUME_DELETED)
		return -ENOENT;
	return v->state == VOLUME_READY ? 0 : -EAGAIN;
}

int order_attach(struct catalog *c, const u8 *uuid, u32 user)
{
	struct pool_volume *v = catalog_volume(c, uuid);
	int err = volume_check_ready(v);

	if (err)
		return err;
	/* This user may have written and gone again before a rollback looks at the list. */
	memset(v->claim, 0, sizeof(v->claim));
	return volume_user_add(v, user) ? 0 : -ENOSPC;
}

int order_resize(struct catalog *c, const u8 *uuid, u64 size)
{
	struct pool_volume *v = catalog_volume(c, uuid);
	int err = volume_check_ready(v);

	if (err || size == v->wanted_size)
		return err;
	/* The group may have grown already, although the record does not say so yet. */
	if (size < v->wanted_size)
		return -ERANGE;
	if (size > volume_limit(v->extent))
		return -EFBIG;
	v->wanted_size = size;
	volume_for_each_place(p, v)
		p->has_room = false;
	return 0;
}

/* A rollback that cannot finish keeps its snapshot from being deleted, so it goes first. */
bool volume_has_snapshots(const struct catalog *c, const struct pool_volume *v)
{
	return v->state == VOLUME_READY && snapshot_of_volume(c, v->name);
}

int order_prepare_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr)
{
	const struct pool_volume *v = catalog_volume(c, uuid);
	int err;

	if (!v || !volume_has_snapshots(c, v))
		return 0;
	err = snapshots_keep_volume(c, v) ? -ENOTEMPTY : has_other_user(v, fenced, nr) ? -EBUSY : 0;
	if (!err)
		order_snapshots_delete_scheduled(c, v->name);
	return err;
}

int order_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr)
{
	struct pool_volume *v = catalog_volume(c, uuid);

	if (!v || v->state == VOLUME_DELETED)
		return 0;
	if (volume_has_snapshots(c, v))
		return -ENOTEMPTY;
	if (has_other_user(v, fenced, nr))
		return -EBUSY;
	v->state = VOLUME_DELETED;
	return 0;
}

int order_give_up(struct catalog *c, const u8 *uuid)
{
	const struct pool_volume *v = catalog_volume(c, uuid);

	return v && v->state == VOLUME_READY ? -EBUSY : order_delete(c, uuid, NULL, 0);
}

/* A machine may have died before it has reported. */
int order_drain(struct catalog *c, u32 machine, bool drained)
{
	struct pool_machine *m = catalog_machine_add(c, machine);

	if (!m)
		return -ENOSPC;
	m->drained = drained;
	return 0;
}

/* Return the record of the settings.  Add it if it is missing, or return NULL without room. */
static struct record *settings_of(struct catalog *c)
{
	struct record *settings;

	catalog_for_each(r, c, RECORD_SETTINGS)
		return r;
	settings = catalog_add(c, RECORD_SETTINGS);
	if (settings)
		settings->replace_after_ms = REPLACE_AFTER_DEFAULT;
	return settings;
}

int order_replace_after(struct catalog *c, u64 ms)
{
	struct record *settings = settings_of(c);

	if (!settings)
		return -ENOSPC;
	settings->replace_after_ms = ms;
	return 0;
}

int order_default_copies(struct catalog *c, u32 copies)
{
	struct record *settings = settings_of(c);

	if (!settings)
		return -ENOSPC;
	settings->default_copies = copies;
	return 0;
}

const struct pool_volume *volume_that_needs(const struct catalog *c, const struct sight *s,
					    u32 machine)
{
	catalog_for_each(r, c, RECORD_VOLUME) {
		const struct place *p = volume_place(&r->volume, machine);

		if (p && r->volume.state != VOLUME_DELETED &&
		    (p->wanted || seen_votes(p->seen) || sight_hears(s, machine)))
			return &r->volume;
	}
	return NULL;
}
