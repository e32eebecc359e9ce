// SPDX-License-Identifier: GPL-2.0
/* The finding about a pool's volume, from what the catalog and the root say of its copies. */
#include "../../module/observe.h"
#include "../../module/pooled.h"
#include "../../module/volume.h"
#include "../plan/choose.h"
#include "../plan/lost.h"
#include "../plan/room.h"
#include "judge_internal.h"

#define STATE(name)	(1U << PLACE_##name)
#define RUNNING		(STATE(GOOD) | STATE(BEHIND) | STATE(LEADERLESS) | STATE(BAD))
#define COMING		(STATE(BEHIND) | STATE(ARRIVING) | STATE(WAITING) | STATE(ABSENT))
#define FAILED		(STATE(STOPPED) | STATE(REFUSED) | STATE(LOST) | STATE(BAD))

/* Only a leader renews @p->seen, so what the root and the machine itself say comes first. */
enum place_state judge_place(const struct sight *s, const struct pool_volume *v,
			     const struct place *p)
{
	static const enum place_state as_seen[] = {
		[SEEN_ABSENT] = PLACE_ABSENT, [SEEN_ARRIVING] = PLACE_ARRIVING,
		[SEEN_WAITING] = PLACE_WAITING, [SEEN_SILENT] = PLACE_BAD,
		[SEEN_GOOD] = PLACE_GOOD, [SEEN_BEHIND] = PLACE_BEHIND, [SEEN_BAD] = PLACE_BAD,
	};

	if (!sight_hears(s, p->machine))
		return PLACE_AWAY;
	if (p->own == OWN_BROKEN)
		return PLACE_STOPPED;
	if (p->own == OWN_REFUSED)
		return PLACE_REFUSED;
	/* The leader may report a new copy before its machine does. */
	if (p->own == OWN_NONE && seen_votes(p->seen) &&
	    (p->seen == SEEN_BAD || !volume_is_led(s, v)))
		return PLACE_LOST;
	if (p->own == OWN_LEADERLESS && seen_votes(p->seen))
		return PLACE_LEADERLESS;
	return as_seen[p->seen];
}

static bool ids_have(const struct ids *ids, u32 id)
{
	for (u32 i = 0; i < ids->nr; i++)
		if (ids->id[i] == id)
			return true;
	return false;
}

static void ids_add(struct ids *ids, u32 id)
{
	if (!ids_have(ids, id) && ids->nr < ARRAY_SIZE(ids->id))
		ids->id[ids->nr++] = id;
}

enum which { ALL, WANTED, UNWANTED, VOTERS };

/* The machines of @which copies that are in one of the @states. */
static struct ids find(const struct finding *f, enum which which, u32 states)
{
	struct ids ids = { 0 };

	volume_for_each_place(p, f->volume) {
		bool among = which == ALL || (which == VOTERS ? seen_votes(p->seen) :
							      p->wanted == (which == WANTED));

		if (among && (states & (1U << judge_place(f->pool->sight, f->volume, p))))
			ids_add(&ids, p->machine);
	}
	return ids;
}

static void state_if_any(struct finding *f, enum pool_condition condition, struct ids on)
{
	if (on.nr)
		state(f, condition, .on = on);
}

static void advise_if_any(struct finding *f, enum pool_advice advice, struct ids on)
{
	if (on.nr)
		advise(f, advice, .on = on);
}

/* What to do about machines that have not done their part. */
static void advise_on_late(struct finding *f, const struct ids *late)
{
	struct ids away = { 0 }, here = { 0 };

	for (const u32 *id = late->id; id < late->id + late->nr; id++)
		ids_add(or_zero(sight_machine(f->pool->sight, *id), away) ? &away : &here, *id);
	advise_if_any(f, ADVICE_START, away);
	advise_if_any(f, ADVICE_AWAIT_TEND, here);
}

/* Have all copies that failed merely stopped in thin pools that are full? */
static bool only_lacks_room(const struct finding *f, enum which which)
{
	struct ids stopped = find(f, which, STATE(STOPPED));

	for (u32 i = 0; i < stopped.nr; i++) {
		const struct pool_machine *m = catalog_machine(f->pool->catalog, stopped.id[i]);

		if (!m || m->space.trouble || m->space.data < RESTART_PERCENT)
			return false;
	}
	return stopped.nr && stopped.nr == find(f, which, FAILED).nr;
}

