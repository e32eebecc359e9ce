// SPDX-License-Identifier: GPL-2.0
/* Machines, the network between them, and their processes. */
#include "world.h"

/* These are large, so a seed clears only what it has used. */
static struct sight sights[NODES][2];
static struct catalog catalogs[NODES][2];
static struct memory memories[NODES];

static void process_init(struct process *p, struct node *n, u32 which)
{
	p->node = n;
	p->sight = &sights[n->nr][which];
	p->catalog = &catalogs[n->nr][which];
}

void nodes_init(void)
{
	u32 machines = rnd_range(3, MACHINES);

	for_each_node(n) {
		n->nr = n - w.node;
		n->id = n->nr + 1;
		n->in_pool = n->nr < machines || is_client(n);
		n->thin_bytes = rnd_range(200, 800) * GIB;
		n->memory = &memories[n->nr];
		process_init(&n->tend, n, 0);
		process_init(&n->command, n, 1);
	}
	for_each_node(n)
		if (n->in_pool)
			node_boot(n);
}

static bool linked(const struct node *a, const struct node *b)
{
	return a->runs && b->runs && a->side == b->side && !(a->cut >> b->nr & 1) &&
	       !(b->cut >> a->nr & 1);
}

/* A node can use the root if it reaches a machine that can lead it. */
static void root_update(void)
{
	u32 pool = 0, machines, leaders = 0;

	for_each_node(n)
		pool |= n->in_pool << n->nr;
	machines = pool & ~(1 << MACHINES);
	for_each_machine(n)
		if (2 * __builtin_popcount(n->reaches & machines) > __builtin_popcount(machines))
			leaders |= 1 << n->nr;
	for_each_node(n) {
		n->has_root = n->reaches & leaders;
		if (n->has_root || !n->knows)
			n->knows = n->in_pool ? pool : 0;
	}
	if (w.holder && !w.holder->node->has_root)
		w.holder = NULL;
}

void net_update(void)
{
	for_each_node(a) {
		u32 before = a->reaches;

		a->reaches = 0;
		for_each_node(b) {
			a->reaches |= linked(a, b) << b->nr;
			if (before >> b->nr & 1)
				a->lost_at[b->nr] = w.now;
		}
	}
	root_update();
}

void node_boot(struct node *n)
{
	trace("n%u boots", n->id);
	n->runs = true;
	for_each_node(other)
		n->lost_at[other->nr] = w.now;
	net_update();
	tend_start(n, rnd(5 * SECOND));
}

void node_power_off(struct node *n)
{
	trace("n%u loses its power%s", n->id, n->gone ? " for good" : "");
	n->runs = false;
	process_end(&n->tend);
	process_end(&n->command);
	for_each_volume(v) {
		struct copy *copy = &n->copy[v->nr];

		copy->state = copy->member ? COPY_DOWN : COPY_BLANK;
		copy->deposed_until = 0;
		n->device[v->nr].up = false;
		n->device[v->nr].open = false;
	}
	net_update();
}

/* Would the root keep a majority if @lost never ran again? */
bool root_survives_without(const struct node *lost)
{
	u32 all = 0, left = 0;

	for_each_machine(n) {
		all += n->in_pool;
		left += n->in_pool && !n->gone && n != lost;
	}
	return 2 * left > all;
}

void process_sleep(struct process *p, step_fn *step, u64 ms)
{
	p->step = step;
	p->at = w.now + ms;
}

/* A timer ends a process that keeps the root's right for long, so that one never stalls. */
void process_next(struct process *p, step_fn *step)
{
	bool stalls = !w.calm && w.holder != p && chance(w.stalls);

	process_sleep(p, step, 1 + rnd(stalls ? 90 * SECOND : w.holder == p ? 60 : 400));
}

void process_end(struct process *p)
{
	store_release(p);
	if (p->node->lock == p)
		p->node->lock = NULL;
	p->step = NULL;
}

void process_kill(struct process *p)
{
	struct node *n = p->node;

	if (chance(200)) {
		n->boot_at = w.now + rnd(20 * SECOND);
		node_power_off(n);
		return;
	}
	trace("n%u: %s is killed", n->id, p == &n->tend ? "tend" : "the command");
	process_end(p);
	if (p == &n->tend)
		tend_start(n, rnd(chance(100) ? 200 * SECOND : 5 * SECOND));
}

/* Take the file lock, or repeat this step later. */
bool process_lock(struct process *p)
{
	if (p->node->lock)
		process_sleep(p, p->step, SECOND);
	else
		p->node->lock = p;
	return p->node->lock == p;
}
