// SPDX-License-Identifier: GPL-2.0
/*
 * Progress while faults last.  The volume is well, and one machine uses it.  Then something happens
 * that does not end, and that leaves this machine a majority of each group.  Its requests have to
 * end, and none may fail.
 */
#include "sim.h"

static struct node *user;

/* A group that has data of the user's device. */
static u32 data_group(void)
{
	return sim.set.shards ?: front_of(user)->group;
}

static void write_and_read(void)
{
	user_touch_all(user, RAFTBLK_OP_WRITE);
	user_await(user);
	user_touch_all(user, RAFTBLK_REQ_READ);
	user_await(user);
}

/* ---- links are cut, and machines are dead ---- */

static bool apart[SIM_MACHINES][SIM_MACHINES];	/* [a][a]: the machine is dead */

static bool reaches(const struct node *a, const struct node *b)
{
	return !apart[a->slot][a->slot] && !apart[b->slot][b->slot] && !apart[a->slot][b->slot];
}

static bool reaches_majority(const struct node *n, u32 group)
{
	const struct raftblk_config *c = &leader_of(group)->rep.raft.config;
	u32 mask = 0;

	for (u32 i = 0; i < c->nr; i++) {
		const struct node *m = node_in(group, c->member[i].id);

		mask |= (m && reaches(n, m) && (!node_in_pool(m) || node_counts(m))) << i;
	}
	return raftblk_config_quorum(c, mask);
}

static bool may_lead(const struct node *n)
{
	return node_counts(n) && !node_is_witness(n) &&
	       raftblk_config_votes(&leader_of(n->group)->rep.raft.config, n->id);
}

/* Does the user reach a majority of the group, and in it a member that could lead? */
static bool is_served(u32 group)
{
	const struct node *n, *front = front_of(user);
	bool must_lead = group == front->group && (machine_of(user)->open.wary || node_is_legacy(user));

	/* The volume of a pool needs no other group, not even the root. */
	if (sim.set.volumes && group != front->group)
		return true;
	for_each_member(n, group)
		if (may_lead(n) && reaches(user, n) && reaches_majority(n, group) &&
		    (n == front || !must_lead))
			return reaches_majority(user, group);
	return false;
}

static void try_apart(u32 a, u32 b)
{
	bool was = apart[a][b], served = true;

	apart[a][b] = apart[b][a] = true;
	for_each_group(g)
		served &= is_served(g);
	apart[a][b] = apart[b][a] = served || was;
}

static void lasting_cuts(void)
{
	u32 machines = sim.set.nodes + sim.set.clients, leader = leader_of(data_group())->slot;
	struct node *a, *b;

	COUNT(lasting_cuts);
	/* Members of 0.1 know no wishes, so nobody would hear of an open that is cut off. */
	if (node_is_legacy(user) && !user->opens)
		user_insist(user);
	memset(apart, 0, sizeof(apart));
	if (chance(600))
		try_apart(user->slot, leader);
	for (u32 nr = rnd(6); nr; nr--)
		try_apart(rnd(machines), rnd(machines));
	for_each_machine(a)
		for_each_machine(b) {
			if (!apart[a->slot][b->slot])
				continue;
			trace("machine %u does not reach machine %u from now on", a->slot, b->slot);
			a == b ? node_power_cut(a) : net_cut(a, b, true);
		}
	/* A witness cannot read for others, and a reader does not move leadership. */
	if (!user->opens && !sim.set.witness && chance(500)) {
		user_touch_all(user, RAFTBLK_REQ_READ);
		user_await(user);
	}
	if (!user->opens)
		user_insist(user);
	write_and_read();
	net_heal();
	for_each_machine(a)
		node_boot(a);
}

/* ---- a backup has as many reads under way as the module allows, and disks take their time ---- */

static void disks_lag(u64 read_ns, u64 write_ns)
{
	struct node *n;

	for_all_nodes(n) {
		n->disk.read_lag = read_ns;
		n->disk.lag = write_ns;
	}
}

static void deep_queue(void)
{
	COUNT(deep_queues);
	for_each_with(w, user)
		if (w->up)
			raftblk_ini_set_look(ini_of(w), 5 * ELECTION);
	disks_lag(ELECTION / 10, 0);
	for (u32 i = 0; i < 1024; i++)
		user_read(user, i % 4 * 8, sim.set.block_sectors);
	node_run(user);
	user_await(user);
	disks_lag(0, 0);
}

/* ---- scripts take and release locks all the time ---- */

static void beside_locks(void)
{
	COUNT(lock_storms);
	disks_lag(0, ELECTION / 50);
	lock_storm(true);
	sim_pass(ELECTION);
	if (!user->opens && user_open_now(user))
		user_insist(user);
	write_and_read();
	lock_storm(false);
	disks_lag(0, 0);
}

/* ---- a group is away for a while, and another machine tries to open in vain ---- */

static void vain_open(void)
{
	struct node *other = random_machine(), *n;
	u32 group = data_group();

	if (!other || other == user || !node_counts(other) || machine_is_witness(other))
		return;
	COUNT(vain_opens);
	if (!user->opens)
		user_insist(user);
	for_each_member(n, group)
		if (n != front_of(user) && n != front_of(other))
			node_power_cut(n);
	user_touch_all(user, RAFTBLK_OP_WRITE);
	sim_pass(12 * ELECTION);
	user_open(other);
	node_run(other);
	AWAIT(!other->opening, "an open");
	if (other->opens && !writers_shared_since(front_of(user)->group))
		sim_fail("node %u gets the device, and its owner is well", other->id);
	user_close(other);
	node_run(other);
	for_each_member(n, group)
		node_boot(n);
	user_await(user);
	write_and_read();
}

bool node_is_leaving(const struct node *n)
{
	const struct raftblk_config *c = &leader_of(n->group)->rep.raft.config;

	for (u32 i = 0; i < c->nr; i++)
		if (c->member[i].replaces == n->id ||
		    (c->member[i].id == n->id && !(c->member[i].flags & RAFTBLK_MEMBER_NEW)))
			return true;
	return false;
}

/* Where a machine is started again, some faults need care that is not taken here. */
void progress_run(void)
{
	u32 what = rnd(100);

	user = random_machine();
	if (!(sim.progress || chance(sim.set.volumes ? 200 : 500)) ||
	    !user || !node_counts(user) || machine_is_witness(user) ||
	    (!user->is_client && (!may_lead(user) || node_is_leaving(user))) ||
	    sim.set.params.io_timeout_ns || sim.set.twin)
		return;
	trace("node %u has to get on", user->id);
	if (what >= 10 && chance(500))
		user_insist(user);
	AWAIT(leader_of(0) && leader_of(data_group()), "an election");
	if (what < 10)
		deep_queue();
	else if (what < 20 && !node_is_legacy(user))
		beside_locks();
	else if (what < 35)
		vain_open();
	else
		lasting_cuts();
	user_close(user);
	node_run(user);
	final_converge("the members do not converge after lasting faults");
}
