// SPDX-License-Identifier: GPL-2.0
/*
 * First, a thin pool above POOL_FULL_PERCENT or POOL_WARN_PERCENT gives data to one that stays
 * below that limit.  Then the machines even out what they have promised, because empty volumes fill
 * later.  That takes no thin pool to either limit, so the second rule never undoes the first.
 */
#include <string.h>

#include "move.h"
#include "spread.h"

/* Machines that differ by less than so many copies of a volume would only change their roles. */
#define GAP_COPIES	1.5

/* A machine that answers and is not drained.  The figures are in bytes. */
struct load {
	u32 machine;
	double size;
	double used;
	double promised;
};

struct spread {
	const struct catalog *c;
	const struct sight *s;
	u32 nr;
	struct load load[RAFTBLK_MAX_MEMBERS];
};

#define for_each_load(l, sp)	for (struct load *l = (sp)->load; l < (sp)->load + (sp)->nr; l++)

/* @relief, @gain: how much it helps by the first rule and by the second; 0 or less: not at all */
struct candidate {
	const struct pool_volume *v;
	struct load *from;
	struct load *to;
	double relief;
	double gain;
};

static void spread_init(struct spread *sp, const struct catalog *c, const struct sight *s)
{
	*sp = (struct spread){ .c = c, .s = s };
	sight_for_each_machine(seen, s) {
		const struct pool_machine *m = catalog_machine(c, seen->id);

		if (!m || seen->away || m->drained || !m->space.bytes)
			continue;
		/* The percentage is rounded down. */
		sp->load[sp->nr++] = (struct load){
			m->id, m->space.bytes, m->space.bytes * (m->space.data + 0.5) / 100,
			catalog_promised(c, m->id),
		};
	}
}

static double percent(const struct load *l, double bytes)
{
	return 100 * bytes / l->size;
}

static double promise_of(const struct pool_volume *v)
{
	return v->wanted_size + v->log_bytes;
}

static struct candidate weigh(const struct pool_volume *v, struct load *from, struct load *to)
{
	struct candidate move = { .v = v, .from = from, .to = to };
	double margin = promise_of(v) * GAP_COPIES / 2;
	double source = percent(from, from->used), target = percent(to, to->used + v->used);
	double limit = source >= POOL_FULL_PERCENT ? POOL_FULL_PERCENT : POOL_WARN_PERCENT;

	if (source >= limit && target < limit && percent(from, v->used) >= 1)
		move.relief = percent(from, from->used + v->used) - percent(to, to->used);
	if (target < POOL_WARN_PERCENT)
		move.gain = promise_of(v) * (percent(from, from->promised - margin) -
					     percent(to, to->promised + margin));
	return move;
}

/* Within each rule, a copy that a device reads moves only if no other one helps. */
static u32 rank_of(const struct candidate *move)
{
	if (move->relief <= 0 && move->gain <= 0)
		return 0;
	return (move->relief > 0 ? 3 : 1) + !volume_has_user(move->v, move->from->machine);
}

static bool is_better(const struct candidate *a, const struct candidate *b)
{
	if (rank_of(a) != rank_of(b))
		return rank_of(a) > rank_of(b);
	return a->relief != b->relief ? a->relief > b->relief : a->gain > b->gain;
}

/* Snapshots do not move, and keep the room that their copy has taken. */
bool spread_may_move(const struct catalog *c, const struct sight *s, const struct pool_volume *v,
		     u32 from)
{
	return !copy_obstacle(c, s, v, from).kind && !copy_has_snapshots(c, v, from);
}

/* Put a better move of this copy into @best, if there is one.  @movable: what it has to be */
static void consider(struct spread *sp, const struct pool_volume *v, struct load *from,
		     bool movable, struct candidate *best)
{
	if (v->state != VOLUME_READY || !volume_wants(v, from->machine))
		return;
	for_each_load(to, sp) {
		struct candidate move = weigh(v, from, to);

		if (is_better(&move, best) && !volume_place(v, to->machine) &&
		    spread_may_move(sp->c, sp->s, v, from->machine) == movable &&
		    !machine_unfit_for(sp->s, sp->c, to->machine, v))
			*best = move;
	}
}

static struct copy_move describe(const struct candidate *best)
{
	struct copy_move move = { .from = best->from->machine, .to = best->to->machine };

	memcpy(move.uuid, best->v->uuid, sizeof(move.uuid));
	return move;
}

/* @copies: 1 or -1 */
static void add_copies(struct catalog *c, struct load *l, const struct pool_volume *v,
		       double copies)
{
	l->promised += copies * promise_of(v);
	l->used = max(l->used + copies * v->used, 0.0);
	catalog_machine(c, l->machine)->space.data = percent(l, l->used);
}

static bool add_move(struct spread *sp, struct spread_plan *plan)
{
	struct candidate best = { 0 };

	catalog_for_each(r, &plan->after, RECORD_VOLUME)
		for_each_load(from, sp)
			consider(sp, &r->volume, from, true, &best);
	if (!best.v)
		return false;
	plan->move[plan->nr_moves++] = describe(&best);
	volume_place(best.v, best.from->machine)->machine = best.to->machine;
	add_copies(&plan->after, best.from, best.v, -1);
	add_copies(&plan->after, best.to, best.v, 1);
	return true;
}

void spread_plan(const struct catalog *c, const struct sight *s, struct spread_plan *plan)
{
	struct spread sp;

	plan->nr_moves = 0;
	plan->nr_held = 0;
	plan->after.nr = c->nr;
	memcpy(plan->after.record, c->record, c->nr * sizeof(c->record[0]));
	spread_init(&sp, &plan->after, s);
	while (plan->nr_moves < ARRAY_SIZE(plan->move) && add_move(&sp, plan))
		;
	catalog_for_each(r, &plan->after, RECORD_VOLUME) {
		struct candidate best = { 0 };

		for_each_load(from, &sp)
			consider(&sp, &r->volume, from, false, &best);
		if (best.v)
			plan->held[plan->nr_held++] = describe(&best);
	}
}

bool spread_relieves(const struct catalog *c, const struct sight *s, u32 machine)
{
	struct candidate best = { 0 };
	struct spread sp;

	spread_init(&sp, c, s);
	catalog_for_each(r, c, RECORD_VOLUME)
		for_each_load(from, &sp)
			if (from->machine == machine)
				consider(&sp, &r->volume, from, true, &best);
	return s->upgraded && best.relief > 0;
}
