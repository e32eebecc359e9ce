// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "choose.h"
#include "chores.h"
#include "lost.h"
#include "room.h"
#include "snapshot.h"
#include "witness.h"

static_assert(CHORE_KINDS <= MEMORY_CHORES, "each kind has a pause of its own");

const u8 no_volume[16];

/*
 * The chores are collected kind by kind, so that the list has the most urgent ones.
 * @rebuilds: those that this machine has begun, and those in the list
 * @pending: the bytes that this machine's new copies still take, with those in the list
 */
struct list {
	const struct sight *s;
	const struct catalog *c;
	const struct memory *m;
	enum chore_kind kind;
	u32 nr;
	u32 rebuilds;
	u64 pending;
	struct chore *chores;
};

static bool add(struct list *l, enum chore_kind kind, const u8 *uuid, u32 member)
{
	struct chore *chore = &l->chores[l->nr];

	if (kind != l->kind || l->nr == CHORES_MAX || !memory_is_due(l->m, uuid, kind, l->s->now))
		return false;
	*chore = (struct chore){ .kind = kind, .member = member };
	memcpy(chore->uuid, uuid, sizeof(chore->uuid));
	l->nr++;
	return true;
}

static bool has_room(const struct list *l, const struct pool_volume *v)
{
	return l->s->now < l->s->space_at + SPACE_FRESH_MS &&
	       room_for_rebuild(l->c, v, l->s->self, l->pending);
}

static u64 bytes_lacking(const struct pool_volume *v, const struct sight_copy *copy)
{
	return v->used - min(v->used, copy ? copy->used : 0);
}

/* Each copy that is filled from the others begins here.  Only a ready volume's is a rebuild. */
static void add_filling(struct list *l, enum chore_kind kind, const struct pool_volume *v)
{
	bool rebuilds = kind == CHORE_RENEW || v->state == VOLUME_READY;

	if ((rebuilds && l->rebuilds >= REBUILDS_AT_ONCE) || !has_room(l, v) ||
	    !add(l, kind, v->uuid, 0))
		return;
	l->rebuilds += rebuilds;
	if (l->s->witness)
		return;
	l->pending += max(room_of_rebuild(l->c, v, l->s->self),
			  bytes_lacking(v, sight_copy(l->s, v->uuid)));
	l->chores[l->nr - 1].bytes = l->pending;
}

/* ---- as a volume's leader ---- */

/*
 * Return a member that is not wanted and can be spared, or 0.  A good one goes late, because the
 * majority may need it until the others have gone.  A witness that works goes last.
 */
static u32 member_to_drop(const struct pool_volume *v, const struct sight_group *g)
{
	u32 voters = 0, good = 0, spare = 0, witness = 0;

	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++) {
		voters += !m->witness && seen_votes(m->seen);
		good += !m->witness && m->seen == SEEN_GOOD && volume_wants(v, m->machine);
	}
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++) {
		if (volume_wants(v, m->machine) || group_replaces(g, m->id))
			continue;
		if (m->witness && witness_may_go(v, g, m)) {
			if (m->seen != SEEN_GOOD)
				return m->id;
			witness = m->id;
		}
		if (m->witness)
			continue;
		if (!seen_votes(m->seen) || (m->seen == SEEN_BAD && voters > v->copies))
			return m->id;
		if (!spare || m->seen != SEEN_GOOD)
			spare = m->id;
	}
	return good >= v->copies ? spare ?: witness : 0;
}

static bool is_witness(const struct sight_group *g, u32 id)
{
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++)
		if (m->id == id)
			return m->witness;
	return false;
}

static bool all_have_room(const struct pool_volume *v, const struct sight_group *g)
{
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++) {
		const struct place *p = volume_place(v, m->machine);

		if (!m->witness && (!p || !p->has_room || m->seen != SEEN_GOOD))
			return false;
	}
	return true;
}

static bool all_answer(const struct sight_group *g)
{
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++)
		if (m->seen == SEEN_BAD || m->seen == SEEN_SILENT)
			return false;
	return true;
}

/*
 * No new copy takes the place of this member, so nobody has read the blocks of those that stay.  A
 * comparison repairs the blocks that a disk cannot read, or else makes them known as lost.  A copy
 * that does not work cannot take part, so it goes without one if two good ones stay.  If only this
 * copy stays, it is enough to read this one.
 */
static bool needs_verify(const struct list *l, const struct sight_copy *copy, u32 leaving)
{
	const struct sight_group *g = &copy->group;
	bool began = memory_began_verify(l->m, copy->uuid);
	enum seen seen = SEEN_ABSENT;
	u32 good = 0;

	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++) {
		if (m->witness)
			continue;
		good += m->seen == SEEN_GOOD;
		seen = m->id == leaving ? m->seen : seen;
	}
	if (!seen_votes(seen) || (began && copy->verified))
		return false;
	if (seen == SEEN_BAD && good == 1 && began && copy->was_read)
		return false;
	return seen == SEEN_GOOD || good < 2 || (began && copy->verifying);
}

