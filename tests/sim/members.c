// SPDX-License-Identifier: GPL-2.0
/* Members join, leave, lose their vote and get it back. */
#include "sim.h"

static struct node *joiner;		/* the next machine to become a member */

/* ---- joining, one machine after another ---- */

static bool all_vote(void)
{
	struct node *n;

	if (sim.set.members || sim.set.blank)
		return true;
	for_each_node(n) {
		const struct raftblk_config *c = &n->rep.raft.config;
		struct node *m;

		if (!n->up || n->rep.raft.role != RAFT_LEADER)
			continue;
		if (raftblk_config_is_joint(c))
			return false;
		for_each_node(m) {
			int i = m->exists ? raftblk_config_find(c, m->id) : -1;

			if (m->exists && (i < 0 || !raftblk_member_votes(&c->member[i])))
				return false;
		}
		return true;
	}
	return false;
}

/* Often one that is down, as in real life. */
static u32 some_member(void)
{
	struct node *n = random_node(!chance(400));

	return n ? n->id : node[rnd(sim.set.nodes)].id;
}

static u32 some_replaced(const struct node *n)
{
	if (n->was)
		return !check_has_left(0, n->was) && chance(600) ? n->was : 0;
	return sim.set.members && chance(500) ? some_member() : 0;
}

static void join_try(struct event *ev)
{
	struct node *n, *at = NULL;

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 2 * ELECTION), join_try, NULL, NULL);
	if (joiner)
		return;
	for_each_node(n) {
		if (n->exists)
			continue;
		if (!all_vote())
			return;
		/* only the leader can; other members send the tool there */
		for_each_node(at)
			if (at->up && !at->paused && at->rep.raft.role == RAFT_LEADER)
				break;
		if (at == node + sim.set.nodes || chance(100))
			at = random_node(true);
		if (!at || at->paused)
			return;
		joiner = n;
		ask_join(at, n, some_replaced(n), sim.set.members && chance(200));
		node_run(at);
		return;
	}
}

void faults_joined(void)
{
	joiner = NULL;
}

/* ---- members lose their vote and get it back ---- */

/*
 * The others have a leader of their own by now, and this member does not hear of it.  Often
 * this is the last fault: nobody gives the vote back, or opens the device elsewhere.
 */
static void vote_taken(struct event *ev)
{
	u64 e = ELECTION;
	struct node *n = ev->arg;
	struct node *m;

	if (sim.healing || !n->exists)
		return;
	for_each_node(m) {
		if (m == n || !m->up || m->paused || m->stopping ||
		    m->rep.raft.role != RAFT_LEADER)
			continue;
		ask_set(m, n->id, false);
		node_run(m);
		if (chance(500))
			sim.set.run_ns = min(sim.set.run_ns, sim.now + rnd(2 * e));
	}
}

/* The node that has the device open for writing is cut off, and loses its vote meanwhile. */
static void strip_owner(void)
{
	u64 e = ELECTION;
	struct node *n;

	for_each_node(n) {
		if (!n->up || n->stopping || !ini_of(n)->owner.token)
			continue;
		COUNT(owners_stripped);
		faults_alone(n, e * rnd_range(8, 16));
		sim_post(e * rnd_range(3, 6), vote_taken, NULL, n);
		return;
	}
}

static void role_try(struct event *ev)
{
	struct node *at = chance(700) ? the_leader() : random_node(true);
	struct node *n = &node[rnd(sim.set.nodes)];

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 3 * ELECTION), role_try, NULL, NULL);
	if (chance(60))
		strip_owner();
	if (!at || at->paused || at->stopping)
		return;
	ask_set(at, n->id, chance(500));
	/* another change at the same time, and a member in the middle of one may die of it */
	if (chance(200))
		ask_set(at, node[rnd(sim.set.nodes)].id, chance(500));
	node_run(at);
	if (chance(150))
		sim_post(rnd(4 * sim.set.disk_max), fault_strike, NULL, chance(500) ? at : n);
}

/* ---- members leave, and machines come back as others ---- */

static u32 nr_members(void)
{
	struct node *n;
	u32 nr = 0;

	for_each_node(n)
		nr += n->exists && !check_has_left(0, n->id);
	return nr;
}

/* A machine that has left keeps its old disk and stays what it was, or it gets a blank disk. */
static void wipe_some(void)
{
	struct node *n = &node[rnd(sim.set.nodes)];

	if (n->exists && check_has_left(0, n->id) && !n->stopping && !n->paused && chance(300))
		node_wipe(n);
}

static void member_try(struct event *ev)
{
	struct node *at = chance(700) ? the_leader() : random_node(true);
	u32 id = some_member();

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), member_try, NULL, NULL);
	wipe_some();
	if (!at || !at->up || at->paused || at->stopping)
		return;
	if (chance(350))
		ask_set(at, id, chance(600));
	else if (nr_members() > 2 || chance(200))
		ask_remove(at, id);
	/* another change at the same time, and a member in the middle of one may die of it */
	if (chance(150))
		ask_remove(at, some_member());
	node_run(at);
	if (chance(250))
		sim_post(rnd(4 * sim.set.disk_max), fault_strike, NULL,
			 chance(500) || !node_by_id(id) ? at : node_by_id(id));
}

/* ---- beginning ---- */

void members_start(void)
{
	if (!sim.set.twin &&
	    (sim.set.initial < sim.set.nodes || sim.set.members || sim.set.blank))
		sim_post(rnd(2 * ELECTION), join_try, NULL, NULL);
	if (sim.set.members)
		sim_post(rnd(4 * ELECTION), member_try, NULL, NULL);
}

void roles_start(void)
{
	sim_post(rnd(2 * ELECTION), role_try, NULL, NULL);
}
