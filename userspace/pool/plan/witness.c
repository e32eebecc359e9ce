// SPDX-License-Identifier: GPL-2.0
#include "room.h"
#include "witness.h"

struct place *witness_wanted(const struct pool_volume *v)
{
	volume_for_each_witness(p, v)
		if (p->wanted)
			return (struct place *)p;
	return NULL;
}

bool catalog_offers_witness(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_MACHINE)
		if (r->machine.witness && !r->machine.drained)
			return true;
	return false;
}

enum unfit witness_unfit(const struct sight *s, const struct catalog *c, u32 machine,
			 const struct pool_volume *v)
{
	const struct pool_machine *m = catalog_machine(c, machine);
	const struct place *p = volume_place(v, machine);

	if (!m || !m->witness)
		return UNFIT_KIND;
	if (!sight_hears(s, machine))
		return UNFIT_AWAY;
	if (m->drained)
		return UNFIT_DRAINED;
	if (place_may_stay(p))
		return FIT;
	if (m->space.trouble || m->profile.disk_fails)
		return UNFIT_TROUBLE;
	if (m->profile.sector_size > v->block_size)
		return UNFIT_SECTORS;
	if (!room_for_rebuild(c, v, machine, 0))
		return UNFIT_FULL;
	return (p ? place_may_begin_again(p) : !volume_is_full(v)) ? FIT : UNFIT_HAS_ONE;
}

u32 witness_choose(const struct sight *s, const struct catalog *c, const struct pool_volume *v)
{
	u32 best = 0;

	sight_for_each_machine(m, s) {
		if (witness_unfit(s, c, m->id, v))
			continue;
		if (place_may_stay(volume_place(v, m->id)))
			return m->id;
		if (!best || catalog_copies(c, m->id) < catalog_copies(c, best))
			best = m->id;
	}
	return best;
}

/*
 * A witness that works stays until the volume survives as much without it: all copies are good, and
 * two copies have another witness.
 */
bool witness_may_go(const struct pool_volume *v, const struct sight_group *g,
		    const struct sight_member *m)
{
	bool has_other = false;
	u32 good = 0;

	if (!seen_votes(m->seen))
		return true;
	for (const struct sight_member *other = g->member; other < g->member + g->nr; other++) {
		if (other->seen != SEEN_GOOD || !volume_wants(v, other->machine))
			continue;
		has_other |= other->witness;
		good += !other->witness;
	}
	return good >= v->copies && (!volume_needs_witness(v) || has_other || m->seen == SEEN_BAD);
}
