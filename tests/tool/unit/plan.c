// SPDX-License-Identifier: GPL-2.0
/* The placement of shards, on a model of a cluster to which random things happen. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../userspace/shard/plan.h"
#include "unit.h"

#define CASES	200
#define EVENTS	12

/**
 * struct cluster - the model
 * @moves: how many copies were made
 * @wrong: the first rule that was broken, or NULL
 */
struct cluster {
	struct placement p;
	u32 next_machine;
	u32 next_holder;
	u32 moves;
	const char *wrong;
};

static void demand(struct cluster *c, bool good, const char *rule)
{
	if (!good && !c->wrong)
		c->wrong = rule;
}

static struct holder *find(struct shard *s, u32 id)
{
	for (u32 i = 0; i < s->nr; i++)
		if (s->holder[i].id == id)
			return &s->holder[i];
	return NULL;
}

static void drop(struct shard *s, u32 id)
{
	struct holder *h = find(s, id);

	if (h)
		memmove(h, h + 1, (s->holder + --s->nr - h) * sizeof(*h));
}

/* The model never loses a majority. */
static void elect(struct shard *s)
{
	bool led = false;

	for (struct holder *h = s->holder; h < s->holder + s->nr; h++)
		led |= h->leads &= h->good;
	for (struct holder *h = s->holder; h < s->holder + s->nr && !led; h++)
		led = h->leads = h->good;
}

static u32 add_machine(struct cluster *c)
{
	c->p.machine[c->p.nr++] = (struct machine){ .id = ++c->next_machine };
	return c->next_machine;
}

static void found(struct cluster *c, u32 shards, u32 copies)
{
	*c = (struct cluster){ .p = { .shards = shards, .copies = copies } };
	add_machine(c);
	for (u32 shard = 1; shard <= shards; shard++)
		c->p.shard[shard] = (struct shard){
			.nr = 1,
			.holder = { { .id = ++c->next_holder, .machine = 1, .good = true, .leads = true } },
		};
}

/* Making a copy takes two steps, so that others can come in between. */
static void take_step(struct cluster *c, u32 machine, const struct step *step)
{
	struct shard *s = &c->p.shard[step->shard];
	const struct holder *own = shard_holder_on(s, machine);
	struct holder *h;
	u32 old;

	if (step->kind == STEP_DROP) {
		drop(s, step->other.id);
	} else if (step->kind == STEP_RESUME) {
		h = find(s, own->id);
		old = h->replaces;
		*h = (struct holder){ .id = h->id, .machine = machine, .good = true };
		drop(s, old);
	} else {
		demand(c, !own || own->id == step->other.id, "no machine has two copies of a shard");
		s->holder[s->nr++] = (struct holder){
			.id = ++c->next_holder,
			.machine = machine,
			.replaces = step->other.id,
			.arrives = true,
		};
		c->moves++;
	}
	elect(s);
}

/* Return false if the machine has nothing to do, and so ends its run. */
static bool step_once(struct cluster *c, u32 machine)
{
	struct step steps[RAFTBLK_MAX_SHARDS];
	struct plan plan;

	plan_make(&c->p, &plan);
	if (!plan_steps(&c->p, &plan, machine, steps))
		return false;
	take_step(c, machine, &steps[0]);
	return true;
}

/* Each machine runs the command once: one after the other, or all at the same time. */
static void run_all(struct cluster *c, bool at_once)
{
	u32 running[RAFTBLK_MAX_MEMBERS], nr = 0, steps = 0;

	for (u32 i = 0; i < c->p.nr; i++)
		if (!c->p.machine[i].away)
			running[nr++] = c->p.machine[i].id;
	for (u32 turn = rand(); nr && !c->wrong; turn = at_once ? (u32)rand() : turn) {
		u32 i = turn % nr;

		if (!step_once(c, running[i]))
			running[i] = running[--nr];
		demand(c, ++steps < 5000, "it ends");
	}
}

static void demand_balance(struct cluster *c)
{
	const struct placement *p = &c->p;
	u32 least = ~0U, most = 0, copies = min(p->copies, placement_takers(p));

	for (u32 i = 0; i < p->nr; i++) {
		u32 count = placement_count(p, p->machine[i].id);

		if (p->machine[i].away || p->machine[i].drained) {
			demand(c, !count, "a machine that is away or drained has no copies");
			continue;
		}
		demand(c, !step_once(c, p->machine[i].id), "one run on each machine is enough");
		least = min(least, count);
		most = max(most, count);
	}
	demand(c, most <= least + 1, "shares differ by one at most");
	for (const struct shard *s = p->shard + 1; s <= p->shard + p->shards; s++) {
		demand(c, s->nr == copies, "each shard has its copies");
		for (u32 i = 0; i < s->nr; i++)
			demand(c, s->holder[i].good, "all copies work");
	}
}

static void join_alone(struct cluster *c)
{
	u32 id = add_machine(c);

	c->moves = 0;
	while (step_once(c, id))
		;
	demand(c, c->moves == placement_count(&c->p, id), "a join moves only its own share");
}

static void lose_copy(struct shard *s, u32 machine)
{
	for (struct holder *h = s->holder; h < s->holder + s->nr; h++)
		h->good &= h->machine != machine;
	elect(s);
}

