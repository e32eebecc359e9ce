// SPDX-License-Identifier: GPL-2.0
/*
 * The committed log is the order of all requests.  oracle.c judges without a look at the log.
 *
 * A write is in the log once if it has succeeded, and at most once otherwise.  A request comes
 * after every entry that one which had ended before its start has shown.  Each sector of a read is
 * as it was at some entry between that one and the last committed one.
 */
#include "sim.h"

/**
 * struct placed - a write
 * @floor: order_floor() at its start
 * @settled: 0, or the time from which no request may overtake it
 * @shared: writers_shared_since() when that time was set
 */
struct placed {
	u32 group;
	u64 start;
	u64 floor;
	u64 index;
	u64 settled;
	u64 shared;
};

/* From entry @index on, a sector has the data of write @id, or zeros. */
struct version {
	u64 index;
	u64 id;
	struct version *older;
};

static struct placed *placed;
static u64 room;

/**
 * struct order - that of one group
 * @overtaker: the latest start of a request that has its place in it
 */
static struct order {
	struct version **newest;
	u64 floor;
	u64 overtaker;
} order[SIM_GROUPS];

void order_init(void)
{
	for_each_group(g) {
		order[g] = (struct order){ .newest = calloc(sim.set.volume_max, sizeof(void *)) };
		assert(order[g].newest);
	}
}

u64 order_floor(u32 group)
{
	return order[group].floor;
}

u64 order_index(u64 id)
{
	return placed[id].index;
}

u64 order_value(u32 group, u64 sector, u64 index)
{
	const struct version *v = order[group].newest[sector];

	while (v && v->index > index)
		v = v->older;
	return v ? v->id : 0;
}

void order_rewind(u32 group, u64 index)
{
	struct order *o = &order[group];
	struct version *v;

	for (u64 s = 0; s < sim.set.volume_max; s++)
		while ((v = o->newest[s]) && v->index > index) {
			o->newest[s] = v->older;
			free(v);
		}
	o->floor = index;
}

void order_write(u32 group, u64 id)
{
	if (id >= room) {
		room = 2 * id + 1024;
		placed = realloc(placed, room * sizeof(*placed));
		assert(placed);
	}
	placed[id] = (struct placed){ .group = group, .start = sim.now, .floor = order[group].floor };
}

static void write_commit(struct placed *w, u64 id, u64 index)
{
	struct order *o = &order[w->group];

	if (w->index && !sim.redone)
		LOST("write %llu is committed twice, at %llu and %llu", (unsigned long long)id,
		     (unsigned long long)w->index, (unsigned long long)index);
	if (w->settled && w->shared == writers_shared_since(w->group) && o->overtaker > w->settled)
		LOST("write %llu takes effect at %llu, after requests that took it for settled",
		     (unsigned long long)id, (unsigned long long)index);
	cache_commit(w->group, id);
	w->index = index;
	o->overtaker = max(o->overtaker, w->start);
}

/* @id: 0 for zeros, because their entries do not say which request they are. */
void order_commit(u32 group, const struct raftblk_entry *e, u64 id, u64 index)
{
	struct version *v, **newest = order[group].newest;
	u64 s;

	if (id)
		write_commit(&placed[id], id, index);
	for (s = e->sector; s < e->sector + e->nsect; s++) {
		if (!id && (!newest[s] || !newest[s]->id))
			continue;
		v = malloc(sizeof(*v));
		assert(v);
		*v = (struct version){ index, id, newest[s] };
		newest[s] = v;
	}
}

void order_write_done(u64 id, bool zeros)
{
	struct order *o = &order[placed[id].group];

	if (!zeros && placed[id].index <= placed[id].floor)
		LOST("write %llu has succeeded, and is not in the log after its start",
		     (unsigned long long)id);
	o->floor = max(o->floor, placed[id].index);
}

void order_write_settles(u64 id, u64 ns)
{
	placed[id].shared = writers_shared_since(placed[id].group);
	if (!placed[id].shared)
		return;
	COUNT(writes_settled);
	placed[id].settled = sim.now + ns;
}

u64 order_read_done(u32 group, u64 invoked, u64 floor, u64 sector, u32 nsect, const u8 *buf)
{
	struct order *o = &order[group];
	const struct version *v;
	u64 id, seen = 0;
	u32 i;

	for (i = 0; i < nsect; i++) {
		memcpy(&id, buf + i * SECTOR, sizeof(id));
		for (v = o->newest[sector + i]; v && v->id != id && v->index > floor; v = v->older)
			;
		if ((v ? v->id : 0) != id)
			LOST("read of sector %llu returns write %llu, which it has not had since entry %llu",
			     (unsigned long long)(sector + i), (unsigned long long)id,
			     (unsigned long long)floor);
		/* Zeros may be those of an older entry. */
		if (v && id && !sim.redone)
			seen = max(seen, v->index);
	}
	o->floor = max(o->floor, seen);
	o->overtaker = max(o->overtaker, invoked);
	return seen;
}
