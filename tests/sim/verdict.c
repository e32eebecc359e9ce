// SPDX-License-Identifier: GPL-2.0
/*
 * Check the verdict of 'raftblk status'.  If a machine says that N members may fail, cut the power
 * of N members.  The volume has to go on.  So it has if a machine says that it may go down itself.
 *
 * No new fault comes meanwhile, but nothing is mended either, and some faults are added that stay.
 * The verdict first gets the time that it needs to notice them.
 */
#include "../../kernel/core/verdict/volume.h"
#include "sim.h"

/*
 * With a time limit every request ends, whether the volume serves or not.  The other seeds that are
 * left out have a second machine for a member, or a time in which nobody may read.
 */
static bool may_judge(void)
{
	const struct setup *s = &sim.set;

	return (sim.verdict || sim.seed % 7 < 2) && s->nodes >= 3 && !s->params.io_timeout_ns &&
	       !s->blank && !s->twin && !s->verify;
}

static void add_fault(void)
{
	struct node *n = random_node(true), *other = random_node(true), *leader = the_leader();

	if (!n || n == other || !other)
		return;
	switch (rnd(4)) {
	case 0:
		other = member_at(sim.set.shards ? rnd(1 + sim.set.shards) : 0, n->slot);
		hang_disk(other->up ? other : n);
		break;
	case 1:
		net_cut(n, other, true);
		net_cut(other, n, chance(500));
		break;
	case 2:
		/* as if only small packets got through */
		if (leader && leader != n)
			net_cut_link(leader, n, true, true);
		break;
	default:
		node_power_cut(n);
	}
}

