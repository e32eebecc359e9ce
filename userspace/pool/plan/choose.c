// SPDX-License-Identifier: GPL-2.0
#include "choose.h"
#include "room.h"

bool volume_is_led(const struct sight *s, const struct pool_volume *v)
{
	volume_for_each_place(p, v)
		if (p->own == OWN_WORKS && seen_votes(p->seen) && sight_hears(s, p->machine))
			return true;
	return false;
}

bool place_is_arriving(const struct place *p)
{
	return p->wanted && (p->seen == SEEN_ABSENT || p->seen == SEEN_ARRIVING);
}

bool place_is_good(const struct sight *s, const struct place *p)
{
	return p->seen == SEEN_GOOD && p->own == OWN_WORKS && sight_hears(s, p->machine);
}

enum loss volume_loss_without(const struct sight *s, const struct pool_volume *v, u32 machine)
{
	bool has_data = false;
	u32 running = 0;

	if (v->state != VOLUME_READY || !volume_place(v, machine))
		return LOSS_NONE;
	volume_for_each_part(p, v) {
		if (!seen_votes(p->seen) || p->machine == machine || !sight_hears(s, p->machine) ||
		    (p->own != OWN_WORKS && p->own != OWN_LEADERLESS))
			continue;
		running |= place_bit(v, p);
		has_data |= !place_is_witness(v, p) && p->seen == SEEN_GOOD;
	}
	if (!has_data)
		return LOSS_ALL;
	/* The group may still count a machine that has left the record. */
	return volume_is_majority(v, running, VOTERS_SEEN) &&
	       volume_is_majority(v, running, VOTERS_PLANNED) ? LOSS_NONE : LOSS_MAJORITY;
}

bool snapshot_is_lost_without(const struct sight *s, const struct pool_snapshot *snap, u32 machine)
{
	bool here = false, elsewhere = false;

	snapshot_for_each_taker(t, snap) {
		if (t->take != TAKE_HAS)
			continue;
		here |= t->machine == machine;
		elsewhere |= t->machine != machine && sight_hears(s, t->machine);
	}
	return snap->state == SNAPSHOT_GOOD && here && !elsewhere;
}

/* Count the copies that @machine is rebuilding, and add up their @bytes. */
static u32 rebuilds(const struct sight *s, const struct catalog *c, u32 machine, u64 *bytes)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		const struct place *p = volume_place(v, machine);

		if (v->state != VOLUME_READY || !p || !place_is_arriving(p) || !volume_is_led(s, v))
			continue;
		*bytes += v->used;
		nr++;
	}
	return nr;
}

enum unfit space_unfit(const struct thin_space *space, u64 bytes)
{
	if (space->trouble || space->bytes < 100)
		return UNFIT_TROUBLE;
	return room_fits(space, bytes, ROOM_NEW) ? FIT : UNFIT_FULL;
}

enum unfit machine_unfit(const struct sight *s, const struct catalog *c, u32 machine, u64 bytes)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	if (!sight_hears(s, machine))
		return UNFIT_AWAY;
	if (!m)
		return UNFIT_UNKNOWN;
	if (m->witness)
		return UNFIT_KIND;
	if (m->drained)
		return UNFIT_DRAINED;
	if (m->profile.usage.lacks_tools)
		return UNFIT_TROUBLE;
	return space_unfit(&m->space, bytes) ?: room_lvm_refuses(m) ? UNFIT_FULL : FIT;
}

bool place_may_stay(const struct place *p)
{
	return p && !p->wanted && p->seen == SEEN_GOOD;
}

bool place_may_begin_again(const struct place *p)
{
	return !p->wanted && (p->own == OWN_NONE || (p->own == OWN_BROKEN && p->seen == SEEN_BAD));
}

enum unfit machine_unfit_for(const struct sight *s, const struct catalog *c, u32 machine,
			     const struct pool_volume *v)
{
	const struct place *p = volume_place(v, machine);
	bool stays = place_may_stay(p);
	u64 bytes = v->used;
	u32 nr = rebuilds(s, c, machine, &bytes);
	enum unfit why = machine_unfit(s, c, machine, stays ? 0 : bytes);

	if (why || stays)
		return why;
	if (catalog_machine(c, machine)->profile.disk_fails)
		return UNFIT_TROUBLE;
	if (catalog_machine(c, machine)->profile.sector_size > v->block_size)
		return UNFIT_SECTORS;
	if (p ? !place_may_begin_again(p) : volume_is_full(v))
		return UNFIT_HAS_ONE;
	return v->state == VOLUME_READY && nr >= REBUILDS_AT_ONCE ? UNFIT_BUSY : FIT;
}

bool machine_may_follow(const struct sight *s, const struct catalog *c, u32 machine,
			const struct pool_volume *v)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	return m && sight_machine(s, machine) && !sight_hears(s, machine) && !m->drained &&
	       m->space.bytes && space_unfit(&m->space, 0) != UNFIT_FULL &&
	       m->profile.sector_size <= v->block_size && !volume_place(v, machine);
}

double machine_share(const struct catalog *c, u32 machine)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	return m && m->space.bytes ? (double)catalog_promised(c, machine) / m->space.bytes : 0;
}

u32 machine_choose(const struct sight *s, const struct catalog *c, const struct pool_volume *v)
{
	double least = 0;
	u32 best = 0, given_up = 0;

	for (const struct sight_machine *m = s->machine; m < s->machine + s->nr_machines; m++) {
		double share;

		if (machine_unfit_for(s, c, m->id, v))
			continue;
		if (place_may_stay(volume_place(v, m->id)))
			return m->id;
		/* It has failed this volume before, so it is the last resort. */
		if (volume_place(v, m->id)) {
			given_up = m->id;
			continue;
		}
		share = machine_share(c, m->id);
		if (!best || share < least) {
			best = m->id;
			least = share;
		}
	}
	return best ?: given_up;
}
