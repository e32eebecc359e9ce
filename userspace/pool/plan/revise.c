// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "choose.h"
#include "lost.h"
#include "revise.h"
#include "room.h"
#include "snapshot.h"
#include "witness.h"

#define USED_STEP	(4ULL << 20)	/* less than this, or than a sixteenth, is no news */

/* ---- what any machine says about itself ---- */

static void note_copies(struct machine_profile *profile, const struct sight *s,
			const struct memory *m)
{
	profile->disk_fails = false;
	profile->verifying = false;
	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++) {
		profile->disk_fails |= copy->unreadable;
		profile->verifying |= copy->verifying && memory_began_verify(m, copy->uuid);
	}
	lost_report(profile, s);
}

static void note_machine(struct catalog *c, const struct sight *s, const struct memory *m)
{
	struct pool_machine *own = catalog_machine_add(c, s->self);

	if (!own)
		return;
	if (s->witness)
		catalog_note_witness(c, s->self);
	if (s->knows_copies)
		own->space = s->space;
	else
		own->space.trouble = THIN_MISSING;
	if (!own->space.trouble && s->now < m->failing_until)
		own->space.trouble = THIN_FAILING;
	strcpy(own->error, m->error);
	own->profile.missing_disk = s->missing_disk;
	own->profile.sector_size = s->sector_size;
	strcpy(own->profile.host, s->host);
	own->profile.usage = s->usage;
	own->profile.free_bytes = s->free_bytes;
	own->profile.repaired = m->repaired_before + s->repaired;
	own->profile.snapshot_failed = s->now < m->snapshot_failed_until;
	note_copies(&own->profile, s, m);
}

static enum own own_state(const struct sight_copy *copy)
{
	if (copy->state != COPY_UP)
		return OWN_BROKEN;
	return copy->leaderless ? OWN_LEADERLESS : OWN_WORKS;
}

/* Only a machine itself gives up its place, so no copy outlives its record. */
static void note_copy(struct pool_volume *v, const struct sight *s, const struct memory *m)
{
	const struct sight_copy *copy = sight_copy(s, v->uuid);
	struct place *p = copy ? volume_part_add(v, s->self, s->witness) : volume_place(v, s->self);

	/* Without LVM it is unknown whether the copy exists, but the module does not run it. */
	if (p && !copy && !s->knows_copies && (p->own == OWN_WORKS || p->own == OWN_LEADERLESS))
		p->own = OWN_BROKEN;
	if (!p || (!copy && !s->knows_copies))
		return;
	p->own = copy ? own_state(copy) : OWN_NONE;
	p->has_room = copy && copy->room >= v->wanted_size;
	p->founds &= !copy;
	if (copy)
		return;
	/* If the snapshot here is of no use, this machine fetches the data from the others. */
	if (v->state == VOLUME_READY && !p->drafted && memory_has_refused(m, v->uuid, s->now))
		p->founds = false;
	if (v->state == VOLUME_DELETED || (!p->wanted && p->seen == SEEN_ABSENT))
		volume_place_remove(v, p);
	else if (memory_has_refused(m, v->uuid, s->now))
		p->own = OWN_REFUSED;
}

/* Has this machine still the device from before a rollback? */
static bool is_to_follow(const struct catalog *c, const struct pool_volume *v,
			 const struct sight *s)
{
	for (u32 i = 0; volume_is_rollback(v) && i < s->nr_devices; i++) {
		const struct pool_volume *old = catalog_volume(c, s->device[i].uuid);

		if (old && volume_heir(c, old, s->self) == v)
			return true;
	}
	return false;
}

static void note_device(const struct catalog *c, struct pool_volume *v, const struct sight *s)
{
	if (sight_device(s, v->uuid))
		volume_user_add(v, s->self);
	else if (volume_has_user(v, s->self) && !is_to_follow(c, v, s))
		volume_user_remove(v, s->self);
}

static void forget_those_who_left(struct pool_volume *v, const struct sight *s)
{
	for (u32 i = volume_nr_parts(v); i--;)
		if (sight_has_left(s, v->place[i].machine))
			volume_place_remove(v, &v->place[i]);
	for (u32 i = v->nr_users; i--;)
		if (sight_has_left(s, v->user[i]))
			volume_user_remove(v, v->user[i]);
}

/* ---- what the machine of a volume's leader says ---- */

/* A witness that is away cannot report its role again, if its record was lost. */
static void note_witnesses(struct catalog *c, const struct sight *s)
{
	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++) {
		const struct sight_group *g = &copy->group;

		for (u32 i = 0; copy->leads && i < g->nr; i++)
			if (g->member[i].witness && sight_machine(s, g->member[i].machine))
				catalog_note_witness(c, g->member[i].machine);
	}
}

static void note_members(struct pool_volume *v, const struct sight *s, const struct memory *m,
			 const struct sight_copy *copy)
{
	const struct sight_group *g = &copy->group;
	u64 step = max(USED_STEP, v->used / 16);
	u32 good = 0;

	for (u32 i = 0; i < g->nr; i++)
		if (sight_machine(s, g->member[i].machine))
			volume_part_add(v, g->member[i].machine, g->member[i].witness);
	volume_for_each_part(p, v) {
		const struct sight_member *member = group_member_on(g, p->machine);

		p->seen = member ? member->seen : SEEN_ABSENT;
		good |= p->wanted && p->seen == SEEN_GOOD ? place_bit(v, p) : 0;
	}
	/* A witness leads only for a moment, and does not know how much room the data takes. */
	if (s->witness)
		return;
	v->size = max(v->size, copy->size);
	/* A day from a clock that was ahead would hide all later ones. */
	if (copy->verified && (copy->verified_day > v->compared || v->compared > s->today))
		v->compared = copy->verified_day;
	/* LVM's figure for a new copy may be older than its data. */
	if (copy->used >= v->used + step ||
	    (copy->used + step <= v->used && !memory_has_filled_lately(m, s, v->uuid)))
		v->used = copy->used;
	if (v->state == VOLUME_NEW)
		v->state = VOLUME_FOUNDED;
	/* A clone does not wait until its data has been copied to more machines. */
	if (v->state == VOLUME_FOUNDED && copy->settled &&
	    volume_is_majority(v, good, VOTERS_FIRST))
		v->state = VOLUME_READY;
}

