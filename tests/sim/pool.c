// SPDX-License-Identifier: GPL-2.0
/* The volumes of a pool: how a machine attaches one, whom they shut out, and when they are quiet. */
#include "sim.h"

static u64 started_at[SIM_GROUPS];	/* a member, last */

/* ---- attaching ---- */

/* In the end no request may fail, so the copy has to stay. */
static bool copy_serves(const struct node *copy)
{
	if (!copy->exists || !node_is_at_work(copy) || ini_of(copy)->refusal || copy->rep.fault ||
	    ini_of(copy)->move.done)
		return false;
	return !sim.final || (node_counts(copy) && !node_is_leaving(copy));
}

/* A client stays attached when its machine gets a copy.  So both may be there. */
void pool_attach(struct node *n, u32 group)
{
	struct node *old = front_of(n), *client = initiator_at(group, n->slot);
	struct node *copy = member_at(group, n->slot), *front = n;

	/* Nobody attaches a volume on a witness machine.  Its program uses the root. */
	if (group && machine_is_witness(n))
		return;
	if (group)
		front = copy_serves(copy) && chance(client->up ? 500 : 900) ? copy : client;
	if (front == old || front->stopping || front->paused)
		return;
	trace("node %u: attaches group %u as node %u", n->id, group, front->id);
	COUNT(attaches);
	/* A machine has one device for a volume. */
	if (group && (front == copy || client->client.awaits_device)) {
		node_power_cut(client);
		client->exists = false;
	}
	front->exists = true;
	node_boot(front);
	user_attach(front);
	if (old->group && old->is_client && !sim.final && chance(300))
		node_stop(old);
}

void pool_attach_all(u32 group)
{
	struct node *n;

	AWAIT(leader_of(group), "an election");
	/* A copy that has left is freed. */
	for_each_member(n, group)
		if (n->exists && !node_counts(n))
			node_wipe(n);
	for_each_machine(n)
		if (node_counts(n)) {
			AWAIT(!initiator_at(group, n->slot)->stopping, "a detach");
			pool_attach(n, group);
		}
	/* A client learns from a view that the volume has grown. */
	for_each_machine(n)
		AWAIT(!node_counts(n) || machine_is_witness(n) ||
		      ini_of(front_of(n))->size == grow_size_at(group, NEVER),
		      "learning the size");
}

/* ---- machines that were removed ---- */

/* This shares no code with raftblk_user_has_left(). */
static bool has_dropped(const struct raftblk_roster *r, const struct node *root)
{
	const u32 *id;

	if (!root->is_client)
		return root->id < r->machines.next_id && raftblk_config_find(&r->machines, root->id) < 0;
	raftblk_for_each(id, r->client)
		if (*id == root->id)
			return false;
	return root->id - RAFTBLK_CLIENT_IDS <= r->added;
}

bool pool_shuts_out(const struct node *via)
{
	const struct node *n;

	if (!node_in_pool(via) || !via->is_client || !machine_of(via)->leaving)
		return false;
	for_each_member(n, via->group)
		if (n->up && !has_dropped(&n->rep.ini.roster, root_of(via)))
			return false;
	return true;
}

void pool_started(const struct node *n)
{
	if (!n->is_client)
		started_at[n->group] = sim.now;
}

bool pool_has_started(u32 group, u64 since)
{
	return started_at[group] >= since;
}

/* ---- quiet ---- */

static bool is_asleep(const struct node *n)
{
	return n->is_client ? ini_of(n)->forward.asleep : n->rep.raft.quiet.on;
}

static bool is_quiet(u32 group)
{
	for_each_peer(n, group)
		if (n->up && node_counts(n) && !is_asleep(n))
			return false;
	return true;
}

/* A member does not answer if it never started, or if its machine was removed. */
bool pool_is_whole(u32 group)
{
	const struct raftblk_config *c = &leader_of(group)->rep.raft.config;

	for (u32 i = 0; i < c->nr; i++) {
		const struct node *n = node_in(group, c->member[i].id);

		if (!n || !node_counts(n))
			return false;
	}
	return true;
}

bool pool_spares_copy(u32 group)
{
	const struct node *n, *leader = leader_of(group);
	u32 voters = 0;

	if (!sim.set.witness)
		return sim.set.copies >= 3;
	for_each_member(n, group)
		voters += leader && node_counts(n) &&
			  raftblk_config_votes(raft_config_committed(&leader->rep.raft), n->id);
	return voters >= 3;
}

static struct node *some_user(const struct node *but)
{
	struct node *n;

	do
		n = &node[rnd(sim.set.nodes + sim.set.clients)];
	while (n == but || !node_counts(n) || machine_is_witness(n));
	return n;
}

static void use(struct node *n, u8 op)
{
	user_touch_all(n, op);
	user_await(n);
}

static void go_quiet(u32 group)
{
	AWAIT(is_quiet(group), "the noise of an idle volume");
	COUNT(pool_wakes);
}

static void read_wakes(struct node *n)
{
	go_quiet(front_of(n)->group);
	use(n, RAFTBLK_REQ_READ);
}

/* The writer does nothing for a long time.  It must not lose the volume by that. */
static void idle_writer_wakes(struct node *n)
{
	u32 group = front_of(n)->group;
	struct node *other = some_user(n), *m;

	go_quiet(group);
	user_insist(n);
	sim_pass(ELECTION);
	for (u32 i = 0; i < QUIET_NS / ELECTION; i++, sim_pass(ELECTION))
		for_each_member(m, group)
			if (m->up && node_counts(m) && (is_asleep(m) || is_asleep(front_of(n))))
				sim_fail("volume %u is quiet, and node %u has it open", group, n->id);
	if (!writers_shared_since(group) && !user_open_now(other))
		sim_fail("node %u gets volume %u, and its owner is well", other->id, group);
	use(n, RAFTBLK_OP_WRITE);
}

/* ---- fences, as before a volume is deleted ---- */

static void must_be_refused(struct node *n)
{
	if (!user_open_now(n))
		sim_fail("node %u opens, and its machine is fenced", n->id);
}

static void fence_if_idle(struct node *n)
{
	const struct node *front = front_of(n), *id = initiator_at(front->group, n->slot);

	user_insist(n);
	if (!tool_fence(chance(500) ? front : id, true))
		sim_fail("node %u is fenced as idle, and has the device open", n->id);
	use(n, RAFTBLK_OP_WRITE);
	user_close(n);
	final_converge("the members do not converge after a close");
	AWAIT(!tool_fence(id, true), "the fence of an idle machine");
	must_be_refused(n);
	/* A client may sleep through the end of its fence. */
	sim_pass(rnd(4 * ELECTION));
	tool_unfence(id);
	sim_pass(4 * ELECTION);
	use(n, RAFTBLK_REQ_READ);
}

void pool_try(u32 group)
{
	struct node *n = some_user(NULL);
	u32 what = rnd(100);

	pool_attach_all(group);
	if (sim.set.witness && chance(500))
		witness_try(group);
	else if (what < 20 && pool_is_whole(group))
		read_wakes(n);
	else if (what < 35 && pool_is_whole(group))
		idle_writer_wakes(n);
	else if (what < 55)
		fence_if_idle(n);
	else
		move_try(n);
	user_close(n);
	final_converge("the members do not converge after a volume was quiet");
	/* A machine that has started again uses the root. */
	if (sim.set.witness)
		pool_attach_all(group);
}
