// SPDX-License-Identifier: GPL-2.0
/*
 * The plan is the cheapest assignment of copies to machines.  A step makes only the plan's own
 * choices cheaper, and only others dearer, so the plan stays the cheapest one.
 */
#include <stdint.h>
#include <string.h>

#include "plan.h"

/* Each of these outweighs the sum of all smaller costs.  Those of distance are below 2^36. */
#define COST_MOVE	(1LL << 46)
#define COST_FAILED	(1LL << 52)

#define CIRCLE		1024

/* ---- the present ---- */

const struct machine *placement_machine(const struct placement *p, u32 id)
{
	for (u32 i = 0; i < p->nr; i++)
		if (p->machine[i].id == id)
			return &p->machine[i];
	return NULL;
}

const struct holder *shard_holder_on(const struct shard *s, u32 machine)
{
	/* A copy that replaces a failed one on the same machine is later in the list. */
	for (u32 i = s->nr; i--;)
		if (s->holder[i].machine == machine)
			return &s->holder[i];
	return NULL;
}

const struct holder *shard_leader(const struct shard *s)
{
	for (u32 i = 0; i < s->nr; i++)
		if (s->holder[i].leads)
			return &s->holder[i];
	return NULL;
}

u32 placement_count(const struct placement *p, u32 machine)
{
	u32 count = 0;

	for (u32 shard = 1; shard <= p->shards; shard++)
		count += !!shard_holder_on(&p->shard[shard], machine);
	return count;
}

static bool takes(const struct machine *m)
{
	return m && !m->away && !m->drained;
}

u32 placement_takers(const struct placement *p)
{
	u32 count = 0;

	for (u32 i = 0; i < p->nr; i++)
		count += takes(&p->machine[i]);
	return count;
}

/* One that arrives may not be up yet, and its machine goes on with it. */
bool holder_is_lost(const struct placement *p, const struct shard *s, const struct holder *h)
{
	const struct machine *m = placement_machine(p, h->machine);

	return !m || m->away || (shard_leader(s) && !h->arrives && !h->good && !h->catching_up);
}

/* A move that is under way counts as done, unless it is stuck. */
static bool is_going(const struct placement *p, const struct shard *s, const struct holder *h)
{
	for (u32 i = 0; i < s->nr; i++)
		if (s->holder[i].replaces == h->id &&
		    takes(placement_machine(p, s->holder[i].machine)))
			return true;
	return h->leaves;
}

/* ---- the plan ---- */

/*
 * Shards and machines have places on a circle, and a shard prefers the machines near it.  So
 * neighbours get the same machines, and there are few sets of machines whose loss loses data.  The
 * golden ratio spreads any run of node ids evenly.  The low bits are noise, which breaks ties.
 */
static s64 distance(u32 shard, u32 shards, u32 machine)
{
	u32 way = (shard * CIRCLE / shards - machine * 633) % CIRCLE;
	u32 noise = (shard * 0x9e3779b1U) ^ (machine * 0x85ebca6bU);

	way = min(way, CIRCLE - way);
	noise = (noise ^ noise >> 15) * 0xc2b2ae35U;
	noise = (noise ^ noise >> 13) * 0x27d4eb2fU;
	return ((s64)way * way << 17) + (noise >> 15);
}

static s64 cost_of(const struct placement *p, u32 shard, u32 machine)
{
	const struct shard *s = &p->shard[shard];
	const struct holder *h = shard_holder_on(s, machine);
	s64 cost = distance(shard, p->shards, machine);

	if (h && holder_is_lost(p, s, h))
		return cost + COST_FAILED;
	return h && !is_going(p, s, h) ? cost : cost + COST_MOVE;
}

/**
 * struct solver - a plan in the making; machines are counted as in placement.machine
 * @takers: a bit for each machine that may get copies
 * @load: how many copies each machine has got
 * @price: what it costs at least to make room for the next copy by giving a machine one more
 * @gets, @from: the shard that the machine gets then, and the machine that gives it up, or -1
 */