static void add_for_group(struct list *l, const struct pool_volume *v,
			  const struct sight_copy *copy)
{
	u32 spare = member_to_drop(v, &copy->group);

	if (lost_by_all(l->s, l->c, v) && !is_witness(&copy->group, spare))
		spare = 0;
	if (copy->lacks_features && all_answer(&copy->group))
		add(l, CHORE_UPGRADE, v->uuid, 0);
	if (spare && !needs_verify(l, copy, spare))
		add(l, CHORE_DROP, v->uuid, spare);
	else if (spare && !copy->verifying)
		add(l, CHORE_VERIFY, v->uuid, 0);
	else if (spare)
		return;
	else if (copy->size < v->wanted_size && all_have_room(v, &copy->group))
		add(l, CHORE_RESIZE, v->uuid, 0);
}

/* ---- for this machine's copies ---- */

static bool may_start(const struct sight *s, const struct sight_copy *copy)
{
	if (copy->state != COPY_STOPPED)
		return copy->state <= COPY_DOWN;
	return s->knows_copies && s->space.trouble != THIN_BROKEN &&
	       room_fits(&s->space, 0, ROOM_RESTART);
}

/* This machine may have started from an old image of its disk, and the volume may have moved. */
bool copy_awaits_pool(const struct sight *s, const struct catalog *c, const struct sight_copy *copy)
{
	return copy->alone && copy->state <= COPY_DOWN && s->nr_machines > 1 &&
	       ((!c && !s->catalog_is_damaged) || s->recalling || s->set_back);
}

/* Do the other machines have a majority of whole copies, as far as the catalog knows? */
static bool others_are_good(const struct sight *s, const struct pool_volume *v)
{
	u32 good = 0;

	volume_for_each_part(p, v)
		if (p->machine != s->self && place_is_good(s, p))
			good |= place_bit(v, p);
	return volume_is_majority(v, good, VOTERS_SEEN);
}

/* The old copy goes first.  It may have blocks that the others have lost. */
static bool may_renew(const struct list *l, const struct pool_volume *v,
		      const struct sight_copy *copy)
{
	const struct sight *s = l->s;

	return copy->state <= COPY_DOWN && memory_is_unusable(l->m, copy->uuid) && v &&
	       volume_wants(v, s->self) && s->knows_copies && !s->space.trouble &&
	       l->rebuilds < REBUILDS_AT_ONCE && has_room(l, v) && others_are_good(s, v) &&
	       (s->witness || !lost_by_all(s, l->c, v));
}

/* Is @copy new, and still getting its data? */
static bool is_filling(const struct sight *s, const struct pool_volume *v,
		       const struct sight_copy *copy)
{
	const struct place *p = v ? volume_place(v, s->self) : NULL;

	return copy->learner && p && p->seen != SEEN_WAITING;
}

/* CHORE_GIVE_UP stops a new copy that its leader keeps for the lost blocks of the others. */
static bool is_parked(const struct list *l, const struct pool_volume *v,
		      const struct sight_copy *copy)
{
	const struct place *p = v ? volume_place(v, l->s->self) : NULL;

	return copy->state == COPY_DOWN && p && p->seen != SEEN_ABSENT && !seen_votes(p->seen) &&
	       lost_elsewhere(l->c, v, l->s->self) && !has_room(l, v);
}

/* A copy hears that it has left only from members that it knows, and those may all have left. */
static bool may_have_left(const struct list *l, const struct pool_volume *v,
			  const struct sight_copy *copy)
{
	if (!copy->isolated || !v || !memory_is_due(l->m, no_volume, CHORE_ASK, l->s->now))
		return false;
	volume_for_each_place(p, v)
		if (p->machine != l->s->self && place_is_good(l->s, p))
			return true;
	return false;
}

/* A blank copy that votes was not always blank.  Its thin pool may have lost the data. */
static bool was_never_used(const struct pool_volume *v, const struct place *p,
			   const struct sight_copy *copy)
{
	return copy->state == COPY_BLANK && v && !(p && seen_votes(p->seen));
}

