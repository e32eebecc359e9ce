// SPDX-License-Identifier: GPL-2.0
/* The findings about a machine: it is away, or something has failed. */
#include "../plan/choose.h"
#include "../plan/memory.h"
#include "judge_internal.h"

/* ---- away ---- */

bool judge_no_replacing(struct finding *f)
{
	if (pool_in_storm(f->pool->sight, f->pool->catalog))
		state(f, CONDITION_STORM);
	else if (catalog_replace_after(f->pool->catalog) == REPLACE_NEVER)
		state(f, CONDITION_REPLACING_OFF);
	else
		return false;
	return true;
}

bool judge_has_spare(const struct pool *pool, const struct pool_volume *v)
{
	sight_for_each_machine(m, pool->sight) {
		enum unfit why = machine_unfit_for(pool->sight, pool->catalog, m->id, v);

		if (why == FIT || why == UNFIT_BUSY)
			return true;
	}
	return false;
}

/* Count the copies on @machine that are still to be replaced, and those that nobody can take. */
static u32 count_replaceable(const struct pool *pool, u32 machine, u32 *homeless)
{
	u32 nr = 0;

	catalog_for_each(record, pool->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &record->volume;

		if (v->state != VOLUME_READY || !volume_wants(v, machine) ||
		    !volume_is_led(pool->sight, v))
			continue;
		nr++;
		*homeless += !judge_has_spare(pool, v);
	}
	return nr;
}

static void judge_replacing(struct finding *f, const struct sight_machine *m, bool drained)
{
	u64 after = drained ? 0 : catalog_replace_after(f->pool->catalog);
	u32 homeless = 0, nr = count_replaceable(f->pool, m->id, &homeless);

	if (!nr || (!drained && judge_no_replacing(f)))
		return;
	if (homeless == nr)
		state(f, CONDITION_NONE_REPLACEABLE, .count = nr);
	else if (m->away_ms >= after)
		state(f, CONDITION_REPLACED_NOW, .count = nr);
	else if (f->pool->is_client)
		state(f, CONDITION_REPLACED_AFTER, .count = nr, .amount = after);
	else
		state(f, CONDITION_REPLACED_IN, .count = nr, .amount = after - m->away_ms);
	if (homeless && homeless < nr)
		state(f, CONDITION_SOME_IRREPLACEABLE, .count = homeless);
	if (homeless)
		advise(f, ADVICE_ADD_MACHINE);
}

static void judge_away(struct judge *j, const struct sight_machine *m, bool drained)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_AWAY, .machine = m->id);

	state(&f, m->away_ms ? CONDITION_AWAY_FOR : CONDITION_AWAY, .amount = m->away_ms);
	advise(&f, ADVICE_START);
	advise(&f, ADVICE_RECONNECT);
	if (!drained)
		advise(&f, ADVICE_REPLACE_DISK);
	if (!catalog_copies(j->pool->catalog, m->id))
		advise(&f, ADVICE_REMOVE_IF_GONE);
	else if (!drained)
		advise(&f, ADVICE_DRAIN_IF_GONE);
	if (!catalog_is_witness(j->pool->catalog, m->id))
		judge_replacing(&f, m, drained);
	judge_emit(j, &f);
}

/* ---- up ---- */

static void emit(struct judge *j, u32 machine, enum raftblk_cause cause,
		 enum pool_condition condition, enum pool_advice advice)
{
	struct finding f = FINDING(j->pool, cause, .machine = machine);

	state(&f, condition);
	advise(&f, advice);
	judge_emit(j, &f);
}

static void judge_thin_pool(struct judge *j, const struct pool_machine *m)
{
	if (m->space.trouble == THIN_BROKEN)
		emit(j, m->id, RAFTBLK_CAUSE_THIN_POOL_BROKEN, CONDITION_THIN_BROKEN,
		     ADVICE_REPAIR_THIN);
	else if (m->space.trouble == THIN_MISSING && m->witness)
		emit(j, m->id, RAFTBLK_CAUSE_THIN_POOL_BROKEN, CONDITION_WITNESS_NO_LVM,
		     ADVICE_CHECK_LVM);
	else if (m->space.trouble == THIN_MISSING)
		emit(j, m->id, RAFTBLK_CAUSE_THIN_POOL_BROKEN,
		     m->error[0] ? CONDITION_THIN_UNKNOWN : CONDITION_THIN_MISSING,
		     ADVICE_ACTIVATE_THIN);
	else if (m->space.trouble == THIN_CROWDED)
		emit(j, m->id, RAFTBLK_CAUSE_THIN_POOL_FULL, CONDITION_VG_FULL,
		     ADVICE_FEWER_VOLUMES);
	else if (m->profile.disk_fails)
		emit(j, m->id, RAFTBLK_CAUSE_THIN_POOL_BROKEN,
		     m->witness ? CONDITION_WITNESS_DISK_FAILS : CONDITION_DISK_FAILS,
		     ADVICE_MEND_DISK);
	judge_room(j, m);
}

/* The copies are whole, so the state of the pool stays as it is. */
static void judge_repairs(struct judge *j, const struct pool_machine *m)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_NONE, .machine = m->id);

	if (!machine_repairs_much(m))
		return;
	state(&f, CONDITION_MANY_REPAIRS, .amount = m->profile.repaired);
	advise(&f, ADVICE_MEND_DISK);
	judge_emit(j, &f);
}

static u32 count_dependents(const struct pool *pool, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, pool->catalog, RECORD_VOLUME)
		nr += volume_loss_without(pool->sight, &r->volume, machine) != LOSS_NONE;
	catalog_for_each(r, pool->catalog, RECORD_SNAPSHOT)
		nr += snapshot_is_lost_without(pool->sight, &r->snapshot, machine);
	return nr;
}

/* All other trouble of the thin pool may follow from this, and LVM repairs none of it before. */
static void judge_missing_disk(struct judge *j, const struct pool_machine *m)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_THIN_POOL_BROKEN, .machine = m->id);
	bool below = m->profile.missing_disk == MISSING_BELOW_THIN;
	u32 dependents = below ? count_dependents(j->pool, m->id) : 0;

	state(&f, CONDITION_VG_LACKS_DISK);
	if (below)
		state(&f, CONDITION_THIN_PARTIAL);
	advise(&f, ADVICE_RECONNECT_DISK);
	if (dependents)
		advise(&f, ADVICE_SAVE_FIRST, .count = dependents);
	else
		advise(&f, below ? ADVICE_REDUCE_VG_BY_FORCE : ADVICE_REDUCE_VG);
	judge_emit(j, &f);
}

void judge_machine(struct judge *j, const struct sight_machine *m)
{
	const struct pool_machine *noted = catalog_machine(j->pool->catalog, m->id);

	if (m->away) {
		judge_away(j, m, noted && noted->drained);
	} else if (!noted) {
		emit(j, m->id, RAFTBLK_CAUSE_NO_TEND, CONDITION_UNREPORTED, ADVICE_CHECK_TEND);
	} else if (noted->drained && !catalog_copies(j->pool->catalog, m->id)) {
		emit(j, m->id, RAFTBLK_CAUSE_NONE, CONDITION_DRAINED, ADVICE_REMOVE_OR_UNDRAIN);
	} else if (noted->space.trouble && noted->profile.missing_disk) {
		judge_missing_disk(j, noted);
	} else {
		judge_thin_pool(j, noted);
		judge_repairs(j, noted);
		if (noted->error[0])
			emit(j, m->id, RAFTBLK_CAUSE_NONE, CONDITION_ERROR, ADVICE_READ_JOURNAL);
	}
}
