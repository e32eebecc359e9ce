// SPDX-License-Identifier: GPL-2.0
/* The findings about a machine's room: what takes it, and whether new logical volumes get any. */
#include "../plan/move.h"
#include "../plan/room.h"
#include "../plan/snapshot.h"
#include "../plan/spread.h"
#include "judge_internal.h"

#define GROWTH_MIN_PERCENT	2	/* less would leave a full thin pool at RESTART_PERCENT */

static u32 count_snapshots(const struct catalog *c, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_SNAPSHOT)
		nr += r->snapshot.state == SNAPSHOT_GOOD && snapshot_taker(&r->snapshot, machine);
	return nr;
}

/* LVM does not tell what a snapshot alone holds, so snapshots and leftovers share one figure. */
static void state_usage(struct finding *f, const struct pool_machine *m, u32 snapshots)
{
	const struct thin_usage *u = &m->profile.usage;
	u32 rest = m->space.data - min_t(u32, m->space.data, u->copies + u->foreign);

	state(f, CONDITION_COPIES_TAKE, .amount = u->copies);
	if (u->nr_foreign)
		state(f, CONDITION_FOREIGN_TAKE, .count = u->nr_foreign, .amount = u->foreign);
	if (snapshots || u->backups.nr || u->found.nr)
		state(f, CONDITION_SNAPSHOTS_TAKE, .count = snapshots, .amount = rest);
}

static void advise_freeing(struct finding *f, const struct pool_machine *m, u32 snapshots)
{
	const struct thin_usage *u = &m->profile.usage;

	if (snapshots)
		advise(f, ADVICE_DELETE_SNAPSHOTS);
	if (u->backups.nr)
		advise(f, ADVICE_REMOVE_BACKUP);
	if (u->found.nr)
		advise(f, ADVICE_REMOVE_FOUND);
	if (u->nr_foreign)
		advise(f, ADVICE_LIST_THIN);
	/* A copy that has stopped takes no discard. */
	if (catalog_copies(f->pool->catalog, m->id))
		advise(f, m->space.data < RESTART_PERCENT ? ADVICE_TRIM : ADVICE_DELETE_VOLUMES);
}

/*
 * Advise half as much again, and at least @needed MiB.  The metadata begins with a hundredth of the
 * thin pool.
 */
static void advise_growing(struct finding *f, const struct pool_machine *m, bool metadata,
			   u64 needed)
{
	enum pool_advice extend = metadata ? ADVICE_EXTEND_METADATA : ADVICE_EXTEND_DATA;
	const struct thin_usage *u = &m->profile.usage;
	u64 size = m->space.bytes >> 20, growth = u->growth >> 20;
	u64 wanted = max(max_t(u64, size / (metadata ? 200 : 2), 4), needed);
	bool helps = growth && growth >= needed &&
		     (metadata || 100 * growth >= GROWTH_MIN_PERCENT * size);

	advise(f, extend, .amount = helps ? min(wanted, growth) : wanted);
	if (!u->vg[0])
		advise(f, ADVICE_ADD_DISK_IF_NEEDED);
	else if (!helps)
		advise(f, ADVICE_ADD_DISK_FIRST);
	else if (growth < wanted)
		advise(f, ADVICE_ADD_DISK_FOR_MORE);
}

static void judge_filling(struct judge *j, const struct pool_machine *m, bool metadata)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_NONE, .machine = m->id);
	u32 percent = metadata ? m->space.metadata : m->space.data;
	u32 lvm_limit = room_lvm_limit(m, metadata);
	u32 limit = min_t(u32, lvm_limit, POOL_FULL_PERCENT);
	u32 snapshots = count_snapshots(j->pool->catalog, m->id);

	if (percent < POOL_WARN_PERCENT && percent < limit)
		return;
	state(&f, metadata ? CONDITION_METADATA_FILLS : CONDITION_DATA_FILLS, .amount = percent);
	if (percent >= limit) {
		f.cause = RAFTBLK_CAUSE_THIN_POOL_FULL;
		state(&f, CONDITION_OVER_LIMIT);
	} else {
		state(&f, CONDITION_NEAR_LIMIT, .amount = limit);
	}
	if (percent >= lvm_limit && lvm_limit < 100)
		state(&f, metadata ? CONDITION_LVM_LIMIT : CONDITION_LVM_THRESHOLD,
		      .amount = lvm_limit);
	if (!metadata && m->profile.usage.vg[0])
		state_usage(&f, m, snapshots);
	if (!metadata && spread_relieves(j->pool->catalog, j->pool->sight, m->id))
		advise(&f, ADVICE_BALANCE);
	advise_growing(&f, m, metadata, 0);
	if (!metadata)
		advise_freeing(&f, m, snapshots);
	judge_emit(j, &f);
}

/* A copy that has merely stopped in a full thin pool needs no rebuild. */
static bool waits_for_room(const struct catalog *c, const struct pool_volume *v,
			   const struct pool_machine *m)
{
	const struct place *p = volume_place(v, m->id);

	return v->state == VOLUME_READY && p && p->wanted && !m->space.trouble &&
	       (p->own == OWN_NONE || (p->own == OWN_BROKEN && m->space.data < RESTART_PERCENT)) &&
	       p->seen != SEEN_GOOD && !room_for_rebuild(c, v, m->id, 0);
}

static void judge_rebuild(struct judge *j, const struct pool_machine *m,
			  const struct pool_volume *v)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_THIN_POOL_FULL, .machine = m->id,
				   .name = v->name);
	u64 bytes = room_of_rebuild(j->pool->catalog, v, m->id);
	u64 used = m->space.bytes / 100 * (m->space.data + 1) + bytes;
	u64 size = used / (REBUILD_PERCENT - 1) * 100;

	/* The metadata has a finding of its own. */
	if (size <= m->space.bytes)
		return;
	state(&f, CONDITION_NO_ROOM_TO_REBUILD, .amount = bytes, .count = REBUILD_PERCENT);
	advise_growing(&f, m, false, DIV_ROUND_UP(size - m->space.bytes, MIB));
	if (copy_has_snapshots(j->pool->catalog, v, m->id))
		advise(&f, ADVICE_GIVE_UP_SNAPSHOTS);
	judge_emit(j, &f);
}

/* The machine makes no logical volume, and its figures do not say why. */
static void judge_refusing(struct judge *j, const struct pool_machine *m)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_THIN_POOL_BROKEN, .machine = m->id);

	if (m->profile.usage.lacks_tools) {
		state(&f, CONDITION_NO_THIN_TOOLS);
		advise(&f, ADVICE_INSTALL_THIN_TOOLS);
	} else if (m->space.trouble == THIN_FAILING || m->profile.snapshot_failed) {
		state(&f, m->space.trouble == THIN_FAILING ? CONDITION_MAKES_NO_COPY :
							     CONDITION_SNAPSHOT_FAILED);
		advise(&f, ADVICE_READ_JOURNAL);
	}
	if (f.conditions.nr)
		judge_emit(j, &f);
}

void judge_room(struct judge *j, const struct pool_machine *m)
{
	judge_filling(j, m, true);
	judge_filling(j, m, false);
	catalog_for_each(r, j->pool->catalog, RECORD_VOLUME)
		if (!m->witness && waits_for_room(j->pool->catalog, &r->volume, m))
			judge_rebuild(j, m, &r->volume);
	judge_refusing(j, m);
}