/* @v is NULL if the record is missing or damaged.  That frees nothing. */
static void add_for_copy(struct list *l, const struct pool_volume *v, const struct sight_copy *copy)
{
	const struct place *p = v ? volume_place(v, l->s->self) : NULL;

	/* At any moment, the copy's minor number may become that of the device alone. */
	if (copy->hands_over)
		return;
	if (may_have_left(l, v, copy))
		add(l, CHORE_ASK, copy->uuid, 0);
	if (copy->wants_to_lead)
		add(l, CHORE_LEAD, copy->uuid, 0);
	if (was_never_used(v, p, copy) || copy->state == COPY_LEFT ||
	    (v && v->state == VOLUME_DELETED))
		add(l, CHORE_FREE, copy->uuid, 0);
	/*
	 * A copy that does not run cannot be told that it has left.  But without a leader the
	 * record may be out of date, and the group may need this copy's vote.
	 */
	else if (copy->state != COPY_UP && p && !p->wanted && p->seen == SEEN_ABSENT &&
		 volume_is_led(l->s, v))
		add(l, CHORE_FREE_IF_LEFT, copy->uuid, 0);
	else if (may_renew(l, v, copy))
		add_filling(l, CHORE_RENEW, v);
	else if (is_filling(l->s, v, copy) && !room_fits(&l->s->space, l->pending, ROOM_FILLING))
		add(l, CHORE_GIVE_UP, copy->uuid, copy->learner);
	else if (is_parked(l, v, copy))
		return;
	/* A machine gives up its place only without a copy, so one without a place is old. */
	else if (copy_awaits_pool(l->s, l->c, copy) || (copy->alone && v && !p))
		return;
	else if (may_start(l->s, copy) && (v || copy->state != COPY_BLANK))
		add(l, CHORE_START, copy->uuid, 0);
	else if (l->s->witness)
		return;
	else if (copy->state == COPY_UP && v && copy->room < v->wanted_size)
		add(l, CHORE_EXTEND, copy->uuid, 0);
	else if (copy->leads && copy->settled && v)
		add_for_group(l, v, copy);
}

/* Count this machine's copies that have a leader, but have not caught up yet. */
static u32 rebuilds_begun(const struct sight *s, const struct catalog *c)
{
	u32 nr = 0;

	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++) {
		const struct pool_volume *v = catalog_volume(c, copy->uuid);
		const struct place *p = v ? volume_place(v, s->self) : NULL;

		if (p && v->state == VOLUME_READY && copy->state == COPY_UP && !copy->leaderless)
			nr += p->seen != SEEN_WAITING && p->seen != SEEN_GOOD &&
			      p->seen != SEEN_BEHIND;
	}
	return nr;
}

/* What the new copies here take beyond the figures of LVM, which may be older than their data. */
static u64 bytes_pending(const struct sight *s, const struct catalog *c, const struct memory *m)
{
	u64 bytes = 0;

	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++) {
		const struct pool_volume *v = catalog_volume(c, copy->uuid);

		if (v && ((is_filling(s, v, copy) && !copy->leaderless) ||
			  (copy->state == COPY_UP && memory_has_filled_lately(m, s, copy->uuid))))
			bytes += bytes_lacking(v, copy);
	}
	return bytes;
}

static bool is_to_clone(const struct sight *s, const struct pool_volume *v)
{
	const struct place *p = volume_place(v, s->self);

	return volume_wants(v, s->self) && p->founds &&
	       sight_snapshot(s, p->drafted ? v->uuid : v->from);
}

/* Is the draft for @v whole, and still needed? */
static bool keeps_draft(const struct sight *s, const struct pool_volume *v)
{
	return v && is_to_clone(s, v) && volume_place(v, s->self)->drafted;
}

/*
 * No other machine has a copy of a new volume, and nobody has used it.  So the founder may begin
 * again as often as it has to.  A clone's copy may have voted, so it is made only once.  Later, a
 * lost copy comes only from the group.
 */
static void add_for_missing(struct list *l, const struct pool_volume *v)
{
	const struct sight *s = l->s;

	if (!s->knows_copies || !volume_wants(v, s->self) || sight_copy(s, v->uuid))
		return;
	if (sight_snapshot(s, v->uuid) && !keeps_draft(s, v))
		return;
	if (is_to_clone(s, v))
		add(l, CHORE_CLONE, v->uuid, 0);
	else if (v->state == VOLUME_NEW && v->founder == s->self && !volume_is_clone(v))
		add(l, CHORE_FOUND, v->uuid, 0);
	else if ((v->state == VOLUME_FOUNDED || v->state == VOLUME_READY) && volume_is_led(s, v))
		add_filling(l, CHORE_JOIN, v);
}

/* A device that comes before this machine's copy would not read from it. */
static bool may_follow(const struct sight *s, const struct pool_volume *heir)
{
	return heir->state == VOLUME_READY &&
	       (!is_to_clone(s, heir) || volume_place(heir, s->self)->own == OWN_REFUSED);
}

