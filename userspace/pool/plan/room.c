// SPDX-License-Identifier: GPL-2.0
#include "move.h"
#include "room.h"
#include "snapshot.h"

/* The thin pool has to stay below these percentages. */
static const struct {
	u8 data;
	u8 metadata;
} limits[] = {
	/* A new place, or a snapshot.  The rest is for the writes of the volumes. */
	[ROOM_NEW] = { POOL_FULL_PERCENT, POOL_FULL_PERCENT },
	/* A copy that belongs on this machine may take more, because its volume lacks it. */
	[ROOM_REBUILD] = { REBUILD_PERCENT, REBUILD_PERCENT },
	/* Others write meanwhile.  The gap keeps a copy from being begun and given up in turn. */
	[ROOM_FILLING] = { 95, 95 },
	/* A clone or a restore may be the way out.  Full metadata would make all copies suspect. */
	[ROOM_LOG] = { RESTART_PERCENT, POOL_FULL_PERCENT },
	[ROOM_RESTART] = { RESTART_PERCENT, RESTART_PERCENT },
};

bool room_fits(const struct thin_space *space, u64 bytes, enum room_use use)
{
	u64 more = bytes / max_t(u64, space->bytes / 100, 1);

	return space->metadata < limits[use].metadata && space->data + more < limits[use].data;
}

/* LVM does not tell which blocks are shared.  So a copy beside a snapshot frees nothing. */
static bool may_share_blocks(const struct catalog *c, const struct pool_volume *v, u32 machine)
{
	const struct pool_snapshot *origin = catalog_snapshot(c, v->from);
	const struct pool_machine *m = catalog_machine(c, machine);

	return copy_has_snapshots(c, v, machine) || (origin && snapshot_taker(origin, machine)) ||
	       (m && m->profile.usage.backups.nr);
}

u64 room_of_rebuild(const struct catalog *c, const struct pool_volume *v, u32 machine)
{
	const struct place *p = volume_place(v, machine);
	bool frees_as_much = p && p->own == OWN_BROKEN && seen_votes(p->seen);

	return frees_as_much && !may_share_blocks(c, v, machine) ? 0 : v->used;
}

/* A new log takes the room of the old one. */
static bool room_for_witness(const struct pool_machine *m, const struct pool_volume *v)
{
	const struct place *p = volume_place(v, m->id);

	return (p && p->own != OWN_NONE && p->own != OWN_REFUSED) ||
	       m->profile.free_bytes >= room_of_witness(v);
}

/* A machine that has reported no thin pool fails for that reason, and not for its room. */
bool room_for_rebuild(const struct catalog *c, const struct pool_volume *v, u32 machine,
		      u64 pending)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	if (m && m->witness)
		return room_for_witness(m, v);
	return !m || !m->space.bytes ||
	       room_fits(&m->space, room_of_rebuild(c, v, machine) + pending, ROOM_REBUILD);
}

/*
 * How much data fits into the @nr rooms?  A machine has one copy of a block at most.  So without
 * the largest room, the others still have to hold all copies but one, and so on.
 * This changes @room.
 */
static u64 capacity(u64 *room, u32 nr, u32 copies)
{
	u64 fits = ~0ULL;

	for (; copies; copies--) {
		u64 sum = 0, *largest = room;

		for (u64 *one = room; one < room + nr; one++) {
			sum += *one;
			largest = *one > *largest ? one : largest;
		}
		fits = min(fits, sum / copies);
		*largest = 0;
	}
	return fits;
}

struct pool_room room_of_pool(const struct catalog *c, const struct sight *s, u32 copies)
{
	u64 size[ARRAY_SIZE(s->machine)] = { 0 }, open[ARRAY_SIZE(s->machine)] = { 0 }, used = 0;

	for (u32 i = 0; i < s->nr_machines; i++) {
		const struct pool_machine *m = catalog_machine(c, s->machine[i].id);

		if (!m)
			continue;
		size[i] = m->space.bytes;
		used += size[i] * m->space.data / 100;
		if (!m->drained && m->space.data < POOL_FULL_PERCENT)
			open[i] = size[i] * (POOL_FULL_PERCENT - m->space.data) / 100;
	}
	return (struct pool_room){
		.size = capacity(size, s->nr_machines, copies),
		.free = capacity(open, s->nr_machines, copies),
		.used = used / copies,
	};
}
