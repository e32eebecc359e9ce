// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "lost.h"
#include "move.h"
#include "snapshot.h"

#define OBSTACLE(name, ...)	((struct obstacle){ .kind = OBSTACLE_##name, __VA_ARGS__ })

bool volume_is_changing(const struct pool_volume *v)
{
	volume_for_each_place(p, v)
		if (p->wanted ? !seen_votes(p->seen) : p->seen != SEEN_ABSENT)
			return true;
	return volume_count_wanted(v) < v->copies;
}

bool volume_is_moving(const struct catalog *c, const struct sight *s, const struct pool_volume *v)
{
	bool leaves = false;

	volume_for_each_place(p, v) {
		if (p->seen == SEEN_WAITING)
			return false;
		leaves |= !p->wanted && p->own == OWN_WORKS && sight_hears(s, p->machine) &&
			  !catalog_is_drained(c, p->machine);
	}
	return leaves && v->state == VOLUME_READY;
}

/* ---- what holds a copy ---- */

static bool is_held_by(const struct pool_snapshot *snap, const struct pool_volume *v, u32 machine)
{
	const struct taker *t = snapshot_taker(snap, machine);

	return t && t->take != TAKE_FAILED && snap->state != SNAPSHOT_DELETED &&
	       !strcmp(snap->volume, v->name);
}

bool copy_has_snapshots(const struct catalog *c, const struct pool_volume *v, u32 machine)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (is_held_by(&r->snapshot, v, machine))
			return true;
	return false;
}

static bool is_beside_other_copy(const struct pool_snapshot *snap, const struct pool_volume *v,
				 u32 machine)
{
	snapshot_for_each_taker(t, snap)
		if (t->machine != machine && t->take == TAKE_HAS && volume_wants(v, t->machine))
			return true;
	return false;
}

static struct obstacle check_release(const struct catalog *c, const struct pool_volume *v,
				     u32 machine)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (is_held_by(&r->snapshot, v, machine) &&
		    !is_beside_other_copy(&r->snapshot, v, machine))
			return OBSTACLE(SNAPSHOT, machine, &r->snapshot);
	return OBSTACLE(NONE);
}

static struct obstacle check_good(const struct sight *s, const struct pool_volume *v)
{
	volume_for_each_place(p, v)
		if (p->wanted && !place_is_good(s, p))
			return OBSTACLE(BAD_COPY, p->machine);
	return OBSTACLE(NONE);
}

static struct obstacle check_steady(const struct sight *s, const struct pool_volume *v)
{
	return volume_is_changing(v) ? OBSTACLE(CHANGING) : check_good(s, v);
}

/* A new copy gets the blocks that any present copy has.  So it is enough if one has them all. */
static struct obstacle check_blocks(const struct catalog *c, const struct sight *s,
				    const struct pool_volume *v)
{
	const struct place *lacking = lost_by_all(s, c, v);

	return lacking ? OBSTACLE(LOST_BLOCKS, lacking->machine) : OBSTACLE(NONE);
}

/* ---- a move ---- */

struct obstacle copy_obstacle(const struct catalog *c, const struct sight *s,
			      const struct pool_volume *v, u32 from)
{
	struct obstacle o = check_steady(s, v);

	if (!volume_wants_copy(v, from))
		return OBSTACLE(NO_COPY, from);
	if (!o.kind)
		o = check_release(c, v, from);
	return o.kind ? o : check_blocks(c, s, v);
}

struct obstacle order_move(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			   u32 from, u32 to, bool force)
{
	struct obstacle o = copy_obstacle(c, s, v, from);

	/* In release 0.3, a device ends with its machine's copy. */
	if (!s->upgraded)
		return OBSTACLE(OLD_RELEASE);
	if (!volume_wants(v, from) && volume_wants_copy(v, to))
		return OBSTACLE(NONE);
	if (o.kind && !(force && o.kind == OBSTACLE_LOST_BLOCKS))
		return o;
	if (machine_unfit_for(s, c, to, v))
		return OBSTACLE(UNFIT, to);
	volume_place(v, from)->wanted = false;
	volume_place_add(v, to)->wanted = true;
	return OBSTACLE(NONE);
}

/* The new copy may get its vote all the same.  Then tend moves it back. */
bool order_stay(struct pool_volume *v, u32 from, u32 to)
{
	struct place *old = volume_place(v, from), *new = volume_place(v, to);

	if (old && !old->wanted && old->seen == SEEN_GOOD && volume_wants(v, to) &&
	    !seen_votes(new->seen)) {
		old->wanted = true;
		new->wanted = false;
	}
	return volume_wants(v, from) && !volume_wants(v, to);
}

