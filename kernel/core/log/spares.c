// SPDX-License-Identifier: GPL-2.0
/* Spare slots: filling them with payloads, closing them, and using them again. */
#include "log.h"

/* A write is large from this part of a unit on: 64 KiB. */
#define LARGE_SHIFT	4

bool raftblk_spares_init(struct raftblk_log *log, struct raftblk_spares *spares,
			 struct raftblk_places *places)
{
	u32 slot[RAFTBLK_SPARE_SLOTS], i;

	if (!raftblk_places_spares(places, slot))
		return false;
	memset(spares, 0, sizeof(*spares));
	for (i = 0; i < log->area.spares; i++)
		spares->at[i].slot = slot[i];
	log->spares = spares;
	return true;
}

struct raftblk_spare *raftblk_spares_find(struct raftblk_log *log, u32 slot)
{
	struct raftblk_spare *s;

	raftblk_for_each_spare(s, log)
		if (s->slot == slot)
			return s;
	return NULL;
}

static void spare_set(struct raftblk_spares *all, struct raftblk_spare *s,
		      enum raftblk_spare_state state)
{
	u32 i, kept = 0;

	for (i = 0; i < all->nr_open; i++)
		if (all->open[i] != s)
			all->open[kept++] = all->open[i];
	all->nr_open = kept;
	s->state = state;
}

/* ---- filling ---- */

/*
 * Close the slots whose units @e touches, because they would lack what it writes (L3).  But return
 * the one that it continues, if @large.
 */
static struct raftblk_spare *close_touched(struct raftblk_log *log, const struct raftblk_entry *e,
					   bool large)
{
	struct raftblk_spare *s, *continued = NULL;
	struct raftblk_spares *all = log->spares;
	u64 start;
	u32 i;

	for (i = all->nr_open; i--;) {
		s = all->open[i];
		start = (u64)s->unit << log->area.shift;
		if (large && e->sector == start + s->filled)
			continued = s;
		else if (raftblk_entry_overlaps(e, start, raftblk_unit_sectors(&log->area)))
			spare_set(all, s, RAFTBLK_SPARE_CLOSED);
	}
	return continued;
}

/* Is @e a large write within two units that can move?  Its pieces must not share disk blocks. */
static bool is_large(const struct raftblk_log *log, const struct raftblk_entry *e)
{
	const struct raftblk_area *a = &log->area;

	return e->op == RAFTBLK_OP_WRITE && e->nsect >= raftblk_unit_sectors(a) >> LARGE_SHIFT &&
	       e->nsect - raftblk_entry_head(a, e) <= raftblk_unit_sectors(a) &&
	       !((e->sector | e->nsect) & (log->align_sectors - 1)) &&
	       e->sector + e->nsect <= (u64)a->units << a->shift;
}

/* Up to where the log has to forget its entries before @s is written; 0: nowhere. */
static u64 spare_cost(const struct raftblk_log *log, const struct raftblk_spare *s)
{
	return s->last >= log->first ? s->last : 0;
}

/* Return the free slot, other than @taken, that costs the fewest entries.  No peer needs these. */
static struct raftblk_spare *spare_choose(struct raftblk_log *log,
					  const struct raftblk_spare *taken)
{
	struct raftblk_spares *all = log->spares;
	struct raftblk_spare *s, *best = NULL;
	u32 i;

	for (i = 0; i < log->area.spares && (!best || spare_cost(log, best)); i++) {
		s = &all->at[(all->next + i) % log->area.spares];
		if (s->state == RAFTBLK_SPARE_FREE && s != taken &&
		    spare_cost(log, s) < (best ? spare_cost(log, best) : all->needed))
			best = s;
	}
	return best;
}

/* Begin to use a free slot, at @sector of the volume.  It can fill up only from its start. */
static void spare_begin(struct raftblk_log *log, struct raftblk_spare *s, u64 sector)
{
	struct raftblk_spares *all = log->spares;

	raftblk_log_forget(log, s->last);	/* L8 */
	all->next = s - all->at + 1;
	s->unit = sector >> log->area.shift;
	s->filled = raftblk_unit_offset(&log->area, sector);
	s->state = s->filled ? RAFTBLK_SPARE_CLOSED : RAFTBLK_SPARE_OPEN;
	if (s->state != RAFTBLK_SPARE_OPEN)
		return;
	if (all->nr_open == RAFTBLK_OPEN_SLOTS)
		spare_set(all, all->open[0], RAFTBLK_SPARE_CLOSED);
	all->open[all->nr_open++] = s;
}