struct solver {
	const struct placement *p;
	u32 *on;
	u32 takers;
	s64 cost[RAFTBLK_MAX_SHARDS + 1][RAFTBLK_MAX_MEMBERS];
	u32 load[RAFTBLK_MAX_MEMBERS];
	s64 price[RAFTBLK_MAX_MEMBERS];
	u32 gets[RAFTBLK_MAX_MEMBERS];
	int from[RAFTBLK_MAX_MEMBERS];
};

/* Offer @shard to the machines that lack it.  Return those for which that is the cheapest way. */
static u32 offer(struct solver *s, u32 shard, int from, s64 price)
{
	u32 cheaper = 0;

	for (u32 m = 0; m < s->p->nr; m++) {
		if (!(s->takers & ~s->on[shard] & 1U << m) ||
		    price + s->cost[shard][m] >= s->price[m])
			continue;
		s->price[m] = price + s->cost[shard][m];
		s->gets[m] = shard;
		s->from[m] = from;
		cheaper |= 1U << m;
	}
	return cheaper;
}

/* A machine may take the copy and pass one of its own on, and so may the next one. */
static void find_prices(struct solver *s, u32 shard)
{
	u32 todo;

	for (u32 m = 0; m < s->p->nr; m++)
		s->price[m] = INT64_MAX;
	for (todo = offer(s, shard, -1, 0); todo;) {
		int m = __builtin_ctz(todo);

		todo &= todo - 1;
		for (u32 own = 1; own <= shard; own++)
			if (s->on[own] & 1U << m)
				todo |= offer(s, own, m, s->price[m] - s->cost[own][m]);
	}
}

/* Add a copy of @shard, so that one of the emptiest machines has one more in the end. */
static void add_copy(struct solver *s, u32 shard)
{
	int best = -1;

	find_prices(s, shard);
	for (u32 m = 0; m < s->p->nr; m++)
		if (s->price[m] != INT64_MAX &&
		    (best < 0 || s->load[m] < s->load[best] ||
		     (s->load[m] == s->load[best] && s->price[m] < s->price[best])))
			best = m;
	if (best >= 0)
		s->load[best]++;
	for (int m = best; m >= 0; m = s->from[m]) {
		s->on[s->gets[m]] |= 1U << m;
		if (s->from[m] >= 0)
			s->on[s->gets[m]] &= ~(1U << s->from[m]);
	}
}

void plan_make(const struct placement *p, struct plan *plan)
{
	struct solver s = { .p = p, .on = plan->on };

	memset(plan, 0, sizeof(*plan));
	for (u32 m = 0; m < p->nr; m++)
		s.takers |= (u32)takes(&p->machine[m]) << m;
	for (u32 shard = 1; shard <= p->shards; shard++) {
		for (u32 m = 0; m < p->nr; m++)
			s.cost[shard][m] = cost_of(p, shard, p->machine[m].id);
		for (u32 copy = 0; copy < p->copies && p->shard[shard].nr; copy++)
			add_copy(&s, shard);
	}
}

/* ---- steps ---- */

static bool is_planned(const struct placement *p, u32 on, u32 machine)
{
	const struct machine *m = placement_machine(p, machine);

	return m && on & 1U << (m - p->machine);
}

/* The holder that should go first, or NULL.  A failed copy that stays is replaced in its place. */
static const struct holder *find_spare(const struct placement *p, const struct shard *s, u32 on)
{
	const struct holder *spare = NULL;

	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (!is_planned(p, on, h->machine) && !is_going(p, s, h) &&
		    (!spare || holder_is_lost(p, s, h)))
			spare = h;
	return spare;
}

/* A copy that will never arrive keeps the one that it replaces from being replaced. */
static const struct holder *find_stuck(const struct placement *p, const struct shard *s)
{
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (h->arrives && !takes(placement_machine(p, h->machine)))
			return h;
	return NULL;
}