static void state_failed(struct finding *f, enum which which)
{
	state_if_any(f, CONDITION_COPY_AWAY, find(f, which, STATE(AWAY)));
	state_if_any(f, CONDITION_COPY_STOPPED, find(f, which, STATE(STOPPED)));
	if (only_lacks_room(f, which))
		state(f, CONDITION_COPY_FULL);
	state_if_any(f, CONDITION_COPY_REFUSED, find(f, which, STATE(REFUSED)));
	state_if_any(f, CONDITION_COPY_LOST, find(f, which, STATE(LOST)));
	state_if_any(f, CONDITION_COPY_BAD, find(f, which, STATE(BAD)));
}

/* A leader misses a copy before the root misses its machine.  Only that one can blame its disk. */
static void advise_repair(struct finding *f, enum which which)
{
	advise_if_any(f, ADVICE_START, find(f, which, STATE(AWAY)));
	advise_if_any(f, only_lacks_room(f, which) ? ADVICE_MAKE_ROOM : ADVICE_CHECK_DISK,
		      find(f, which, FAILED & ~STATE(BAD)));
	advise_if_any(f, ADVICE_ASK_MACHINE, find(f, which, STATE(BAD)));
}

/* ---- before and after its life ---- */

static void judge_new(struct finding *f)
{
	struct ids late = find(f, WANTED, ~STATE(GOOD));

	volume_for_each_witness(p, f->volume)
		if (p->wanted && judge_place(f->pool->sight, f->volume, p) != PLACE_GOOD)
			ids_add(&late, p->machine);
	if (f->volume->state == VOLUME_NEW)
		late = (struct ids){ 1, { f->volume->founder } };
	f->cause = RAFTBLK_CAUSE_CATCHING_UP;
	state(f, CONDITION_NEW);
	state_if_any(f, CONDITION_NEW_WAITS, late);
	advise_on_late(f, &late);
	advise(f, ADVICE_DELETE);
}

static void judge_deleted(struct finding *f)
{
	struct ids late = { 0 };

	volume_for_each_part(p, f->volume)
		ids_add(&late, p->machine);
	for (u32 i = 0; i < f->volume->nr_users; i++)
		ids_add(&late, f->volume->user[i]);
	state(f, CONDITION_DELETED);
	state_if_any(f, CONDITION_NOT_FREED, late);
	advise_on_late(f, &late);
}

/* ---- without a leader ---- */

static bool has_majority(const struct finding *f)
{
	u32 running = 0;

	volume_for_each_part(p, f->volume)
		if (seen_votes(p->seen) &&
		    RUNNING & 1U << judge_place(f->pool->sight, f->volume, p))
			running |= place_bit(f->volume, p);
	return volume_is_majority(f->volume, running, VOTERS_SEEN);
}

static void judge_no_leader(struct finding *f)
{
	f->cause = RAFTBLK_CAUSE_NO_LEADER;
	state(f, CONDITION_NO_LEADER);
	state_failed(f, VOTERS);
	advise(f, ADVICE_ASK_COPY, .on = find(f, VOTERS, ~0U));
	/* The record forgets a machine that was replaced, but the group still counts its vote. */
	if (!volume_is_majority(f->volume, (1U << volume_nr_parts(f->volume)) - 1, VOTERS_PLANNED))
		advise(f, ADVICE_RESCUE, .on = find(f, VOTERS, RUNNING));
}

static void judge_no_majority(struct finding *f)
{
	struct ids left = find(f, VOTERS, RUNNING);

	f->cause = RAFTBLK_CAUSE_NO_MAJORITY;
	state(f, find(f, VOTERS, ~0U).nr > 1 ? CONDITION_NO_MAJORITY : CONDITION_NO_COPY);
	state_failed(f, VOTERS);
	advise_repair(f, VOTERS);
	if (only_lacks_room(f, VOTERS))
		return;
	if (left.nr) {
		advise(f, ADVICE_RESCUE, .on = left);
	} else {
		advise_if_any(f, ADVICE_RESCUE_BY_FORCE, find(f, VOTERS, STATE(STOPPED)));
		advise(f, ADVICE_RESTORE);
	}
}