static void lose_machine(struct cluster *c, struct machine *m)
{
	/* It may be in the middle of a move. */
	if (rand() % 2)
		step_once(c, m->id);
	m->away = true;
	for (u32 shard = 1; shard <= c->p.shards; shard++)
		lose_copy(&c->p.shard[shard], m->id);
}

static void happen(struct cluster *c)
{
	struct placement *p = &c->p;
	struct machine *m = &p->machine[rand() % p->nr];
	struct shard *s = &p->shard[1 + rand() % p->shards];
	u32 room = RAFTBLK_MEMBERS_LIMIT - p->nr, what = rand() % 6;

	if (what < 2 && room) {
		join_alone(c);
		demand_balance(c);
		return;
	}
	for (u32 nr = what == 2 || what == 3 ? rand() % 4 : 0; nr && room; nr--, room--)
		add_machine(c);
	if (what == 3 && p->nr > p->copies && s->nr > 1)
		lose_machine(c, rand() % 2 ? m : &p->machine[p->nr - 1]);
	if (what == 4 && p->nr > p->copies)
		m->drained = true;
	if (what == 5 && s->nr > 1)
		lose_copy(s, s->holder[rand() % s->nr].machine);
	run_all(c, rand() % 2);
	/* When a failed copy has been replaced, its machine may be offered that shard again. */
	if (what == 5)
		run_all(c, rand() % 2);
	demand_balance(c);
	for (u32 i = p->nr; i--;)
		if (p->machine[i].away || p->machine[i].drained)
			p->machine[i] = p->machine[--p->nr];
}

static void test_random(void)
{
	static struct cluster c;

	for (int seed = 0; seed < CASES && !c.wrong; seed++) {
		srand(seed);
		found(&c, 1 + rand() % (seed % 16 ? 16 : RAFTBLK_MAX_SHARDS), 1 + rand() % 5);
		for (int i = 0; i < EVENTS && !c.wrong; i++)
			happen(&c);
		if (c.wrong)
			printf("# seed %d breaks the rule: %s\n", seed, c.wrong);
	}
	check(!c.wrong, "plan: joins, losses and drains end in even shares, in any order");
}

static void grow_to(struct cluster *c, u32 shards, u32 machines)
{
	found(c, shards, 3);
	while (c->p.nr < machines)
		join_alone(c);
}

static void test_sets(void)
{
	static struct cluster c;
	struct plan plan;
	u32 sets = 0;

	grow_to(&c, RAFTBLK_MAX_SHARDS, RAFTBLK_MEMBERS_LIMIT);
	plan_make(&c.p, &plan);
	for (u32 shard = 1; shard <= c.p.shards; shard++) {
		u32 first = 1;

		while (plan.on[first] != plan.on[shard])
			first++;
		sets += first == shard;
	}
	printf("# 64 shards on 15 machines that have joined one by one: %u sets of machines\n", sets);
	/* By chance, nearly each shard would have a set of its own. */
	check(!c.wrong && sets <= 48, "plan: shards share their sets of machines");
}

static void test_surplus(void)
{
	static struct cluster c;
	struct shard *s = &c.p.shard[1];

	grow_to(&c, 1, 4);
	for (u32 machine = 1; machine <= 4; machine++)
		if (!shard_holder_on(s, machine))
			s->holder[s->nr++] = (struct holder){ .id = 99, .machine = machine, .good = true };
	run_all(&c, true);
	demand_balance(&c);
	check(!c.wrong, "plan: a copy that is one too many is removed");
}

/* Each machine in turn is the one without room. */
static void test_full(void)
{
	static struct cluster c;
	struct step step;
	bool whole = true;

	for (u32 full = 1; full <= 4; full++) {
		grow_to(&c, 10, 5);
		c.p.machine[4].away = true;
		for (u32 shard = 1; shard <= 10; shard++)
			lose_copy(&c.p.shard[shard], 5);
		for (u32 machine = 1; machine <= 4; machine++)
			for (u32 shard = 1; shard <= 10 && machine != full; shard++)
				if (plan_stand_in(&c.p, machine, shard, &step))
					take_step(&c, machine, &step);
		for (const struct shard *s = c.p.shard + 1; s <= c.p.shard + 10; s++) {
			u32 alive = 0;

			for (u32 i = 0; i < s->nr; i++)
				alive += !holder_is_lost(&c.p, s, &s->holder[i]);
			whole &= alive == 3;
		}
	}
	check(whole && !c.wrong, "plan: other machines make the missing copies of a full one");
}

static void test_leaders(void)
{
	const struct holder *leader[RAFTBLK_MAX_SHARDS + 1];
	static struct cluster c;
	u32 led[4] = { 0 };

	grow_to(&c, 12, 3);
	plan_leaders(&c.p, leader);
	for (u32 shard = 1; shard <= 12; shard++)
		led[leader[shard]->machine]++;
	check(led[1] == 4 && led[2] == 4 && led[3] == 4, "plan: the leaders are spread");

	c.p.owner = shard_leader(&c.p.shard[1])->machine;
	led[0] = 0;
	plan_leaders(&c.p, leader);
	for (u32 shard = 1; shard <= 12; shard++)
		led[0] += leader[shard]->machine == c.p.owner;
	check(led[0] == 12, "plan: the owner's machine keeps its leaders");
}

void test_plan(void)
{
	test_random();
	test_sets();
	test_surplus();
	test_full();
	test_leaders();
}