static bool set_step(struct step *step, enum step_kind kind, const struct holder *other)
{
	step->kind = kind;
	step->other = other ? *other : (struct holder){ 0 };
	return true;
}

bool plan_step(const struct placement *p, const struct plan *plan, u32 machine, u32 shard,
	       struct step *step)
{
	const struct shard *s = &p->shard[shard];
	const struct holder *own = shard_holder_on(s, machine), *stuck = find_stuck(p, s);
	const struct holder *spare = find_spare(p, s, plan->on[shard]);
	u32 stay = 0, ready = 0;

	step->shard = shard;
	if (own && own->arrives && own != stuck)
		return set_step(step, STEP_RESUME, NULL);
	if (!is_planned(p, plan->on[shard], machine))
		return false;
	if (stuck)
		return set_step(step, STEP_DROP, stuck);
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++) {
		stay += !is_going(p, s, h);
		ready += h->good && !h->arrives && !is_going(p, s, h) &&
			 is_planned(p, plan->on[shard], h->machine);
	}
	if (own && holder_is_lost(p, s, own))
		return set_step(step, STEP_REPAIR, own);
	/* Two machines that have added the same missing copy at once have made one too many. */
	if (own)
		return spare && ready >= p->copies && set_step(step, STEP_DROP, spare);
	if (spare && holder_is_lost(p, s, spare))
		return set_step(step, STEP_REPAIR, spare);
	if (stay < p->copies || !spare)
		return set_step(step, STEP_REPAIR, NULL);
	return set_step(step, STEP_MOVE, spare);
}

u32 plan_steps(const struct placement *p, const struct plan *plan, u32 machine, struct step *steps)
{
	struct step step;
	u32 nr = 0;

	for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
		for (u32 shard = 1; shard <= p->shards; shard++)
			if (plan_step(p, plan, machine, shard, &step) && step.kind == kind)
				steps[nr++] = step;
	return nr;
}

bool plan_stand_in(const struct placement *p, u32 machine, u32 shard, struct step *step)
{
	const struct shard *s = &p->shard[shard];
	const struct holder *lost = NULL;
	u32 alive = 0;

	if (!takes(placement_machine(p, machine)) || !shard_leader(s) ||
	    shard_holder_on(s, machine) || find_stuck(p, s))
		return false;
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++) {
		if (is_going(p, s, h))
			continue;
		if (holder_is_lost(p, s, h))
			lost = h;
		else
			alive++;
	}
	step->shard = shard;
	return alive < p->copies && set_step(step, STEP_REPAIR, lost);
}

/* ---- leaders ---- */

static u32 count_led(const struct placement *p, const struct holder *const *leader, u32 machine)
{
	u32 count = 0;

	for (u32 shard = 1; shard <= p->shards; shard++)
		count += leader[shard] && leader[shard]->machine == machine;
	return count;
}

/* Hand one shard to a machine that leads at least two fewer.  Return false if there is none. */
static bool even_out(const struct placement *p, const struct holder **leader)
{
	for (u32 shard = 1; shard <= p->shards; shard++) {
		const struct shard *s = &p->shard[shard];

		if (!leader[shard] || leader[shard]->machine == p->owner)
			continue;
		for (const struct holder *h = s->holder; h < s->holder + s->nr; h++) {
			if (!h->good || h->arrives || is_going(p, s, h) ||
			    !takes(placement_machine(p, h->machine)) ||
			    count_led(p, leader, h->machine) + 2 >
			    count_led(p, leader, leader[shard]->machine))
				continue;
			leader[shard] = h;
			return true;
		}
	}
	return false;
}

void plan_leaders(const struct placement *p, const struct holder *leader[RAFTBLK_MAX_SHARDS + 1])
{
	for (u32 shard = 1; shard <= p->shards; shard++)
		leader[shard] = shard_leader(&p->shard[shard]);
	while (even_out(p, leader))
		;
}