/* Does a witness lead, and find no copy that has all writes?  Its log has only the newest. */
static bool waits_for_data(const struct finding *f)
{
	bool leads = false;

	volume_for_each_place(p, f->volume)
		if (p->seen == SEEN_GOOD)
			return false;
	volume_for_each_witness(p, f->volume)
		leads |= place_is_good(f->pool->sight, p);
	return leads;
}

static void judge_no_data(struct finding *f)
{
	f->cause = RAFTBLK_CAUSE_DATA_MISSING;
	state(f, CONDITION_DATA_MISSING);
	state_failed(f, VOTERS);
	advise_repair(f, VOTERS);
	advise_if_any(f, ADVICE_RESCUE, find(f, VOTERS, STATE(BEHIND)));
}

/* ---- while I/O goes on ---- */

/* No machine can take another copy.  None has to, if the failed copies can come back in place. */
static void judge_without_spare(struct finding *f)
{
	struct ids failed = find(f, WANTED, FAILED & ~STATE(REFUSED)), in_place = { 0 };

	for (u32 i = 0; i < failed.nr; i++)
		if (machine_unfit(f->pool->sight, f->pool->catalog, failed.id[i], 0) == FIT &&
		    room_for_rebuild(f->pool->catalog, f->volume, failed.id[i], 0))
			ids_add(&in_place, failed.id[i]);
	if (in_place.nr + find(f, WANTED, STATE(GOOD) | COMING).nr >= f->volume->copies) {
		if (failed.nr > find(f, WANTED, STATE(BAD)).nr &&
		    !lost_by_all(f->pool->sight, f->pool->catalog, f->volume))
			advise(f, ADVICE_AWAIT_REBUILD, .on = in_place);
	} else {
		state(f, CONDITION_NO_SPARE);
		advise(f, ADVICE_ADD_MACHINE);
	}
}

/* The record may still have a machine that was replaced.  No other finding is about that one. */
static bool names_former_machine(const struct finding *f)
{
	volume_for_each_place(p, f->volume)
		if (!sight_machine(f->pool->sight, p->machine))
			return true;
	return false;
}

/* Copies are missing, and none is on its way. */
static void judge_lacking(struct finding *f)
{
	struct ids cut = find(f, WANTED, STATE(LEADERLESS));
	u32 away = find(f, WANTED, STATE(AWAY)).nr;
	u32 out = away + find(f, WANTED, FAILED).nr + cut.nr;

	f->cause = RAFTBLK_CAUSE_FEW_COPIES;
	f->redundant = away && away == out && !names_former_machine(f);
	state(f, CONDITION_FEW_COPIES, .count = f->good, .amount = f->volume->copies);
	state_failed(f, WANTED);
	state_if_any(f, CONDITION_COPY_CUT_OFF, cut);
	advise_repair(f, WANTED);
	advise_if_any(f, ADVICE_CHECK_NETWORK, cut);
	if (out && judge_no_replacing(f))
		return;
	if (!judge_has_spare(f->pool, f->volume))
		judge_without_spare(f);
	else if (out)
		advise(f, ADVICE_AWAIT_REPLACEMENT,
		       .amount = catalog_replace_after(f->pool->catalog));
	else
		state(f, CONDITION_COPY_DUE);
}

/*
 * The catalog does not say which copy a new one replaces.  It is one that is not wanted, unless a
 * drain was ended meanwhile, or the new copy has the place of the old one.
 */
static void judge_waiting(struct finding *f, struct ids waiting)
{
	struct ids old = find(f, UNWANTED, RUNNING | STATE(STOPPED)), others = { 0 };

	volume_for_each_place(p, f->volume)
		if (volume_has_user(f->volume, p->machine) && !ids_have(&old, p->machine))
			ids_add(&others, p->machine);
	state(f, CONDITION_COPY_READY, .on = waiting);
	if (lost_on(f->pool->catalog, f->volume, waiting.id[0]))
		return;
	state(f, CONDITION_OLD_COPY_OPEN, .on = old);
	advise(f, ADVICE_CLOSE, .on = old);
	advise_if_any(f, ADVICE_CLOSE_OTHERS, others);
}

