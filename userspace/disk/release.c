// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "copy.h"
#include "format.h"
#include "move.h"
#include "places.h"
#include "release.h"
#include "remains.h"
#include "ring.h"

/**
 * struct sorter - moves each unit of a member that writes once to its first slot
 * @spare: the slots that no unit has
 * @next: each unit below this one is in its first slot, or in one of those that were spare at first
 */
struct sorter {
	struct find *find;
	struct raftblk_places *places;
	struct copier copier;
	u32 spare[RAFTBLK_SPARE_SLOTS];
	u32 next;
};

static u32 first_slot(const struct raftblk_places *p, u32 unit)
{
	return p->area.spares + 1 + unit;
}

/* Move @unit into spare slot number @i, which then becomes the one that it has left. */
static int unit_move(struct sorter *t, u32 unit, u32 i)
{
	struct raftblk_places *p = t->places;
	u32 from = raftblk_places_slot(p, unit), to = t->spare[i];

	raftblk_places_set(p, unit, to == first_slot(p, unit) ? 0 : to);
	p->stale[unit / RAFTBLK_PLACES_UNITS] = 3;
	t->spare[i] = from;
	return copy_range(&t->copier, raftblk_slot_sector(&p->area, from) * 512,
			  raftblk_slot_sector(&p->area, to) * 512,
			  raftblk_unit_sectors(&p->area) * 512);
}

/* Go on to a unit that is in the first slot of another one.  Return false if there is none. */
static bool find_intruder(struct sorter *t)
{
	const struct raftblk_places *p = t->places;

	for (; t->next < p->area.units; t->next++) {
		u32 slot = raftblk_places_slot(p, t->next);

		if (slot > p->area.spares && slot != first_slot(p, t->next))
			return true;
	}
	return false;
}

/*
 * Fill each spare slot once.  A first slot gets its unit.  Any other gets an intruder, so that a
 * first slot becomes spare.  The units are still where the map on the disk has them.
 */
static int sort_round(struct sorter *t, bool *moved)
{
	u32 spares = t->places->area.spares, was[RAFTBLK_SPARE_SLOTS];
	int ret = EXIT_OK;

	memcpy(was, t->spare, sizeof(was));
	for (u32 i = 0; i < spares && !ret; i++)
		if (was[i] > spares)
			ret = unit_move(t, was[i] - spares - 1, i);
	for (u32 i = 0; i < spares && !ret; i++) {
		if (was[i] > spares || !find_intruder(t))
			continue;
		t->copier.total += raftblk_unit_sectors(&t->places->area) * 512;
		ret = unit_move(t, t->next, i);
	}
	*moved = memcmp(was, t->spare, sizeof(was));
	return ret;
}

/* In the same order as the module: data and copy A, the checkpoint, copy B. */
static int sort_save(struct sorter *t)
{
	const struct device *dev = t->copier.dev;
	struct raftblk_ckpt *ckpt = &t->find->ckpt;

	ckpt->places_version++;
	ckpt->places_sum = t->places->sum;
	return places_store(dev, t->places, ckpt->places_version, 0) ?:
	       format_ckpt(dev, &t->find->super, ckpt) ?:
	       places_store(dev, t->places, ckpt->places_version, 1);
}

static int sort_units(const struct device *dev, struct find *f, struct raftblk_places *p,
		      bool skip_bad)
{
	struct sorter t = { f, p, { dev, "putting the data in order", .skip_bad = skip_bad }, { 0 }, 0 };
	/* A copy that is too new for the checkpoint would count with the next one. */
	int ret = places_store(dev, p, f->ckpt.places_version, 0) ?:
		  places_store(dev, p, f->ckpt.places_version, 1);
	bool moved = true;

	raftblk_places_spares(p, t.spare);
	for (u32 unit = 0; unit < p->area.units; unit++)
		if (raftblk_places_slot(p, unit) != first_slot(p, unit))
			t.copier.total += raftblk_unit_sectors(&p->area) * 512;
	while (!ret && moved) {
		ret = sort_round(&t, &moved);
		if (!ret && moved)
			ret = sort_save(&t);
	}
	return ret ?: copy_result(dev, 0);
}

/* Retire the member first, so that it cannot start with the mended map. */
static int mend_places(const struct device *dev, struct find *f)
{
	return format_retire(dev) ?: remains_mend(dev, f) ?: format_ckpt(dev, &f->super, &f->ckpt);
}

int release_member(const struct device *dev, struct find *f, bool skip_bad)
{
	int ret = f->remains ? mend_places(dev, f) : EXIT_OK;
	struct raftblk_places p;
	const char *why;

	if (ret)
		return ret;
	why = places_load(dev, &f->super, &f->ckpt, &p);
	ret = why ? fail(EXIT_ERROR, "%s: %s", dev->path, why) : format_retire(dev);
	/* Spare slots may hold payloads, until a checkpoint says that these are applied. */
	ret = ret ?: copy_result(dev, ring_apply(dev, &f->super, &f->ckpt, &f->vote, &p)) ?:
	      format_ckpt(dev, &f->super, &f->ckpt);
	if (!ret && p.area.units)
		ret = sort_units(dev, f, &p, skip_bad);
	free(p.slot);
	return ret ?: move_out(dev, &f->super, f->sectors, skip_bad);
}
