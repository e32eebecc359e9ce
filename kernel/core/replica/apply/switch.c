// SPDX-License-Identifier: GPL-2.0
/*
 * Switches: a slot that has all of a unit takes the unit's place, and nothing is copied.
 *
 * A batch plans its switches while it gathers, and makes them when it ends.  So the map is always
 * that of rep->applied.  L1 to L8 are the rules in Documentation/internals/large-writes.md.
 */
#include "apply.h"

/*
 * Apply waits this many times as long for the rest of a slot as for a batch.  But not forever,
 * because the rest may be committed only when apply has made room in the log.
 */
#define PATIENCE	8

static u64 unit_start(const struct raftblk_replica *rep, u32 unit)
{
	return (u64)unit << rep->log.area.shift;
}

static u32 unit_sectors(const struct raftblk_replica *rep)
{
	return raftblk_unit_sectors(&rep->log.area);
}

/* ---- entries that name the slot of a unit ---- */

/* The slot may change from now on.  So forget the entries whose payloads are there (L8). */
static void switch_forget(struct raftblk_replica *rep, struct raftblk_switch *sw)
{
	u32 *place = &rep->once->places->slot[sw->unit];

	if (!sw->last)
		return;
	raftblk_log_forget(&rep->log, sw->last);
	sw->last = 0;
	WRITE_ONCE(*place, *place & ~RAFTBLK_PLACE_MARK);
}

/* @unit is marked, so it has one of the recent switches. */
static bool unit_may_change(struct raftblk_replica *rep, u32 unit)
{
	struct raftblk_once *o = rep->once;
	u64 nr = o->made - 1;

	while (raftblk_switch_at(o, nr)->unit != unit)
		nr--;
	/* Until a checkpoint has the switch, recovery checks the payloads in this slot (L5). */
	if (nr >= o->saved) {
		o->is_waiting = true;
		o->ckpt_is_due |= nr >= o->saving;
		return false;
	}
	switch_forget(rep, raftblk_switch_at(o, nr));
	return true;
}

bool raftblk_switch_lets_write(struct raftblk_replica *rep, u64 sector, u32 nsect)
{
	const struct raftblk_places *p = rep->once->places;
	u64 end = min_t(u64, ((sector + nsect - 1) >> p->area.shift) + 1, p->area.units);
	u64 unit;

	for (unit = sector >> p->area.shift; unit < end; unit++)
		if (p->slot[unit] & RAFTBLK_PLACE_MARK && !unit_may_change(rep, unit))
			return false;
	return true;
}

/*
 * A peer lags if it has not been sent what the checkpoint covers.  Later entries are not forgotten
 * before the next checkpoint, and a peer that keeps up has them by then.  A peer that is away lags
 * until the ring no longer reaches back to what it needs.  A pool's witness needs none of these
 * entries, because it gets a boundary in their place.
 */
u64 raftblk_switch_needed(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	const struct raft_peer *p;
	u64 needed = ~0ULL;

	for (p = r->peer; r->role == RAFT_LEADER && p < r->peer + r->config.nr; p++)
		if (p->id != r->id && !raft_may_rest(r, p - r->peer) &&
		    p->next >= rep->log.first && p->next <= rep->log.ckpt_index)
			needed = min(needed, p->next);
	return needed;
}

/* ---- while a batch gathers ---- */

/*
 * What a batch takes of a slot without its last entry is copied.  So if @e is in a slot that is
 * about to be full, leave it to the next batch: when this one has switched something, and for as
 * long as more of the slot is in the log, but may not be applied yet.
 */
static bool is_worth_waiting(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_spare *s = raftblk_spares_find(&rep->log, e->slot[0]);
	u32 left = unit_sectors(rep) - raftblk_unit_offset(&rep->log.area, e->sector);
	const struct raftblk_apply *ap = &rep->apply;
	u64 until = ap->wait_until + (PATIENCE - 1) * rep->params.apply_wait_ns;

	if (s->state == RAFTBLK_SPARE_CLOSED || rep->raft.incomplete)
		return false;
	if (s->last > ap->limit && !raftblk_due(rep, until))
		return true;
	return rep->once->nr_planned &&
	       (s->state == RAFTBLK_SPARE_OPEN ||
		ap->settled_bytes + left * 512 > raftblk_batch_bytes(rep));
}