static void judge_arriving(struct finding *f)
{
	struct ids waiting = find(f, WANTED, STATE(WAITING));
	struct ids absent = find(f, WANTED, STATE(ABSENT));
	struct ids filling = find(f, WANTED, STATE(ARRIVING) | STATE(BEHIND));

	f->cause = f->good < f->volume->copies && !filling.nr ? RAFTBLK_CAUSE_FEW_COPIES :
								RAFTBLK_CAUSE_CATCHING_UP;
	if (waiting.nr) {
		judge_waiting(f, waiting);
	} else if (filling.nr) {
		state(f, CONDITION_COPY_BEHIND, .on = filling);
	} else {
		state(f, CONDITION_COPY_ABSENT, .on = absent);
		if (room_for_rebuild(f->pool->catalog, f->volume, absent.id[0], 0))
			advise_on_late(f, &absent);
	}
}

static void judge_drain(struct finding *f)
{
	struct ids drained = { 0 };

	volume_for_each_place(p, f->volume)
		if (p->wanted && catalog_is_drained(f->pool->catalog, p->machine))
			ids_add(&drained, p->machine);
	state_if_any(f, CONDITION_COPY_TO_MOVE, drained);
	if (!drained.nr || judge_has_spare(f->pool, f->volume))
		return;
	state(f, CONDITION_CANNOT_MOVE);
	advise(f, ADVICE_ADD_MACHINE);
	advise(f, ADVICE_UNDRAIN, .on = { 1, { drained.id[0] } });
}

static void judge_resize(struct finding *f)
{
	struct ids late = { 0 };

	volume_for_each_place(p, f->volume)
		if ((p->wanted || p->seen != SEEN_ABSENT) &&
		    (!p->has_room || judge_place(f->pool->sight, f->volume, p) != PLACE_GOOD))
			ids_add(&late, p->machine);
	state(f, CONDITION_GROWING, .amount = f->volume->wanted_size);
	state_if_any(f, CONDITION_GROWING_WAITS, late);
	if (!f->advice.nr)
		advise_on_late(f, &late);
	f->redundant = false;
}

static void judge_lost_blocks(struct finding *f)
{
	const struct catalog *c = f->pool->catalog;
	u32 kept = lost_keeps_copy(f->pool->sight, c, f->volume);
	const struct lost_blocks *lost;
	struct ids all = { 0 }, others = { 0 }, stopped = find(f, WANTED, STATE(STOPPED));

	volume_for_each_place(p, f->volume) {
		if (p->seen == SEEN_ABSENT || !lost_on(c, f->volume, p->machine))
			continue;
		if (all.nr)
			ids_add(&others, p->machine);
		ids_add(&all, p->machine);
	}
	if (!all.nr)
		return;
	lost = lost_on(c, f->volume, all.id[0]);
	f->cause = min_t(enum raftblk_cause, f->cause, RAFTBLK_CAUSE_LOST_BLOCKS);
	f->redundant = false;
	state(f, CONDITION_COPY_LACKS_BLOCKS, .on = { 1, { all.id[0] } }, .count = lost->nr,
	      .amount = lost->first);
	state_if_any(f, CONDITION_OTHERS_LACK_BLOCKS, others);
	advise(f, lost_by_all(f->pool->sight, c, f->volume) ? ADVICE_WRITE_BLOCKS :
							      ADVICE_CHECK_DISK, .on = all);
	if (kept) {
		state(f, CONDITION_OLD_COPY_KEPT, .on = { 1, { kept } });
		advise(f, ADVICE_GIVE_UP_BLOCKS);
	} else if (lost_by_all(f->pool->sight, c, f->volume) && stopped.nr) {
		state(f, CONDITION_REBUILD_HELD, .on = stopped);
		advise(f, ADVICE_OVERWRITE_BLOCKS);
	}
}

static void judge_working(struct finding *f)
{
	const struct pool_volume *v = f->volume;

	if (find(f, WANTED, STATE(GOOD) | COMING).nr < v->copies &&
	    (f->good < v->copies || find(f, WANTED, FAILED | STATE(AWAY)).nr))
		judge_lacking(f);
	else if (find(f, WANTED, COMING).nr)
		judge_arriving(f);
	else
		judge_drain(f);
	if (v->size < v->wanted_size)
		judge_resize(f);
	judge_lost_blocks(f);
}

