// SPDX-License-Identifier: GPL-2.0
/* A device moves from a pool's copy to its machine's client, as in kernel/linux/run/move.c. */
#include "sim.h"

#define client_beside(n)	initiator_at((n)->group, (n)->slot)

static const struct node *heir;		/* the client that is being started for a move */

static u64 step_delay(void)
{
	return chance(300) ? rnd(ELECTION) : device_delay();
}

static void device_moves(struct event *ev)
{
	struct node *copy = ev->node, *client = client_beside(copy);

	copy->moves_in = 0;
	if (front_of(copy) != copy || copy->stopping || !node_is_at_work(client) ||
	    !client->client.awaits_device)
		return move_watch(copy);
	trace("node %u/%u: its device moves to node %u", copy->group, copy->id, client->id);
	COUNT(device_moves);
	sim.count->writers_moved += !!ini_of(copy)->owner.token;
	requests_move(copy, client);
	raftblk_client_inherit(&client->client, node_now(copy), ini_of(copy));
	client->inherited = ini_of(copy)->move.token;
	client->fenced_at = copy->fenced_at;
	machine_of(copy)->front = client;
	if (ini_of(client)->owner.fenced)
		user_fenced(client);
	node_run(copy);
	node_run(client);
}

static void client_starts(struct event *ev)
{
	struct node *copy = ev->node, *client = client_beside(copy);

	if (front_of(copy) == copy) {
		node_power_cut(client);
		client->exists = true;
		heir = client;
		node_boot(client);
		heir = NULL;
	}
	sim_post(step_delay(), device_moves, copy, NULL)->life = copy->life;
}

void move_watch(struct node *n)
{
	if (!raftblk_move_is_due(ini_of(n)) || front_of(n) != n || n->moves_in == n->life)
		return;
	n->moves_in = n->life;
	sim_post(step_delay(), client_starts, n, NULL)->life = n->life;
}

bool move_is_awaited(const struct node *copy)
{
	return copy->up && front_of(copy) == copy;
}

void move_boot(struct node *n)
{
	n->inherited = 0;
	if (n == heir)
		raftblk_client_await_device(&n->client);
	if (node_in_pool(n) && !n->is_client && client_beside(n)->up)
		raftblk_move_recall(ini_of(n), client_beside(n)->inherited);
}

/* ---- in the end phase, where no request may fail ---- */

static struct node *user, *rival;
static u32 cut_groups;

static void user_works(struct event *ev)
{
	if (!user)
		return;
	sim_post(rnd(ELECTION / 4), user_works, NULL, NULL);
	/* The end of an earlier fault may have mended a link. */
	net_cut_off(user, cut_groups, true);
	if (user->nr_ops < 8)
		user_touch_all(user, user->opens && chance(600) ? RAFTBLK_OP_WRITE : RAFTBLK_REQ_READ);
	if (rival && rival->opens)
		sim_fail("node %u gets the volume while the device of its owner moves", rival->id);
	if (rival && !rival->opening)
		user_open(rival);
}

/* The copy may be back before any leader has heard of the move. */
static void disk_fails(struct node *copy)
{
	writers_fail_disk(copy);
	AWAIT(!move_is_awaited(copy), "the move of a device");
	sim_pass(chance(500) ? 0 : rnd(2 * ELECTION));
	node_power_cut(copy);
	node_boot(copy);
}

static void copy_is_replaced(struct node *copy, bool unheard)
{
	u32 machine = client_beside(copy)->id;
	bool replaced;

	cut_groups = unheard << copy->group;
	net_cut_off(user, cut_groups, true);
	replaced = tool_replace(copy);
	if (replaced && user->opens &&
	    !raftblk_writer_writes(raftblk_writers_find(writers_table(copy->group), machine)))
		sim_fail("node %u has left, and its machine has not got its right", copy->id);
	net_cut_off(user, cut_groups, false);
	cut_groups = 0;
	if (!replaced)
		return;
	/* The module dials the others, and learns it in the handshake. */
	raftblk_replica_removed(&copy->rep, node_now(copy));
	node_run(copy);
	AWAIT(!move_is_awaited(copy), "the move of a device");
	node_wipe(copy);
}

/* The tool has fenced only the machine so far, and not its member. */
static void fence_holds(struct node *copy)
{
	struct node *n = root_of(copy);

	tool_fence(client_beside(copy), false);
	disk_fails(copy);
	AWAIT(n->fenced || !n->opens, "the right of a fenced machine");
	tool_unfence(client_beside(copy));
	sim_pass(4 * ELECTION);
}

static struct node *other_user(const struct node *n)
{
	struct node *m;

	for_each_machine(m)
		if (m != n && node_counts(m) && !machine_is_witness(m) && chance(500))
			return m;
	return NULL;
}

static bool reads_here(const struct node *copy, u64 before)
{
	return !copy->up || front_of(copy) == copy || raft_leads(&copy->rep.raft) ||
	       sim.count->reads_of_own_copy > before;
}

/* The copy that the device reads from stops.  Only a few reads may wait for it. */
static void near_copy_fails(struct node *n, struct node *copy)
{
	u64 since;

	writers_fail_disk(copy);
	sim_pass(rnd(10 * ELECTION));
	since = sim.now;
	for (u32 i = 0; i < 30; i++) {
		user_touch_all(n, RAFTBLK_REQ_READ);
		user_await(n);
	}
	if (sim.now > since + 20 * ELECTION)
		sim_fail("node %u: each read waits for a copy that has stopped", n->id);
	node_power_cut(copy);
	node_boot(copy);
}

void move_try(struct node *n)
{
	struct node *copy = front_of(n), *other = other_user(n);
	u32 group = copy->group, what = rnd(3);
	u64 reads;

	if (copy->is_client || !raftblk_ini_may_move(ini_of(copy)) || !pool_is_whole(group) ||
	    sim.set.params.io_timeout_ns || sim.set.lse)
		return;
	if (what != 1 || chance(700))
		user_insist(n);
	if (!what && chance(200))
		return fence_holds(copy);
	user = n;
	rival = what == 1 && n->opens && !writers_shared_since(group) ? other : NULL;
	user_works(NULL);
	if (what)
		copy_is_replaced(copy, what == 2 && pool_spares_copy(group));
	else
		disk_fails(copy);
	sim_pass(3 * ELECTION);
	reads = sim.count->reads_of_own_copy;
	AWAIT(reads_here(copy, reads), "reading from other machines");
	user = NULL;
	user_await(n);
	if (rival)
		user_await(rival);
	if (n->fenced || (what != 1 && !n->opens))
		sim_fail("node %u has lost its right with its copy", n->id);
	if (!what && pool_spares_copy(group) && chance(300))
		near_copy_fails(n, copy);
}
