// SPDX-License-Identifier: GPL-2.0
/* A pool's volume with two copies and a witness. */
#include "sim.h"

/* The witness whose log was lost last, and the terms of the entries up to @last that it had. */
static struct {
	u32 group, id;
	u64 last, *term;
} wiped;

void witness_wipe(struct node *n)
{
	COUNT(witnesses_wiped);
	wiped.group = n->group;
	wiped.id = n->id;
	wiped.last = n->incomplete ? 0 : n->dur_last;
	wiped.term = realloc(wiped.term, (wiped.last + 1) * sizeof(*wiped.term));
	assert(wiped.term);
	for (u64 i = 1; i <= wiped.last; i++)
		wiped.term[i] = n->dur_term[i];
	node_wipe(n);
}

bool witness_had(u32 group, u32 id, u64 index, u64 term)
{
	return group == wiped.group && id == wiped.id && index <= wiped.last &&
	       wiped.term[index] == term;
}

/* ---- directed tests for the end phase: the volume is well, and no request may fail ---- */

/* Return a machine that may use the volume, and is not that of @but. */
static struct node *user_without(const struct node *but)
{
	struct node *n;

	do
		n = &node[rnd(sim.set.nodes + sim.set.clients)];
	while (n->slot == but->slot || !node_counts(n) || machine_is_witness(n));
	return n;
}

static void use(struct node *n, u8 op)
{
	if (op == RAFTBLK_OP_WRITE && !n->opens)
		user_insist(n);
	user_touch_all(n, op);
	user_await(n);
}

static void use_and_close(struct node *n)
{
	use(n, RAFTBLK_REQ_READ);
	use(n, RAFTBLK_OP_WRITE);
	use(n, RAFTBLK_REQ_READ);
	user_close(n);
	node_run(n);
}

/* Only the witness answers the copy that is left.  The volume may have been quiet. */
static void copy_dies(struct node *copy)
{
	struct node *n = user_without(copy);

	COUNT(witness_survivals);
	if (chance(500))
		sim_pass(QUIET_NS);
	else if (chance(500))
		use(n, RAFTBLK_OP_WRITE);
	node_power_cut(root_of(copy));
	use_and_close(n);
	node_boot(root_of(copy));
}

/* @second misses a write, and @first dies.  So the witness has to lead, and pass the write on. */
static void relay(struct node *first, struct node *second)
{
	struct node *n = user_without(second);

	COUNT(witness_relays);
	node_power_cut(root_of(second));
	use(n, RAFTBLK_OP_WRITE);
	node_power_cut(root_of(first));
	sim_pass(rnd(3 * ELECTION));
	node_boot(root_of(second));
	if (!n->up) {
		n = root_of(second);
		user_attach(second);
	}
	use_and_close(n);
	node_boot(root_of(first));
}

/* The leader's copy is to move, and the other copy is made again after the loss of its disk. */
static void both_are_replaced(struct node *leader, struct node *other, struct node *spare)
{
	u32 group = leader->group, moves = leader->id, lost = other->id;

	COUNT(witness_renewals);
	node_wipe(other);
	tool_join(spare, moves);
	tool_join(other, lost);
	AWAIT(check_has_left(group, lost), "the replacement of a lost copy");
	AWAIT(check_has_left(group, moves), "the move of the leader's copy");
	node_wipe(leader);
}

void witness_try(u32 group)
{
	struct node *copy[SIM_NODES], *spare = NULL, *n;
	const struct raftblk_config *c = &leader_of(group)->rep.raft.config;
	u32 nr = 0, first = rnd(2), what = rnd(10);

	for_each_member(n, group) {
		if (node_is_witness(n) || !node_counts(root_of(n)) || machine_of(n)->leaving)
			continue;
		if (n->exists)
			copy[nr++] = n;
		else
			spare = n;
	}
	if (nr != 2 || c->nr != 3 || raftblk_config_data_voters(c) != 2 || !pool_is_whole(group) ||
	    !pool_spares_copy(group) || sim.set.params.io_timeout_ns || sim.set.lse)
		return;
	if (what < 3 && spare) {
		first = copy[1] == leader_of(group);
		both_are_replaced(copy[first], copy[!first], spare);
	} else if (what < 7) {
		relay(copy[first], copy[!first]);
	} else {
		copy_dies(copy[first]);
	}
}