/* The module knows more of a @group that is up here, and knows it sooner. */
static void judge_local(struct finding *f, const struct nl_volume *group)
{
	enum raftblk_cause cause = RAFTBLK_CAUSE_NONE;

	if (group && group_matters(group))
		cause = group_cause(group);
	/* While a copy moves, the old one may be away, and the catalog says more about that. */
	if (cause == RAFTBLK_CAUSE_AWAY && find(f, UNWANTED, STATE(AWAY)).nr)
		return;
	if (raftblk_cause_grade(cause) > raftblk_cause_grade(f->cause))
		finding_from_group(f, group);
}

/* Nobody but the member that is @alone may lead.  Is that member away, or has it stopped? */
static bool misses(const struct finding *f, const struct nl_member *alone)
{
	const struct place *p = volume_place(f->volume, alone->machine);

	return !p || !(RUNNING & 1U << judge_place(f->pool->sight, f->volume, p));
}

/* The other copy is only out of date.  Machines that are no members name the same cause. */
static void judge_missed(struct finding *f)
{
	f->cause = RAFTBLK_CAUSE_NO_LEADER;
	state(f, CONDITION_DATA_MISSING);
	state_if_any(f, CONDITION_COPY_AWAY, find(f, VOTERS, STATE(AWAY)));
	state_if_any(f, CONDITION_COPY_STOPPED, find(f, VOTERS, STATE(STOPPED)));
	advise_if_any(f, ADVICE_START, find(f, VOTERS, STATE(AWAY)));
	advise_if_any(f, only_lacks_room(f, VOTERS) ? ADVICE_MAKE_ROOM : ADVICE_CHECK_DISK,
		      find(f, VOTERS, FAILED & ~STATE(BAD)));
	advise_if_any(f, ADVICE_RESCUE_BY_FORCE, find(f, VOTERS, STATE(STOPPED)));
	advise_if_any(f, ADVICE_RESCUE_OLDER, find(f, VOTERS, RUNNING));
}

/* Only members know this.  It leaves the cause as it is, so that all machines name the same. */
static void judge_alone(struct finding *f, const struct nl_member *alone)
{
	f->redundant = false;
	state(f, CONDITION_ALONE, .on = ON(alone->machine), .amount = alone->alone_since);
	if (alone->troubles & RAFTBLK_TROUBLE_LOST_LOG)
		advise(f, ADVICE_RESCUE_BY_FORCE, .on = ON(alone->machine));
}

static void judge_ready(struct finding *f)
{
	const struct nl_volume *copy = pool_copy_up(f->pool, f->volume->uuid);
	bool led_here = copy && copy->quorum && own_is(copy, RUNNING);
	const struct nl_member *alone = copy && own_is(copy, RUNNING) ? member_alone(copy) : NULL;

	f->alone_since = or_zero(alone, alone_since);
	if (!led_here && !has_majority(f))
		judge_no_majority(f);
	else if (!led_here && alone && misses(f, alone))
		judge_missed(f);
	else if (!led_here && !volume_is_led(f->pool->sight, f->volume))
		judge_no_leader(f);
	else if (waits_for_data(f))
		judge_no_data(f);
	else
		judge_working(f);
	judge_witness(f);
	if (alone)
		judge_alone(f, alone);
	f->stopped = raftblk_cause_grade(f->cause) == RAFTBLK_GRADE_STOPPED;
	judge_local(f, copy);
	judge_local(f, pool_device_up(f->pool, f->volume->uuid));
}

/* Nothing is lost, because the plugin for Proxmox makes the view again from its snapshot. */
static void judge_dead_view(struct finding *f)
{
	f->cause = RAFTBLK_CAUSE_FEW_COPIES;
	state(f, CONDITION_DEAD_VIEW);
	state_failed(f, VOTERS);
	advise(f, ADVICE_DELETE_VIEW);
}

struct finding judge_volume(const struct pool *pool, const struct pool_volume *v)
{
	struct finding f = FINDING(pool, RAFTBLK_CAUSE_NONE, .volume = v, .name = v->name);

	if (v->state == VOLUME_DELETED) {
		judge_deleted(&f);
		return f;
	}
	f.good = find(&f, ALL, STATE(GOOD)).nr;
	if (v->state != VOLUME_READY)
		judge_new(&f);
	else if (!has_majority(&f) && pooled_is_idle_view(v->name, pool_device_up(pool, v->uuid)))
		judge_dead_view(&f);
	else
		judge_ready(&f);
	if (!f.conditions.nr) {
		state(&f, CONDITION_WHOLE);
		f.redundant = true;
	}
	return f;
}