/* A stall shows only when something is to be stored. */
static void write_for(u64 ns)
{
	u64 until = sim.now + ns;
	struct node *n;

	while (sim.now < until) {
		for_each_machine(n) {
			if (!n->up || n->stopping || n->paused || n->opening || n->fenced || n->nr_ops)
				continue;
			if (n->opens && sim.set.shards)
				user_touch_all(n, RAFTBLK_OP_WRITE);
			else if (n->opens)
				user_write(n, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
			else if (n == the_leader())
				user_open(n);
			node_run(n);
		}
		sim_pass(ELECTION / 2);
	}
}

/* Nobody can know that a connection for data has failed on which nothing has been sent. */
static void mend_unused(void)
{
	struct node *n, *m;

	for_each_node(n)
		for_each_node(m)
			if (n != m && n != the_leader() && !net_is_cut(n, m))
				net_cut_link(n, m, true, false);
}

/* The machines of the volume, as the root @n knows them. */
static const struct raftblk_config *machines_of(const struct node *n)
{
	return n->is_client ? &n->client.peers : &n->rep.raft.config;
}

/* What the module reports of a group that @n uses from outside. */
static void group_facts(const struct node *n, struct raftblk_group_facts *f)
{
	const struct raftblk_client *o = &n->client;

	*f = (struct raftblk_group_facts){
		.shard = n->group, .copies = n->group ? sim.set.copies : 0, .up = n->up,
		.copy_works = !root_of(n)->is_client && member_at(n->group, n->slot)->up,
		.electing_ms = o->search_at ? RAFTBLK_ANSWER_MS : 0, .nr = o->config.nr,
	};
	for (u32 i = 0; i < f->nr; i++) {
		const struct raftblk_member *m = &o->config.member[i];
		u32 machine = m->machine ?: m->id;
		int slot = raftblk_config_find(machines_of(root_of(n)), machine);
		const struct node *peer = node_reached(n, machine);
		bool connected = peer && dial_is_open(n, peer) && !net_is_cut(peer, n) && peer->up;

		f->holder[i] = (struct raftblk_holder_facts){
			.machine = slot < 0 ? 0 : 1U << slot, .flags = m->flags,
			.connected = connected, .leads = connected && o->leads == machine,
			.good = le16_to_cpu(o->view.good) >> i & 1,
			.catching_up = le16_to_cpu(o->view.behind) >> i & 1,
			.lacks_blocks = le16_to_cpu(o->view.lacking) >> i & 1,
		};
	}
}

/* @may_go: the answer of 'raftblk down --dry-run' */
static struct raftblk_verdict verdict_of(struct node *n, bool *may_go)
{
	struct raftblk_outside_facts o = { .client = n->is_client, .shards = sim.set.shards };
	struct raftblk_facts f = { .quorum = true, .nr = machines_of(n)->nr };
	struct raftblk_volume_verdict v;

	for (u32 i = 0; i < f.nr; i++)
		f.member[i].flags = machines_of(n)->member[i].flags;
	if (n->is_client)
		group_facts(n, &o.group[0]);
	else
		raftblk_replica_facts(&n->rep, node_now(n), &f);
	for_each_shard(g)
		group_facts(initiator_at(g, n->slot), &o.group[g]);
	raftblk_judge_volume(&f, &o, &v);
	*may_go = raftblk_verdict_spares_self(&f, &v) && raftblk_facts_self(&f) && f.quorum;
	return v.whole;
}

/* Return a machine that says that members may fail, or else that it may go itself, or NULL. */
static struct node *find_promise(struct raftblk_verdict *v)
{
	u32 i, nr = sim.set.nodes + sim.set.clients, first = rnd(nr);
	struct node *leaver = NULL;
	bool may_go;

	for (i = 0; i < nr; i++) {
		struct node *n = &node[(first + i) % nr];

		if (!n->up || n->stopping || n->paused)
			continue;
		*v = verdict_of(n, &may_go);
		trace("node %u: its verdict has cause %u, and %u may fail", n->id, v->cause, v->spare);
		if (v->spare)
			return n;
		if (may_go)
			leaver = n;
	}
	if (leaver)
		*v = verdict_of(leaver, &may_go);
	return leaver;
}

static void kill_one(struct node *n)
{
	trace("node %u may fail, and does", n->id);
	node_power_cut(n);
	n->left_out = true;
}

static void must_go_on(struct node *judge, const struct raftblk_verdict *v)
{
	const struct raftblk_config config = *machines_of(judge);
	u64 until = sim.now + BOUND;
	bool well[SIM_MACHINES] = {};
	struct node *n;

	for (u32 i = 0; i < v->spare; i++)
		kill_one(chance(600) && the_leader() ? the_leader() : random_node(true));
	if (!v->spare) {
		COUNT(verdicts_left);
		kill_one(judge);
	}
	for_each_node(n) {
		int slot = raftblk_config_find(&config, n->id);

		well[n->slot] = n->up && slot >= 0 && (v->sound & (1U << slot));
	}
	do {
		if (sim.now > until)
			sim_fail("node %u says that %u may fail, but then the volume does not serve within %llu s",
				 judge->id, v->spare, (unsigned long long)(BOUND / SEC));
		sim_pass(ELECTION);
	} while (!alive_serves(well, until));
	for_each_node(n) {
		if (sim.set.shards && well[n->slot] && n->opens && !n->fenced) {
			user_touch_all(n, RAFTBLK_OP_WRITE);
			user_await(n);
		}
	}
	for_each_node(n)
		n->left_out = false;
}

/*
 * A member that stores nothing may go down, also if all others lack a block.  A read of that block
 * waits for repair_ns with or without the member, and here that is longer than BOUND.
 */
static bool withholds_block(const struct node *n, const struct raftblk_verdict *v)
{
	int slot = raftblk_config_find(machines_of(n), n->id);

	return !sim.set.shards && slot >= 0 && !(v->sound & (1U << slot)) && lost_without(n);
}

bool verdict_run(void)
{
	struct raftblk_verdict v;
	struct node *judge;
	u32 nr;

	if (!may_judge())
		return false;
	COUNT(verdicts);
	sim.healing = true;
	sim.set.drop = 0;
	for (nr = rnd(3); nr; nr--)
		add_fault();
	write_for(rnd_range(3, 5) * RAFTBLK_STALL_TIMES * ELECTION);
	sim_pass(2 * ELECTION);
	/* Members need time to find broken connections after a new leader or a return. */
	if (sim.now < sim.unrest_at + 8 * ELECTION)
		write_for(8 * ELECTION);
	if (sim.now < sim.unrest_at + 8 * ELECTION)
		return true;
	if (net_time_out())
		sim_pass(ELECTION / 2);
	judge = find_promise(&v);
	if (!judge || (!v.spare && withholds_block(judge, &v)))
		return true;
	COUNT(verdicts_tried);
	if (v.grade != RAFTBLK_GRADE_OK)
		COUNT(verdicts_tried_degraded);
	mend_unused();
	/* From outside a group, nobody sees whether its followers hear each other. */
	if (judge->is_client || sim.set.shards)
		net_heal();
	must_go_on(judge, &v);
	return true;
}