/* Has the copy been away for too long, or was it never begun, and cannot be? */
static bool is_given_up(const struct catalog *c, const struct sight *s, const struct memory *m,
			const struct pool_volume *v, const struct place *p)
{
	u64 ms = memory_bad_ms(m, s, v, p);

	if (p->seen == SEEN_ABSENT && p->own != OWN_WORKS && sight_hears(s, p->machine) &&
	    ((!place_is_witness(v, p) && machine_unfit(s, c, p->machine, 0)) ||
	     !room_for_rebuild(c, v, p->machine, 0)))
		return true;
	return ms && ms >= catalog_replace_after(c);
}

/* A volume gets one new copy at a time.  One that is lost comes before one that is only drained. */
static void replace(struct catalog *c, const struct sight *s, const struct memory *m,
		    struct pool_volume *v)
{
	struct place *old = NULL;
	bool storm = pool_in_storm(s, c);
	u32 wanted = 0, machine;

	volume_for_each_place(p, v) {
		if (!p->wanted)
			continue;
		wanted++;
		if (catalog_is_drained(c, p->machine) || (!storm && is_given_up(c, s, m, v, p)))
			old = !old || old->seen == SEEN_GOOD ? p : old;
		else if (place_is_arriving(p))
			return;
	}
	if (wanted < v->copies && !storm)
		old = NULL;
	else if (!old)
		return;
	/* The place that is one too many is that of a witness, so no copy replaces it. */
	if (wanted > v->copies && !catalog_knows_role(c, old->machine)) {
		old->wanted = false;
		return;
	}
	machine = machine_choose(s, c, v);
	if (!machine)
		return;
	if (old)
		old->wanted = false;
	volume_place_add(v, machine)->wanted = true;
}

static u32 count_voting_copies(const struct pool_volume *v)
{
	u32 nr = 0;

	volume_for_each_place(p, v)
		nr += seen_votes(p->seen);
	return nr;
}

/* May one of the places for copies be that of a witness which has not joined yet? */
static bool may_hide_witness(const struct catalog *c, const struct pool_volume *v)
{
	volume_for_each_place(p, v)
		if (p->wanted && p->seen == SEEN_ABSENT && !catalog_knows_role(c, p->machine))
			return true;
	return false;
}

/* Return the machine for the next witness, or 0.  One that is drained stays if it is the last. */
static u32 next_witness(const struct catalog *c, const struct sight *s, const struct pool_volume *v)
{
	const struct place *wanted = witness_wanted(v);
	bool has_one = wanted && (seen_votes(wanted->seen) || sight_hears(s, wanted->machine));
	u32 machine = witness_choose(s, c, v);

	if (count_voting_copies(v) < 2 || may_hide_witness(c, v))
		return 0;
	volume_for_each_witness(p, v)
		if (!machine && !has_one && place_is_good(s, p))
			machine = p->machine;
	return machine;
}

/*
 * A witness comes only after the second copy.  Beside one copy, it would be one more machine that
 * each write needs.  Without another witness machine, only a witness that is drained and away goes.
 */
static void replace_witness(struct catalog *c, const struct sight *s, const struct memory *m,
			    struct pool_volume *v)
{
	struct place *old = witness_wanted(v);
	bool drained = old && catalog_is_drained(c, old->machine);
	u32 machine = 0;

	if (volume_needs_witness(v)) {
		if (old && !drained && (pool_in_storm(s, c) || !is_given_up(c, s, m, v, old)))
			return;
		machine = next_witness(c, s, v);
		if (!machine && !(drained && !sight_hears(s, old->machine)))
			return;
	}
	if (old)
		old->wanted = false;
	if (machine)
		volume_part_add(v, machine, true)->wanted = true;
}

static void revise_volume(struct catalog *c, const struct sight *s, const struct memory *m,
			  struct pool_volume *v)
{
	const struct sight_copy *copy = sight_copy(s, v->uuid);

	forget_those_who_left(v, s);
	note_copy(v, s, m);
	note_device(c, v, s);
	if (!copy || !copy->leads || v->state == VOLUME_DELETED)
		return;
	note_members(v, s, m, copy);
	if (v->state != VOLUME_READY)
		return;
	replace(c, s, m, v);
	if (!copy->lacks_features)
		replace_witness(c, s, m, v);
}

/* The record of a rollback may be all that says that the volume before it is deleted. */
static bool is_spent(const struct catalog *c, const struct pool_volume *v)
{
	if (volume_is_rollback(v) && catalog_volume(c, v->replaces))
		return false;
	return v->state == VOLUME_DELETED && !volume_nr_parts(v) && !v->nr_users;
}

void catalog_revise(struct catalog *c, const struct sight *s, const struct memory *m)
{
	catalog_for_each(r, c, RECORD_MACHINE)
		if (sight_has_left(s, r->machine.id))
			r->kind = RECORD_FREE;
	if (sight_machine(s, s->self))
		note_machine(c, s, m);
	note_witnesses(c, s);
	catalog_for_each(r, c, RECORD_VOLUME) {
		struct pool_volume *v = &r->volume;

		revise_volume(c, s, m, v);
		if (is_spent(c, v))
			r->kind = RECORD_FREE;
	}
	snapshots_revise(c, s, m);
}
