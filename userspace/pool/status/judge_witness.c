// SPDX-License-Identifier: GPL-2.0
/* What the finding about a volume says of its witness. */
#include "../plan/room.h"
#include "../plan/witness.h"
#include "judge_internal.h"

static void worsen(struct finding *f, enum raftblk_cause cause)
{
	f->cause = min(f->cause, cause);
	f->redundant = false;
}

/* Return false if @machine could take the witness, or if another finding says why it cannot. */
static bool judge_unfit(struct finding *f, u32 machine)
{
	enum unfit why = witness_unfit(f->pool->sight, f->pool->catalog, machine, f->volume);

	if (why == UNFIT_SECTORS) {
		state(f, CONDITION_WITNESS_SECTORS, .on = ON(machine));
		advise(f, ADVICE_ADD_WITNESS);
	}
	if (why == UNFIT_FULL) {
		state(f, CONDITION_WITNESS_NO_ROOM, .on = ON(machine),
		      .amount = room_of_witness(f->volume));
		advise(f, ADVICE_ADD_WITNESS_DISK, .on = ON(machine));
	}
	return why == UNFIT_SECTORS || why == UNFIT_FULL;
}

static void judge_missing(struct finding *f)
{
	bool explained = false;

	worsen(f, RAFTBLK_CAUSE_FEW_COPIES);
	sight_for_each_machine(m, f->pool->sight)
		explained |= judge_unfit(f, m->id);
	if (!explained)
		state(f, CONDITION_WITNESS_MISSING);
}

static void judge_wanted(struct finding *f, const struct place *p, enum place_state state)
{
	bool is_coming = state == PLACE_ABSENT || state == PLACE_ARRIVING || state == PLACE_BEHIND;

	if (state == PLACE_AWAY) {
		/* The finding about the machine says as much. */
		f->redundant |= !f->conditions.nr;
		f->cause = min_t(enum raftblk_cause, f->cause, RAFTBLK_CAUSE_AWAY);
		state(f, CONDITION_WITNESS_AWAY, .on = ON(p->machine));
	} else if ((!seen_votes(p->seen) || state == PLACE_LOST) && judge_unfit(f, p->machine)) {
		worsen(f, RAFTBLK_CAUSE_FEW_COPIES);
	} else if (is_coming) {
		worsen(f, RAFTBLK_CAUSE_CATCHING_UP);
		state(f, CONDITION_WITNESS_COMING, .on = ON(p->machine));
		advise(f, ADVICE_AWAIT_TEND, .on = ON(p->machine));
	} else {
		worsen(f, RAFTBLK_CAUSE_FEW_COPIES);
		state(f, CONDITION_WITNESS_FAILED, .on = ON(p->machine));
		advise(f, ADVICE_CHECK_WITNESS, .on = ON(p->machine));
	}
}

static void judge_drained(struct finding *f, u32 machine)
{
	state(f, CONDITION_WITNESS_TO_MOVE, .on = ON(machine));
	if (witness_choose(f->pool->sight, f->pool->catalog, f->volume))
		return;
	state(f, CONDITION_CANNOT_MOVE);
	advise(f, ADVICE_ADD_WITNESS);
	advise(f, ADVICE_UNDRAIN, .on = ON(machine));
}

void judge_witness(struct finding *f)
{
	const struct pool_volume *v = f->volume;
	const struct place *p = witness_wanted(v);
	bool stands = raftblk_cause_grade(f->cause) == RAFTBLK_GRADE_STOPPED;
	enum place_state state = p ? judge_place(f->pool->sight, v, p) : PLACE_ABSENT;

	if (!volume_needs_witness(v) || (stands && state == PLACE_LEADERLESS))
		return;
	/* A drained machine makes no new log, so a failed one needs a move or an undrain. */
	if (p && state != PLACE_AWAY && catalog_is_drained(f->pool->catalog, p->machine))
		judge_drained(f, p->machine);
	if (state == PLACE_GOOD)
		return;
	/* A witness comes only after the second copy. */
	if (!p && (f->good < v->copies || !catalog_offers_witness(f->pool->catalog)))
		return;
	if (p)
		judge_wanted(f, p, state);
	else
		judge_missing(f);
	if (!stands && f->good >= v->copies)
		state(f, CONDITION_NEEDS_BOTH);
}
