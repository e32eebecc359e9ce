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

bool witness_is_together(const struct node *leader)
{
	const struct raftblk_config *c = &leader->rep.raft.config;
	const struct node *n;

	for_each_member(n, leader->group)
		if (n != leader && node_counts(n) && !node_is_witness(n) &&
		    raftblk_config_votes(c, n->id) && check_alone(leader->group))
			return false;
	return true;
}

/* From now on, status says nothing of writes that only the leader has. */
void witness_check_return(const struct node *leader)
{
	const struct raftblk_config *c = &leader->rep.raft.config;
	u32 voters = 0;
	const struct node *n;

	for (u32 i = 0; i < c->nr; i++)
		voters += raftblk_member_votes(&c->member[i]);
	if (raftblk_config_is_joint(c) || voters != 3 || raftblk_config_data_voters(c) != 2)
		return;
	for_each_member(n, leader->group)
		if (n != leader && n->exists && !node_is_witness(n) && !n->scarred &&
		    raftblk_config_votes(c, n->id) && n->dur_last < leader->rep.raft.commit)
			LOST("node %u: ceases to be alone, and node %u lacks committed entries",
			     leader->id, n->id);
}

/* By group: how many writes were sent to witnesses. */
static u64 writes_sent[SIM_GROUPS];

/* Each write that a witness gets must be one that a commit waits for. */
void witness_sent(struct node *from, const struct node *to, const struct raftblk_msg *m)
{
	struct raftblk_replica *rep = &from->rep;

	for (u64 i = m->index + 1; i <= m->index + m->nr; i++) {
		if (!raftblk_entry_is_data(raftblk_log_entry(&rep->log, i)))
			continue;
		COUNT(writes_to_witnesses);
		writes_sent[from->group]++;
		if (i <= rep->applied.index && !node_is_witness(from))
			sim_fail("node %u: sends the applied write %llu to witness %u", from->id,
				 (unsigned long long)i, to->id);
	}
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

/* Only over connections: a datagram that overtakes another one stalls a copy. */
static void write_without_witness(struct node *n, const char *when)
{
	u32 group = front_of(n)->group;
	u64 before = writes_sent[group];

	for (u32 i = 0; i < 4; i++)
		use(n, RAFTBLK_OP_WRITE);
	if (writes_sent[group] != before)
		sim_fail("the witness of volume %u gets writes %s", group, when);
}

static void witness_rests(struct node *copy)
{
	struct node *n = root_of(copy);

	COUNT(witness_rests);
	use(n, RAFTBLK_OP_WRITE);
	sim_pass(2 * ELECTION);
	write_without_witness(n, "while both copies work");
	use_and_close(n);
}

/* The copy @away comes back while the only one with all writes is down.  Nobody may lead. */
static void all_wait_for(struct node *alone, struct node *away)
{
	u32 group = alone->group;
	struct raftblk_verdict verdict;
	struct raftblk_facts facts;

	node_power_cut(root_of(alone));
	node_boot(root_of(away));
	for (u32 i = 0; i < 60; i++, sim_pass(ELECTION / 4))
		if (leader_of(group))
			sim_fail("volume %u has a leader without its only whole copy", group);
	if (away->up) {
		raftblk_replica_facts(&away->rep, node_now(away), &facts);
		raftblk_judge(&facts, &verdict);
		if (verdict.cause != RAFTBLK_CAUSE_DATA_MISSING)
			sim_fail("node %u does not know what volume %u waits for", away->id, group);
	}
	node_boot(root_of(alone));
	user_attach(alone);
}

/* @away misses more than the witness's log holds. */
static void outrun(struct node *alone, struct node *away)
{
	struct node *n = root_of(alone);
	u32 group = alone->group;
	u64 since = sim.now;

	COUNT(witnesses_outrun);
	node_power_cut(root_of(away));
	for (; check_alone(group) != alone->id; tool_step(since, "the wait for the witness"))
		use(n, RAFTBLK_OP_WRITE);
	write_without_witness(n, "although its log can help nobody");
	if (chance(500))
		all_wait_for(alone, away);
	else
		node_boot(root_of(away));
	for (since = sim.now; check_alone(group); tool_step(since, "the time with one copy"))
		use(n, RAFTBLK_OP_WRITE);
	use_and_close(n);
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
	u32 nr = 0, first = rnd(2), what = rnd(14);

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
	} else if (what < 10) {
		copy_dies(copy[first]);
	} else if (what < 12 && sim.set.tcp) {
		witness_rests(copy[first]);
	} else {
		outrun(copy[first], copy[!first]);
	}
}
