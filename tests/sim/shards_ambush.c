// SPDX-License-Identifier: GPL-2.0
/*
 * Orders of events between the groups that chance hardly ever gives.  Some runs begin with one of
 * them, on four members, two shards and two clients.  The usual checks judge it.
 */
#include "sim.h"

#define ROOT	1U	/* as a set of groups */
#define CLIENT	(&node[sim.set.nodes])

static struct node *machine_but(const struct node *but)
{
	struct node *n;

	do
		n = random_machine();
	while (n == but);
	return n;
}

static struct node *copy_that(u32 shard, bool leads)
{
	struct node *n;

	AWAIT((n = random_member(shard)) && raft_leads(&n->rep.raft) == leads, "an election");
	return n;
}

/* Only the first step of an open.  Return true if user_claim() may go on. */
static bool open_root(struct node *n)
{
	struct machine *m = machine_of(n);

	m->sleeps = true;
	user_open(n);
	node_run(n);
	AWAIT(!m->sleeps || !n->opening, "an open");
	m->sleeps = false;
	m->open.deadline = node_now(n) + BOUND;
	return n->opening;
}

static void take_and_write(struct node *n)
{
	user_insist(n);
	user_touch_all(n, RAFTBLK_OP_WRITE);
	user_await(n);
}

/* ---- a late claim ---- */

static void restart_copies(void)
{
	struct node *n;

	sim_pass(ELECTION);
	for_each_member(n, 1)
		node_power_cut(n);
	sim_pass(ELECTION / 10);
	for_each_member(n, 1)
		node_boot(n);
}

/* A copy misses more than a log holds, catches up, and leads. */
static void lead_from_boundary(struct node *away, struct node *writer)
{
	while (leader_of(1) && leader_of(1)->rep.log.first <= away->dur_last + 1) {
		user_write(writer, RAFTBLK_OP_WRITE, 0, 8);
		user_await(writer);
	}
	node_boot(away);
	sim_pass(ELECTION);
	tool_transfer(away);
}

/* A machine has got the root, but makes its claims only after another one has had the device. */
static void late_claim(void)
{
	struct node *late = random_machine(), *next = machine_but(late);
	struct node *away = chance(250) ? copy_that(1, false) : NULL;

	if (!open_root(late))
		return;
	net_cut_off(late, ROOT, true);
	if (away)
		node_power_cut(away);
	take_and_write(next);
	if (away)
		lead_from_boundary(away, next);
	else if (chance(300))
		restart_copies();
	if (chance(500)) {
		user_close(next);
		node_run(next);
		if (!next->is_client && late->is_client)
			tool_remove(next);
	}
	sim_pass(ELECTION);
	user_claim(late);
}

/* The right ends before the claims, and no shard has heard of that machine. */
static void ended_right(void)
{
	struct node *late = random_machine();

	tool_share(true);
	if (!open_root(late))
		return;
	net_cut_off(late, ROOT, true);
	sim_pass(3 * ELECTION);
	tool_share(false);
	user_claim(late);
}

/* The old owner reaches all but the root, and the next one all but a shard. */
static void missing_claim(void)
{
	user_insist(CLIENT);
	net_cut_off(CLIENT, ROOT, true);
	net_cut_off(CLIENT + 1, 1U << 2, true);
	sim_pass(3 * ELECTION);
	user_open_now(CLIENT + 1);
	user_write(CLIENT, RAFTBLK_OP_WRITE, STRIPE, 8);
}

/* The owner misses that the volume is shared for a while, and that it is not the one who stays. */
static void unshared_meanwhile(void)
{
	bool claims;

	user_insist(CLIENT);
	net_cut_off(CLIENT, ROOT, true);
	tool_share(true);
	claims = open_root(CLIENT + 1);
	sim_pass(2 * ELECTION);
	tool_share(false);
	if (claims)
		user_claim(CLIENT + 1);
	user_await(CLIENT + 1);
	user_write(CLIENT, RAFTBLK_OP_WRITE, 0, 8);
}

/* The owner has a write in its cache, and loses its right only in the root.  Then comes sharing. */
static void replaced_cache(void)
{
	tool_cache_on();
	sim_pass(ELECTION);
	take_and_write(CLIENT);
	net_cut_off(CLIENT, ROOT, true);
	node_stall(initiator_at(1, CLIENT->slot));
	user_write(CLIENT, RAFTBLK_OP_WRITE, 0, 8);
	sim_pass(2 * ELECTION);
	tool_share(true);
	node_resume(initiator_at(1, CLIENT->slot));
}

/* ---- old leaders and old rosters ---- */

/* The leader of a quiet shard is replaced without a word, and then its machine reads. */
static void quiet_leader(void)
{
	struct node *old;

	sim_pass(QUIET_NS);
	old = root_of(copy_that(1, true));
	net_cut_off(old, 1U << 1, true);
	take_and_write(machine_but(old));
	user_read(old, 0, 8);
}

/* The leader follows the owner.  Then that is replaced, and only its copy hears of it. */
static void near_reader(void)
{
	struct node *copy = copy_that(1, false), *old = root_of(copy);

	user_insist(old);
	for (u64 since = sim.now; !raft_leads(&copy->rep.raft); sim_pass(ELECTION / 4)) {
		tool_step(since, "moving the leader to the owner");
		user_write(old, RAFTBLK_OP_WRITE, 0, 8);
		user_await(old);
	}
	net_cut_off(old, ROOT, true);
	for_each_shard(g)
		node_stall(initiator_at(g, old->slot));
	take_and_write(CLIENT);
	sim_pass(ELECTION);
	user_read(old, 0, 8);
	sim_pass(ELECTION / 2);
	for_each_shard(g)
		node_resume(initiator_at(g, old->slot));
}

/* The client reaches only one machine, whose root hears of nothing.  Return the follower there. */
static struct node *hide_client(void)
{
	struct node *copy = copy_that(1, false), *n;

	net_cut_off(copy, ROOT, true);
	for_each_machine(n)
		if (n != root_of(copy)) {
			net_cut(CLIENT, n, true);
			net_cut(n, CLIENT, true);
		}
	return copy;
}

/* The client is removed, and that follower leads. */
static void old_roster(void)
{
	struct node *copy = hide_client();

	tool_remove(CLIENT);
	sim_pass(ELECTION);
	tool_transfer(copy);
	user_read(CLIENT, 0, 8);
}

/* The client is removed, and the shards have no fence for it yet. */
static void old_follower(void)
{
	hide_client();
	machine_of(CLIENT)->unfenced = true;
	tool_remove_unfenced(CLIENT);
	sim_pass(ELECTION);
	user_read(CLIENT, 0, 8);
	sim_pass(2 * ELECTION);
	tool_fence_removed(CLIENT);
	machine_of(CLIENT)->unfenced = false;
}

void shards_ambush(void)
{
	static void (*const all[])(void) = {
		late_claim, late_claim, late_claim, late_claim,
		ended_right, missing_claim, unshared_meanwhile, quiet_leader, old_roster,
		old_follower, near_reader,
	};

	COUNT(ambushes);
	sim_pass(2 * ELECTION);
	if (cache_takes_turns() && chance(300))
		replaced_cache();
	else
		all[rnd(ARRAY_SIZE(all))]();
	sim_pass(2 * ELECTION);
	net_heal();
}