static void add_for_device(struct list *l, const struct catalog *c, const struct sight_device *d)
{
	const struct pool_volume *v = c ? catalog_volume(c, d->uuid) : NULL;
	const struct pool_volume *heir = v ? volume_heir(c, v, l->s->self) : NULL;
	const struct sight_copy *copy = sight_copy(l->s, d->uuid);

	if (heir && !may_follow(l->s, heir))
		return;
	if (copy && copy_awaits_pool(l->s, c, copy))
		return;
	if (v && v->state == VOLUME_DELETED)
		add(l, heir ? CHORE_FOLLOW : CHORE_DETACH, d->uuid, 0);
	else if (!d->up)
		add(l, CHORE_ATTACH, d->uuid, 0);
}

/* ---- for snapshots ---- */

/* A missing record frees nothing. */
static void add_for_snapshot(struct list *l, const struct catalog *c,
			     const struct sight_snapshot *own)
{
	const struct pool_snapshot *snap = catalog_snapshot(c, own->uuid);
	const struct taker *t = snap ? snapshot_taker(snap, l->s->self) : NULL;

	if (own->draft ? !keeps_draft(l->s, catalog_volume(c, own->uuid)) :
			 t && (snap->state == SNAPSHOT_DELETED || t->take == TAKE_FAILED))
		add(l, CHORE_FREE_SNAPSHOT, own->uuid, 0);
	else if (t && t->take <= TAKE_READY && snap->state != SNAPSHOT_ASKED && !own->suspect)
		add(l, CHORE_CHECK, own->uuid, 0);
}

bool snapshot_is_due(const struct sight *s, const struct pool_snapshot *snap)
{
	const struct taker *t = snapshot_taker(snap, s->self);

	return snap->state == SNAPSHOT_ASKED && t && t->take <= TAKE_READY && s->knows_copies &&
	       !sight_snapshot(s, snap->uuid);
}

static void add_for_snapshots(struct list *l, const struct catalog *c)
{
	const struct sight *s = l->s;

	if (l->kind == CHORE_CHECK || l->kind == CHORE_FREE_SNAPSHOT)
		for (u32 i = 0; i < s->nr_snapshots; i++)
			add_for_snapshot(l, c, &s->snapshot[i]);
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (snapshot_is_due(s, &r->snapshot) && add(l, CHORE_TAKE, r->snapshot.uuid, 0))
			return;
}

u32 chores_list(const struct sight *s, const struct catalog *c, const struct memory *m,
		struct chore chores[CHORES_MAX])
{
	struct list l = { .s = s, .c = c, .m = m, .chores = chores };

	l.rebuilds = c ? rebuilds_begun(s, c) : 0;
	l.pending = c && !s->witness ? bytes_pending(s, c, m) : 0;
	for (; l.kind < CHORE_KINDS; l.kind++) {
		if (s->knows_copies && s->set_back)
			add(&l, CHORE_SET_BACK, no_volume, 0);
		if (s->knows_copies && s->space.trouble == THIN_MISSING && !s->nr_copies && c)
			add(&l, CHORE_MAKE_THIN, no_volume, 0);
		for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++)
			add_for_copy(&l, c ? catalog_volume(c, copy->uuid) : NULL, copy);
		for (const struct sight_device *d = s->device; d < s->device + s->nr_devices; d++)
			add_for_device(&l, c, d);
		if (!c)
			continue;
		catalog_for_each(r, c, RECORD_VOLUME)
			add_for_missing(&l, &r->volume);
		add_for_snapshots(&l, c);
	}
	return l.nr;
}

/* ---- joining ---- */

struct join_plan join_plan(const struct pool_volume *v, const struct sight_group *g, u32 self)
{
	const struct sight_member *own = group_member_on(g, self);
	const struct place *place = volume_place(v, self);
	bool witness = place && place_is_witness(v, place);
	struct join_plan plan = { 0 };
	u32 staying = 0;

	/* A voter whose logical volume is lost has to be replaced.  It must never start empty. */
	if (own)
		return seen_votes(own->seen) ? (struct join_plan){ .replaces = own->id } :
					       (struct join_plan){ .drop = own->id };
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++) {
		const struct place *p = volume_place(v, m->machine);

		/* A witness replaces only a witness, and a copy only a copy. */
		if (m->witness != witness)
			continue;
		staying += seen_votes(m->seen);
		if (seen_votes(m->seen) && !volume_wants(v, m->machine) &&
		    !group_replaces(g, m->id) && (!plan.replaces || !p || p->seen != SEEN_GOOD))
			plan.replaces = m->id;
	}
	return staying < (witness ? 1 : v->copies) ? (struct join_plan){ 0 } : plan;
}
