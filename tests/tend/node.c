// SPDX-License-Identifier: GPL-2.0
/* Machines, and the network between them. */
#include "world.h"

void nodes_init(u32 machines)
{
	for_each_node(n) {
		n->nr = n - w.node;
		n->id = is_client(n) ? RAFTBLK_CLIENT_IDS + 1 : n->nr + 1;
		n->port = n->nr + 1;
		n->in_pool = n->nr < machines || is_client(n);
		n->thin_bytes = w.crowded ? rnd_range(2, 4) * GIB : rnd_range(200, 800) * GIB;
		n->large_sectors = w.moves_copies && chance(150);
		n->tend.node = n;
		n->command.node = n;
	}
	for_each_node(n)
		if (n->in_pool)
			node_boot(n);
}

struct raftblk_addr node_address(const struct node *n)
{
	return (struct raftblk_addr){ .family = 4, .port = n->port, .ip = { 127, 0, 0, 1 } };
}

static bool linked(const struct node *a, const struct node *b)
{
	return a->runs && b->runs && a->side == b->side && !(a->cut >> b->nr & 1) &&
	       !(b->cut >> a->nr & 1);
}

static u32 in_pool(void)
{
	u32 pool = 0;

	for_each_node(n)
		pool |= n->in_pool << n->nr;
	return pool;
}

u32 root_leaders(const struct node *dead)
{
	u32 machines = in_pool() & ~(1 << MACHINES), leaders = 0;
	u32 left = machines & ~(dead ? 1 << dead->nr : 0);

	for_each_machine(n)
		if (n != dead &&
		    2 * __builtin_popcount(n->reaches & left) > __builtin_popcount(machines))
			leaders |= 1 << n->nr;
	return leaders;
}

/* A node can use the root if it reaches a machine that can lead it. */
static void root_update(void)
{
	u32 pool = in_pool(), leaders = root_leaders(NULL);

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

void node_join(struct node *n, bool witness)
{
	n->witness = witness;
	n->in_pool = true;
	node_boot(n);
}

void node_boot(struct node *n)
{
	trace("n%u boots", n->id);
	n->runs = true;
	for_each_node(other)
		n->lost_at[other->nr] = w.now;
	net_update();
	lvs_boot(n);
	n->started = false;
	process_start(&n->tend, "tend " POOL, rnd(5 * SECOND));
}

void node_power_off(struct node *n, u64 until)
{
	n->boot_at = until;
	n->gone |= until == FOR_EVER;
	trace("n%u loses its power%s", n->id, n->gone ? " for good" : "");
	n->runs = false;
	process_end(&n->tend);
	process_end(&n->command);
	for_each_volume(v) {
		module_forget(n, v);
		n->device[v->nr].minor = 0;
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

/* @current asks the root for this. */
bool node_remove(struct node *n)
{
	if (is_drained(&stored, n->id))
		current->drained = n;
	if (!current->node->has_root || !n->in_pool || !root_survives_without(n))
		return false;
	if (current->heard >> n->nr & 1)
		oracle_remove(n);
	count.removed++;
	n->in_pool = false;
	node_power_off(n, FOR_EVER);
	return true;
}