/* ---- the number of copies ---- */

/* tend chooses the machines, one at a time. */
static struct obstacle check_more(const struct catalog *c, const struct sight *s,
				  const struct pool_volume *v, u32 copies)
{
	struct obstacle o = check_steady(s, v);
	u32 nr = v->copies;

	sight_for_each_machine(m, s) {
		enum unfit why = machine_unfit_for(s, c, m->id, v);

		nr += why == FIT || why == UNFIT_BUSY;
	}
	return o.kind || nr >= copies ? o : OBSTACLE(FEW_MACHINES);
}

/*
 * Copies that are not good have to go.  Then come those with lost blocks, drained ones, and those
 * that no device reads.
 */
static u32 rank_to_go(const struct catalog *c, const struct sight *s, const struct pool_volume *v,
		      const struct place *p)
{
	if (!place_is_good(s, p))
		return 5;
	if (check_release(c, v, p->machine).kind)
		return 0;
	if (lost_on(c, v, p->machine))
		return 4;
	return catalog_is_drained(c, p->machine) ? 3 : 1 + !volume_has_user(v, p->machine);
}

static struct place *next_to_go(const struct catalog *c, const struct sight *s,
				struct pool_volume *v)
{
	struct place *best = NULL;
	u32 highest = 0;

	volume_for_each_place(p, v) {
		u32 rank = rank_to_go(c, s, v, p);

		if (!p->wanted || rank < highest)
			continue;
		if (!best || rank > highest ||
		    machine_share(c, p->machine) > machine_share(c, best->machine))
			best = p;
		highest = rank;
	}
	return best;
}

/* The group needs a majority of its present voters to remove one. */
static struct obstacle check_majority(const struct sight *s, const struct pool_volume *v)
{
	u32 good = 0, bad = 0;

	volume_for_each_part(p, v) {
		if (place_is_good(s, p))
			good |= place_bit(v, p);
		else if (seen_votes(p->seen) && !(bad && place_is_witness(v, p)))
			bad = p->machine;
	}
	return volume_is_majority(v, good, VOTERS_SEEN) ? OBSTACLE(NONE) : OBSTACLE(BAD_COPY, bad);
}

/* This changes @v even if it meets an obstacle. */
static struct obstacle shed(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			    u32 copies)
{
	struct obstacle o = check_majority(s, v);

	while (!o.kind && volume_count_wanted(v) > copies) {
		struct place *p = next_to_go(c, s, v);

		o = check_release(c, v, p->machine);
		p->wanted = false;
	}
	return o.kind ? o : check_good(s, v);
}

struct obstacle order_copies(const struct catalog *c, const struct sight *s, struct pool_volume *v,
			     u32 copies, bool force)
{
	struct pool_volume next = *v;
	struct obstacle o;

	if (copies == v->copies)
		return OBSTACLE(NONE);
	/* A leader of release 0.3 keeps as many voters as its superblock says. */
	if (!s->upgraded)
		return OBSTACLE(OLD_RELEASE);
	o = copies > v->copies ? check_more(c, s, v, copies) : shed(c, s, &next, copies);
	if (!o.kind && copies < v->copies && !force)
		o = check_blocks(c, s, &next);
	next.copies = copies;
	if (!o.kind)
		*v = next;
	return o;
}

/* A removal may be done, or on its way.  Then tend makes that copy again. */
static void unshed(struct pool_volume *v, const struct pool_volume *old)
{
	v->copies = old->copies;
	volume_for_each_place(p, v)
		if (volume_wants(old, p->machine) && volume_count_wanted(v) < v->copies)
			p->wanted = true;
}

bool order_copies_back(const struct catalog *c, const struct sight *s, struct pool_volume *v,
		       const struct pool_volume *old)
{
	struct pool_volume next = *v;

	if (old->copies > v->copies) {
		unshed(v, old);
		return true;
	}
	volume_for_each_place(p, &next) {
		if (!p->wanted || volume_wants(old, p->machine))
			continue;
		if (check_release(c, &next, p->machine).kind)
			return false;
		p->wanted = false;
	}
	next.copies = old->copies;
	if (volume_count_wanted(&next) != next.copies || check_good(s, &next).kind ||
	    check_majority(s, v).kind)
		return false;
	*v = next;
	return true;
}