/* Put the next @nsect sectors of its unit into @s.  Return the number of the slot. */
static u32 spare_fill(struct raftblk_log *log, struct raftblk_spare *s, u32 nsect, u64 index,
		      u64 pos)
{
	if (s->state == RAFTBLK_SPARE_OPEN && s->filled + nsect == raftblk_unit_sectors(&log->area))
		spare_set(log->spares, s, RAFTBLK_SPARE_FULL);
	s->filled += nsect;
	s->last = index;
	s->pos = pos;
	return s->slot;
}

/* Does @e begin a unit?  A write across a border counts only if it is part of a stream. */
static bool begins_unit(const struct raftblk_log *log, const struct raftblk_entry *e)
{
	return !raftblk_unit_offset(&log->area, e->sector) ||
	       (e->nsect > raftblk_entry_head(&log->area, e) &&
		e->sector == log->spares->stream_end);
}

/* Put @e into @first, which it continues or which is NULL, and into free slots (L1). */
static void put_into_slots(struct raftblk_log *log, struct raftblk_entry *e, u64 index, u64 pos,
			   struct raftblk_spare *first)
{
	u32 head = raftblk_entry_head(&log->area, e);
	struct raftblk_spare *second = NULL;

	first = first ?: spare_choose(log, NULL);
	if (e->nsect > head)
		second = spare_choose(log, first);
	if (!first || (e->nsect > head && !second))
		return;
	if (first->state == RAFTBLK_SPARE_FREE)
		spare_begin(log, first, e->sector);
	e->in_slots = true;
	e->slot[0] = spare_fill(log, first, head, index, pos);
	e->slot[1] = 0;
	if (!second)
		return;
	spare_begin(log, second, e->sector + head);
	e->slot[1] = spare_fill(log, second, e->nsect - head, index, pos);
}

void raftblk_spares_assign(struct raftblk_log *log, struct raftblk_entry *e, u64 index, u64 pos)
{
	struct raftblk_spare *continued;
	bool large = is_large(log, e);

	if (!raftblk_entry_is_data(e))
		return;
	continued = close_touched(log, e, large);
	if (!large)
		return;
	if (continued || begins_unit(log, e))
		put_into_slots(log, e, index, pos, continued);
	if (continued && !e->in_slots)
		spare_set(log->spares, continued, RAFTBLK_SPARE_CLOSED);
	log->spares->stream_end = e->sector + e->nsect;
}

/* ---- closing and freeing ---- */

bool raftblk_spares_recover(struct raftblk_log *log, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_spare *s;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(e->slot) && e->slot[i]; i++) {
		s = raftblk_spares_find(log, e->slot[i]);
		if (!s)
			return false;
		s->state = RAFTBLK_SPARE_CLOSED;
		s->last = max(s->last, index);
		s->pos = e->rec_pos;
	}
	return true;
}

static bool holds_payloads(const struct raftblk_spare *s)
{
	return s->state != RAFTBLK_SPARE_FREE && s->state != RAFTBLK_SPARE_RETIRED;
}

/* A slot with a cut entry is not free yet, because recovery still checks that record (L6). */
void raftblk_spares_cut(struct raftblk_log *log, u64 index)
{
	struct raftblk_spare *s;

	raftblk_for_each_spare(s, log) {
		if (!holds_payloads(s) || s->last < index)
			continue;
		spare_set(log->spares, s, RAFTBLK_SPARE_CLOSED);
		s->last = index - 1;
	}
}

void raftblk_spares_release(struct raftblk_log *log, u64 pos)
{
	struct raftblk_spare *s;

	raftblk_for_each_spare(s, log)
		if (holds_payloads(s) && s->pos < pos)
			spare_set(log->spares, s, RAFTBLK_SPARE_FREE);
}