bool raftblk_switch_holds(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	return (e->in_slots && is_worth_waiting(rep, e)) ||
	       !raftblk_switch_lets_write(rep, e->sector, e->nsect);
}

/* A leader copies while a peer lags, because a write to the unit would drop the entries (L8). */
static void plan_if_full(struct raftblk_replica *rep, u32 slot, u64 index)
{
	struct raftblk_spare *s = raftblk_spares_find(&rep->log, slot);
	struct raftblk_once *o = rep->once;

	if (s->state == RAFTBLK_SPARE_FULL && s->last == index && !rep->raft.incomplete &&
	    raftblk_switch_needed(rep) > index)
		o->planned[o->nr_planned++] = s;
}

void raftblk_switch_plan(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_once *o = rep->once;
	u32 i, kept = 0;

	/* The slot of an earlier entry lacks what this one writes (L4). */
	for (i = 0; i < o->nr_planned; i++)
		if (!raftblk_entry_overlaps(e, unit_start(rep, o->planned[i]->unit),
					    unit_sectors(rep)))
			o->planned[kept++] = o->planned[i];
	o->nr_planned = kept;
	o->batch_has_slots |= e->in_slots;
	for (i = 0; e->in_slots && i < ARRAY_SIZE(e->slot) && e->slot[i]; i++)
		plan_if_full(rep, e->slot[i], index);
}

/* ---- while it is written ---- */

static bool is_planned(const struct raftblk_replica *rep, u64 sector)
{
	u32 i;

	for (i = 0; i < rep->once->nr_planned; i++)
		if (rep->once->planned[i]->unit == sector >> rep->log.area.shift)
			return true;
	return false;
}

u32 raftblk_switch_trim(const struct raftblk_replica *rep, struct raftblk_entry *e)
{
	u32 head = raftblk_entry_head(&rep->log.area, e);

	if (e->slot[1] && is_planned(rep, e->sector + head))
		e->nsect = head;
	if (!is_planned(rep, e->sector))
		return 0;
	e->sector += head;
	e->nsect -= head;
	return head * 512;
}

/* ---- when it ends ---- */

/* Afterwards @s stands for the old slot of the unit. */
static void switch_make(struct raftblk_replica *rep, struct raftblk_spare *s)
{
	struct raftblk_once *o = rep->once;
	struct raftblk_switch *sw = raftblk_switch_at(o, o->made++);
	u32 old = raftblk_places_slot(o->places, s->unit);
	const struct raftblk_entry unit = {
		.op = RAFTBLK_OP_WRITE,
		.sector = unit_start(rep, s->unit),
		.nsect = unit_sectors(rep),
	};

	switch_forget(rep, sw);
	sw->unit = s->unit;
	sw->last = s->last;
	sw->was = raftblk_places_set(o->places, s->unit, s->slot);
	WRITE_ONCE(o->places->slot[s->unit], s->slot | RAFTBLK_PLACE_MARK);
	s->slot = old;
	s->state = RAFTBLK_SPARE_RETIRED;
	rep->apply.users->applied(rep, &unit, s->last);
}

/* Would a checkpoint free many slots that the last one did not? */
static bool many_are_spent(struct raftblk_replica *rep)
{
	const struct raftblk_spare *s;
	u32 nr = 0;

	raftblk_for_each_spare(s, &rep->log)
		nr += s->state != RAFTBLK_SPARE_FREE && s->last < rep->apply.next &&
		      s->last > rep->save.ckpt.applied.index;
	return nr * 100 >= rep->log.area.spares * rep->params.ckpt_percent;
}

void raftblk_switch_batch_end(struct raftblk_replica *rep)
{
	struct raftblk_once *o = rep->once;
	u32 i;

	if (!o->batch_has_slots)
		return;
	for (i = 0; i < o->nr_planned; i++)
		switch_make(rep, o->planned[i]);
	/* The entries will no longer be pending.  Pairs with raftblk_lower_remap_read(). */
	smp_wmb();
	o->nr_planned = 0;
	o->batch_has_slots = false;
	o->ckpt_is_due |= many_are_spent(rep);
}
